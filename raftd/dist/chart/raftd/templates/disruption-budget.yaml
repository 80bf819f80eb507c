{{- if .Values.podDisruptionBudget }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "raftd.metadata" (list . "") | nindent 2 }}
spec:
  minAvailable: {{ div .Values.replicas 2 | add1 }}
  selector:
    matchLabels:
      {{- include "raftd.memberLabels" . | nindent 6 }}
{{- end }}
