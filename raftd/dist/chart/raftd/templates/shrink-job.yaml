# Refuses a restart that would cost the quorum, removes members before Kubernetes deletes their pods, and adds those that
# have no certificate to join with. If it fails, Helm changes nothing.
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
      automountServiceAccountToken: false
      containers:
        - name: shrink
          {{- include "raftd.image" . | nindent 10 }}
          command: [/bin/sh, -c]
          args:
            - |
              # There is no ConfigMap after a restore, or when Argo CD runs this hook before the first installation.
              [ -n "$DEPLOYED_REPLICAS" ] || exit 0
              # Without 'lookup', the templates cannot check this.
              deployed=${DEPLOYED_MEMBERS%%,*} wanted={{ include "raftd.members" . | splitList "," | first | squote }}
              if [ "$deployed" != "$wanted" ]; then
                echo "this would change the peer URLs from $deployed to $wanted; keep the scheme (tls.enabled), clusterDomain and ports.peer" >&2
                exit 1
              fi
              {{- include "raftd.login" . | nindent 14 }}
              {{- if and (include "raftd.followUrls" .) (ne (toString .Values.quorumCheck) "false") }}
              # A release that already follows is not asked, because it may still import its source.
              [ -n "$DEPLOYED_FOLLOW" ] || raftctl chart pre-follow || exit
              {{- end }}
              # The image may be older than the chart.
              if hooks=$(raftctl help chart 2>/dev/null); then
                drain=--drain=12s
                {{- if ne (toString .Values.quorumCheck) "false" }}
                [ "$DEPLOYED_POD_HASH" = {{ include "raftd.podHash" . }} ] || raftctl chart pre-roll "$DEPLOYED_REPLICAS" || exit
                {{- end }}
                {{- if eq (include "raftd.scheme" .) "http" }}
                if [ "$DEPLOYED_REPLICAS" -lt {{ int .Values.replicas }} ] && [ -z "${hooks##*pre-grow*}" ]; then
                  raftctl chart pre-grow {{ regexReplaceAll "[^,=]+=" (include "raftd.members" .) "" | squote }} || exit
                fi
                {{- end }}
              fi
              exec raftctl members shrink {{ include "raftd.name" . }} --from="$DEPLOYED_REPLICAS" --to={{ int .Values.replicas }} --yes $drain
          env:
            # The hook runs before Helm updates the ConfigMap.
            {{- range $variable, $key := dict "DEPLOYED_REPLICAS" "replicas" "DEPLOYED_POD_HASH" "podHash" "DEPLOYED_FOLLOW" "follow" "DEPLOYED_MEMBERS" "members" }}
            - name: {{ $variable }}
              valueFrom:
                configMapKeyRef: {name: {{ include "raftd.name" $ | quote }}, key: {{ $key }}, optional: true}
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
