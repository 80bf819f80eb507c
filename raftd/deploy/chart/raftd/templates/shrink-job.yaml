# Removes members before Kubernetes deletes their pods. If it fails, Helm changes nothing.
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "raftd.metadata" (list . "-shrink") | nindent 2 }}
  annotations:
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 0
  # A pod that could not start must not remove members long after Helm has given up.
  activeDeadlineSeconds: 240
  template:
    metadata:
      labels:
        {{- merge (dict "app.kubernetes.io/component" "shrink") (include "raftd.memberLabels" . | fromYaml) .Values.podLabels | toYaml | nindent 8 }}
    spec:
      restartPolicy: Never
      {{- include "raftd.pod" . | nindent 6 }}
      containers:
        - name: shrink
          {{- include "raftd.image" . | nindent 10 }}
          command: [raftctl, members, shrink]
          args:
            - {{ include "raftd.name" . | quote }}
            - --from=$(DEPLOYED_REPLICAS)
            - --to={{ int .Values.replicas }}
            - --yes
          env:
            # The hook runs before Helm updates the ConfigMap.
            - name: DEPLOYED_REPLICAS
              valueFrom:
                configMapKeyRef: {name: {{ include "raftd.name" . | quote }}, key: replicas}
            - name: RAFTCTL_ENDPOINTS
              value: {{ include "raftd.clientUrls" . | quote }}
            {{- include "raftd.clientEnv" . | indent 12 }}
            {{- with .Values.auth.rootPasswordSecret }}
            - {name: RAFTCTL_USER, value: root}
            - name: RAFTCTL_PASSWORD
              valueFrom:
                secretKeyRef: {name: {{ quote . }}, key: password}
            {{- end }}
          resources:
            requests: {cpu: 100m, memory: 256Mi}
            limits: {memory: 256Mi}
          volumeMounts:
            {{- include "raftd.clientMounts" . | nindent 12 }}
      volumes:
        {{- include "raftd.clientVolumes" . | nindent 8 }}
