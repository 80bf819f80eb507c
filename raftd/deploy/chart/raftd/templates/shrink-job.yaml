{{- define "raftd.shrinkHook" -}}
{{- include "raftd.metadata" (list (first .) "-shrink") }}
annotations:
  helm.sh/hook: {{ last . }}
  helm.sh/hook-weight: {{ index . 1 | quote }}
  helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end }}
{{- $hook := print (include "raftd.name" .) "-shrink" }}
{{- /* Only an upgrade that shrinks the release needs rights, to see whether Helm still waits for it. */}}
{{- $record := "" }}
{{- if and .Release.IsUpgrade (ne (toString .Values.quorumCheck) "false") }}
{{- $deployed := lookup "v1" "ConfigMap" .Release.Namespace (include "raftd.name" .) | dig "data" "replicas" 0 }}
{{- if gt (int $deployed) (int .Values.replicas) }}{{ $record = include "raftd.helmRecord" . }}{{ end }}
{{- end }}
{{- if $record }}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "raftd.shrinkHook" (list . -3 "pre-upgrade,pre-rollback") | nindent 2 }}
# The job otherwise runs with the default account, which may hold the login for the registry.
imagePullSecrets: {{ lookup "v1" "ServiceAccount" .Release.Namespace "default" | dig "imagePullSecrets" list | toJson }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "raftd.shrinkHook" (list . -3 "pre-upgrade") | nindent 2 }}
rules:
  - {{ include "raftd.helmRecordRule" $record }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "raftd.shrinkHook" (list . -2 "pre-upgrade") | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ quote $hook }}}
subjects:
  - {kind: ServiceAccount, name: {{ quote $hook }}, namespace: {{ quote .Release.Namespace }}}
---
# A rollback to this revision runs the same job, but the record is then that of the past upgrade.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "raftd.shrinkHook" (list . -2 "pre-rollback") | nindent 2 }}
data:
  pastRecord: {{ quote $record }}
---
{{- end }}
# Refuses a restart that would cost the quorum, and removes members before Kubernetes deletes their pods. If it fails, Helm changes nothing.
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "raftd.metadata" (list . "-shrink") | nindent 2 }}
  annotations:
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  # A pod that could not start must not remove members long after Helm has given up.
  activeDeadlineSeconds: 240
  template:
    metadata:
      labels:
        {{- include "raftd.podLabels" (list . "shrink") | nindent 8 }}
    spec:
      restartPolicy: Never
      {{- include "raftd.pod" . | nindent 6 }}
      {{- if $record }}
      serviceAccountName: {{ quote $hook }}
      {{- else }}
      automountServiceAccountToken: false
      {{- end }}
      containers:
        - name: shrink
          {{- include "raftd.image" . | nindent 10 }}
          command: [/bin/sh, -c]
          args:
            - |
              # There is no ConfigMap after a restore, or when Argo CD runs this hook before the first installation.
              [ -n "$DEPLOYED_REPLICAS" ] || exit 0
              {{- include "raftd.login" . | nindent 14 }}
              {{- if and (include "raftd.followUrls" .) (ne (toString .Values.quorumCheck) "false") }}
              # A release that already follows is not asked, because it may still import its source.
              [ -n "$DEPLOYED_FOLLOW" ] || raftctl chart pre-follow || exit
              {{- end }}
              # The image may be older than the chart.
              if raftctl help chart >/dev/null 2>&1; then
                drain=--drain=12s
                {{- if ne (toString .Values.quorumCheck) "false" }}
                [ "$DEPLOYED_POD_HASH" = {{ include "raftd.podHash" . }} ] || raftctl chart pre-roll "$DEPLOYED_REPLICAS" || exit
                {{- end }}
              fi
              {{- with $record }}
              [ "$PAST_RECORD" = {{ . }} ] || export CHART_HELM_RECORD={{ . }}
              {{- end }}
              exec raftctl members shrink {{ include "raftd.name" . }} --from="$DEPLOYED_REPLICAS" --to={{ int .Values.replicas }} --yes $drain
          env:
            # The hook runs before Helm updates the ConfigMap.
            {{- range $variable, $key := dict "DEPLOYED_REPLICAS" "replicas" "DEPLOYED_POD_HASH" "podHash" "DEPLOYED_FOLLOW" "follow" }}
            - name: {{ $variable }}
              valueFrom:
                configMapKeyRef: {name: {{ include "raftd.name" $ | quote }}, key: {{ $key }}, optional: true}
            {{- end }}
            {{- if $record }}
            - name: PAST_RECORD
              valueFrom:
                configMapKeyRef: {name: {{ quote $hook }}, key: pastRecord, optional: true}
            {{- end }}
            - name: RAFTCTL_ENDPOINTS
              value: {{ include "raftd.clientUrls" . | quote }}
            {{- include "raftd.clientEnv" . | indent 12 }}
          resources:
            requests: {cpu: 100m, memory: 256Mi}
            limits: {memory: 256Mi}
          volumeMounts:
            {{- include "raftd.clientMounts" . | nindent 12 }}
      volumes:
        {{- include "raftd.clientVolumes" . | nindent 8 }}
