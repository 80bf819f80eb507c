# Everything that depends on the number of replicas is here and not in the pod template, so that a change restarts no member.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "raftd.metadata" (list . "") | nindent 2 }}
data:
  members: {{ include "raftd.members" . | quote }}
  replicas: {{ .Values.replicas | int | quote }}
  endpoints: {{ include "raftd.clientUrls" . | quote }}
