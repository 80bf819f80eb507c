{{- $name := include "raftd.name" . }}
{{- $hook := print $name "-restore" }}
{{- $record := "" }}
{{- $events := "pre-install,pre-upgrade,pre-rollback" }}
{{- if .Values.restore.from }}
{{- $record = include "raftd.helmRecord" . }}
{{- /* For Argo CD and 'helm template', which write no record, 'lookup' does not even return an empty list. */}}
{{- $claims := lookup "v1" "PersistentVolumeClaim" .Release.Namespace "" }}
{{- if and $claims (eq .Release.Revision 1) }}
{{- $record = print "sh.helm.release.v1." .Release.Name ".v1" }}
{{- /* The job cannot tell a deleted first record from one in a database, so 'helm uninstall' must delete the plan. */}}
{{- if $claims.items }}{{ $events = print $events ",pre-delete" }}{{ end }}
{{- end }}
{{- end }}
# The plan of a restore. Every upgrade and rollback replaces it, which cancels a restore that Helm no longer waits for.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "raftd.metadata" (list . "-restore") | nindent 2 }}
  annotations:
    helm.sh/hook: {{ $events }}
    helm.sh/hook-weight: "-4"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- if .Values.restore.from }}
{{- $restore := .Values.restore }}
{{- $claim := (include "raftd.statefulSet" . | fromYaml).spec.volumeClaimTemplates | first }}
{{- $_ := set $claim.metadata "labels" (include "raftd.memberLabels" . | fromYaml) }}
{{- $account := dict }}
{{- if (.Values.serviceAccount).create }}
{{- /* With these annotations, Helm adopts an account that an interrupted job has left. */}}
{{- $owner := dict "meta.helm.sh/release-name" .Release.Name "meta.helm.sh/release-namespace" .Release.Namespace }}
{{- $account = merge (include (print .Template.BasePath "/service-account.yaml") . | fromYaml) (dict "metadata" (dict "annotations" $owner)) }}
{{- end }}
data:
  id: {{ include "raftd.restoreId" . | quote }}
  source: {{ include "raftd.restoreSource" . | quote }}
  helmRecord: {{ quote $record }}
  sourceClaim: {{ $restore.claim | default "" | quote }}
  seed: {{ include "raftd.seed" . | quote }}
  replicas: {{ int .Values.replicas | quote }}
  selector: app.kubernetes.io/name=raftd,app.kubernetes.io/instance={{ .Release.Name }},app.kubernetes.io/component in (member,restore-volume)
  claim: {{ toJson $claim | quote }}
  serviceAccount: {{ toJson $account | quote }}
  pod: {{ include "raftd.volumePod" (list . false) | fromYaml | toJson | quote }}
  readerPod: {{ include "raftd.volumePod" (list . true) | fromYaml | toJson | quote }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "raftd.restoreHook" (list . -3) | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "raftd.restoreHook" (list . -3) | nindent 2 }}
rules:
  - {apiGroups: [apps], resources: [statefulsets], resourceNames: [{{ quote $name }}], verbs: [get, delete]}
  - {apiGroups: [""], resources: [pods], verbs: [get, list, create, delete]}
  - {apiGroups: [""], resources: [pods/log], verbs: [get]}
  - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [get, list, create]}
  - {apiGroups: [""], resources: [configmaps], verbs: [create]}
  - {apiGroups: [""], resources: [configmaps], resourceNames: {{ list $name $hook (print $name "-restored") | toJson }}, verbs: [get, patch, delete]}
  {{- with $record }}
  - {{ include "raftd.helmRecordRule" . }}
  {{- end }}
  {{- with $account }}
  - {apiGroups: [""], resources: [serviceaccounts], verbs: [create]}
  - {apiGroups: [""], resources: [serviceaccounts], resourceNames: [{{ quote .metadata.name }}], verbs: [get, delete]}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "raftd.restoreHook" (list . -2) | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ quote $hook }}}
subjects:
  - {kind: ServiceAccount, name: {{ quote $hook }}, namespace: {{ quote .Release.Namespace }}}
---
# A rollback never runs this job. It mounts no claim, so it also starts when a completed restore's backup is gone.
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "raftd.metadata" (list . "-restore") | nindent 2 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-weight: "-1"
    helm.sh/hook-delete-policy: before-hook-creation
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  ttlSecondsAfterFinished: 86400
  template:
    metadata:
      labels:
        {{- include "raftd.podLabels" (list . "restore") | nindent 8 }}
    spec:
      restartPolicy: Never
      {{- include "raftd.pod" . | nindent 6 }}
      serviceAccountName: {{ quote $hook }}
      containers:
        - name: restore
          {{- include "raftd.image" . | nindent 10 }}
          command: [raftctl, chart, restore, {{ quote $name }}, $(KUBERNETES_SERVICE_HOST), $(KUBERNETES_SERVICE_PORT)]
          resources:
            requests: {cpu: 100m, memory: 256Mi}
            limits: {memory: 256Mi}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: tmp, emptyDir: {}}
{{- end }}
