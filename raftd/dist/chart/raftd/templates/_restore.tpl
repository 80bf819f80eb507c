{{/* Helm turns a stored number into a float, which 'toString' would print as 2.026e+07. */}}
{{- define "raftd.restoreId" -}}
{{- dig "id" "" .Values.restore | toJson | trimAll "\"" -}}
{{- end -}}

{{- define "raftd.restoreSource" -}}
{{- with .Values.restore }}{{ prepend (.args | default list) (list .claim .from | compact | join ":") | join " " }}{{ end -}}
{{- end -}}

{{/* The ordinal of the member that is restored. If the backup is on a member's volume, no other volume may be within reach of its node. */}}
{{- define "raftd.seed" -}}
{{- $seed := 0 -}}
{{- range until (int .Values.replicas) -}}
{{- if eq (print "data-" (include "raftd.name" $) "-" .) $.Values.restore.claim }}{{ $seed = . }}{{ end -}}
{{- end -}}
{{- $seed -}}
{{- end -}}

{{/* A pod that works on one volume. Takes the root context, and whether the pod reads the backup. The job adds the step and the volume. */}}
{{- define "raftd.volumePod" -}}
{{- $reads := last . }}
{{- with first . }}
{{- $seed := print (include "raftd.name" .) "-" (include "raftd.seed" .) }}
metadata:
  generateName: {{ print (include "raftd.name" .) "-restore-" | quote }}
  labels:
    {{- include "raftd.podLabels" (list . "restore-volume") | nindent 4 }}
  annotations: {{ toJson .Values.podAnnotations }}
spec:
  restartPolicy: Never
  {{- include "raftd.pod" . | nindent 2 }}
  automountServiceAccountToken: false
  {{- if $reads }}
  serviceAccountName: {{ include "raftd.serviceAccount" . | quote }}
  {{- end }}
  affinity:
    # A new volume must be created where its member may run.
    nodeAffinity: {{ toJson (.Values.affinity).nodeAffinity }}
    # During the rehearsal, that member may have the backup's volume attached to its node.
    podAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
        - weight: 100
          podAffinityTerm:
            topologyKey: kubernetes.io/hostname
            labelSelector:
              matchLabels: {statefulset.kubernetes.io/pod-name: {{ quote $seed }}}
  containers:
    - name: restore
      {{- include "raftd.image" . | nindent 6 }}
      command: [raftd, chart-volume]
      args:
        - --volume=/var/lib/raftd
        - {{ print "--source=" (include "raftd.restoreSource" .) | quote }}
        - --restore-id={{ include "raftd.restoreId" . }}
        {{- if $reads }}
        - "--"
        - {{ .Values.restore.from | quote }}
        {{- include "raftd.identityArgs" (list . "$(POD_NAME)") | nindent 8 }}
        {{- if hasPrefix "s3://" .Values.restore.from }}
        {{- include "raftd.s3Args" . | indent 8 }}
        {{- end }}
        {{- range .Values.restore.args }}
        - {{ quote . }}
        {{- end }}
      env:
        # The job sets the first variable to the member that owns the volume.
        - {name: POD_NAME, value: {{ quote $seed }}}
        {{- if hasPrefix "s3://" .Values.restore.from }}
        {{- include "raftd.s3Env" . | indent 8 }}
        {{- end }}
        {{- with .Values.extraEnv }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        {{- end }}
      # The rehearsal must find room beside the members.
      resources:
        requests: {cpu: 10m, memory: 256Mi}
        limits: {{ toJson (.Values.resources).limits }}
      volumeMounts:
        - {name: tmp, mountPath: /tmp}
        {{- if $reads }}
        {{- if .Values.restore.claim }}
        - {name: restore, mountPath: /restore, readOnly: true}
        {{- end }}
        {{- if .Values.s3.caSecret }}
        - {name: s3-ca, mountPath: /etc/raftd/s3, readOnly: true}
        {{- end }}
        {{- with .Values.extraVolumeMounts }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        {{- end }}
  volumes:
    - {name: tmp, emptyDir: {}}
    {{- if $reads }}
    {{- with .Values.restore.claim }}
    - {name: restore, persistentVolumeClaim: {claimName: {{ quote . }}}}
    {{- end }}
    {{- include "raftd.s3CaVolume" . | indent 4 }}
    {{- with .Values.extraVolumes }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
    {{- end }}
{{- end }}
{{- end -}}

{{/* Takes a list: the root context and the hook's weight. The job's rights exist only while the hooks run. */}}
{{- define "raftd.restoreHook" -}}
{{- include "raftd.metadata" (list (first .) "-restore") }}
annotations:
  helm.sh/hook: pre-install,pre-upgrade
  helm.sh/hook-weight: {{ last . | quote }}
  helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end -}}
