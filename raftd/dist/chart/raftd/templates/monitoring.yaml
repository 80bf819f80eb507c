{{- if .Values.monitoring.serviceMonitor }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "raftd.metadata" (list . "" .Values.monitoring.labels) | nindent 2 }}
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: raftd
      app.kubernetes.io/instance: {{ .Release.Name | quote }}
      app.kubernetes.io/component: headless
  endpoints:
    - port: metrics
      interval: {{ .Values.monitoring.interval | quote }}
      # The alert rules expect one job for each cluster, whose members differ only in 'instance'.
      relabelings:
        - {action: replace, targetLabel: job, replacement: {{ print .Release.Namespace "/" (include "raftd.name" .) | quote }}}
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
        - {action: labeldrop, regex: pod}
{{- end }}
{{- if .Values.monitoring.prometheusRule }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "raftd.metadata" (list . "" .Values.monitoring.labels) | nindent 2 }}
spec:
  {{- $rules := .Files.Get "files/alerts.yml" | required "the chart lacks files/alerts.yml" }}
  {{- if .Values.monitoring.serviceMonitor }}
  {{- /* The job is known, so the alerts for a silent cluster need neither its name nor its earlier metrics. */}}
  {{- $job := printf "job=%q" (print .Release.Namespace "/" (include "raftd.name" .)) }}
  {{- $noTarget := "(up or raftd_has_leader)" }}
  {{- $rules = replace `job=~".*raftd.*"` $job $rules }}
  {{- $rules = replace $noTarget (printf "%s or absent(up{%s, namespace=%q})" $noTarget $job .Release.Namespace) $rules }}
  {{- end }}
  {{- $rules | nindent 2 }}
{{- end }}
{{- if .Values.monitoring.dashboard }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "raftd.metadata" (list . "-dashboard" .Values.monitoring.dashboardLabels) | nindent 2 }}
data:
  raftd.json: {{ .Files.Get "files/grafana-dashboard.json" | required "the chart lacks files/grafana-dashboard.json" | toJson }}
{{- end }}
