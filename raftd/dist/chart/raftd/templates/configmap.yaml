# Everything that depends on the number of replicas is here and not in the pod template, so that a change restarts no member.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "raftd.metadata" (list . "") | nindent 2 }}
data:
  members: {{ include "raftd.members" . | quote }}
  replicas: {{ .Values.replicas | int | quote }}
  endpoints: {{ include "raftd.clientUrls" . | quote }}
  podHash: {{ include "raftd.podHash" . | quote }}
  {{- with include "raftd.followUrls" . }}
  follow: {{ quote . }}
  {{- end }}
  {{- if .Values.restore.from }}
  # If the restore was skipped, empty members must wait instead of starting an empty cluster.
  state: existing
  restoreId: {{ include "raftd.restoreId" . | quote }}
  {{- end }}
