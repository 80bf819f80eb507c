{{- if eq (include "raftd.tlsSource" .) "job" }}
{{- $name := include "raftd.name" . }}
{{- $hook := print $name "-tls" }}
{{- $users := prepend (.Values.tls.clients | default list) "root" | uniq }}
{{- $secrets := list (include "raftd.memberSecret" .) }}
{{- range $users }}
{{- $secrets = append $secrets (print $hook "-client-" .) }}
{{- end }}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "raftd.tlsHook" (list . -7) | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "raftd.tlsHook" (list . -7) | nindent 2 }}
rules:
  - {apiGroups: [apps], resources: [statefulsets], resourceNames: [{{ quote $name }}], verbs: [get]}
  - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [list]}
  # Kubernetes cannot limit this verb to names.
  - {apiGroups: [""], resources: [secrets], verbs: [create]}
  - {apiGroups: [""], resources: [secrets], resourceNames: [{{ print $hook "-ca" | quote }}], verbs: [get]}
  - {apiGroups: [""], resources: [secrets], resourceNames: {{ toJson $secrets }}, verbs: [get, patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "raftd.tlsHook" (list . -6) | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ quote $hook }}}
subjects:
  - {kind: ServiceAccount, name: {{ quote $hook }}, namespace: {{ quote .Release.Namespace }}}
---
# Creates and renews the certificates. It runs first, so that it can refuse a release without them before a restore stops its members.
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "raftd.tlsHook" (list . -5) | nindent 2 }}
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  template:
    metadata:
      labels:
        {{- include "raftd.podLabels" (list . "tls") | nindent 8 }}
    spec:
      restartPolicy: Never
      {{- include "raftd.pod" . | nindent 6 }}
      serviceAccountName: {{ quote $hook }}
      containers:
        - name: tls
          {{- include "raftd.image" . | nindent 10 }}
          command: [raftctl, chart, certificates, {{ quote $name }}, $(KUBERNETES_SERVICE_HOST), $(KUBERNETES_SERVICE_PORT)]
          args:
            - {{ concat (include "raftd.hosts" . | splitList ",") (list "127.0.0.1") (.Values.tls.dnsNames | default list) | uniq | join "," | print "--hosts=" | quote }}
            - {{ join "," $users | print "--clients=" | quote }}
            {{- if .Values.tls.enabled }}
            - --accept-claims
            {{- end }}
          resources:
            requests: {cpu: 100m, memory: 256Mi}
            limits: {memory: 256Mi}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: tmp, emptyDir: {}}
{{- end }}
