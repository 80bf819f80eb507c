{{- $name := include "raftd.name" . }}
{{- $scheme := include "raftd.scheme" . }}
{{- $memberLabels := include "raftd.memberLabels" . | fromYaml }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "raftd.metadata" (list . "") | nindent 2 }}
spec:
  replicas: {{ int .Values.replicas }}
  serviceName: {{ print $name "-headless" | quote }}
  # No member is ready before the others run. A rolling update then ignores broken pods with lower ordinals; see preStop.
  podManagementPolicy: Parallel
  minReadySeconds: 5
  selector:
    matchLabels:
      {{- toYaml $memberLabels | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "raftd.podLabels" (list . "member") | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- include "raftd.pod" . | nindent 6 }}
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds | default 600 | int }}
      {{- with include "raftd.serviceAccount" . }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      {{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" $memberLabels) }}
      {{- $affinity := dict }}
      {{- if eq .Values.antiAffinity "required" }}
      {{- $affinity = dict "podAntiAffinity" (dict "requiredDuringSchedulingIgnoredDuringExecution" (list $term)) }}
      {{- else if eq .Values.antiAffinity "preferred" }}
      {{- $affinity = dict "podAntiAffinity" (dict "preferredDuringSchedulingIgnoredDuringExecution" (list (dict "weight" 100 "podAffinityTerm" $term))) }}
      {{- end }}
      {{- with mergeOverwrite $affinity .Values.affinity }}
      affinity:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.topologySpreadConstraints }}
      topologySpreadConstraints:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: raftd
          {{- include "raftd.image" . | nindent 10 }}
          {{- with .Values.leaderPriorities }}
          # All pods have one template, and their zone is known only after they are scheduled.
          command:
            - /bin/sh
            - -c
            - |
              case $ETCD_ZONE in
                {{- range $zone, $priority := . }}
                {{ squote $zone }}) export ETCD_LEADER_PRIORITY={{ int $priority }} ;;
                {{- end }}
                '') echo "leaderPriorities has no effect, because this pod has no label topology.kubernetes.io/zone;" \
                  "label the node, and use Kubernetes 1.35 or the feature gate PodTopologyLabelsAdmission" >&2 ;;
              esac
              exec raftd etcd "$@"
            - raftd
          {{- else }}
          command: [raftd, etcd]
          {{- end }}
          args:
            - --self-repair
            # Shrinking keeps the claims, so a pod that is added again finds the data of a removed member.
            - --self-repair-rejoin
            {{- include "raftd.identityArgs" (list . "$(POD_NAME)") | nindent 12 }}
            - --data-dir=/var/lib/raftd/data
            - --initial-cluster=$(MEMBERS)
            - {{ print "--advertise-client-urls=" (include "raftd.url" (list . "$(POD_NAME)" "client")) | quote }}
            - --listen-client-urls={{ $scheme }}://0.0.0.0:{{ int .Values.ports.client }}
            - --listen-peer-urls={{ $scheme }}://0.0.0.0:{{ int .Values.ports.peer }}
            - --listen-metrics-urls=http://0.0.0.0:{{ int .Values.ports.metrics }}
            {{- if eq $scheme "https" }}
            - --cert-file=/etc/raftd/member/tls.crt
            - --key-file=/etc/raftd/member/tls.key
            {{- if .Values.tls.clientAuth }}
            - --trusted-ca-file=/etc/raftd/member/ca.crt
            - --client-cert-auth
            {{- end }}
            - --peer-cert-file=/etc/raftd/member/tls.crt
            - --peer-key-file=/etc/raftd/member/tls.key
            - --peer-trusted-ca-file=/etc/raftd/member/ca.crt
            - --peer-client-cert-auth
            # The name keeps clients off the peer port. A pod's address proves nothing, and DNS learns it late.
            - {{ print "--peer-cert-allowed-hostname=" $name "-0." (include "raftd.domain" .) | quote }}
            - --peer-skip-client-san-verification
            {{- end }}
            {{- with .Values.backup.to }}
            - {{ print "--backup-to=" . | quote }}
            {{- with $.Values.backup.retention }}
            - {{ print "--backup-retention=" . | quote }}
            {{- end }}
            {{- if hasPrefix "s3://" . }}
            {{- include "raftd.s3Args" $ | indent 12 }}
            {{- with $.Values.s3.sse }}
            - {{ print "--backup-s3-sse=" . | quote }}
            {{- end }}
            {{- with $.Values.s3.sseKmsKeyId }}
            - {{ print "--backup-s3-sse-kms-key-id=" . | quote }}
            {{- end }}
            {{- end }}
            {{- end }}
            {{- if include "raftd.followUrls" . }}
            {{- include "raftd.followArgs" . | indent 12 }}
            {{- end }}
            {{- /* Without a retention, the history would fill the store. */}}
            {{- if not (toJson (list .Values.extraArgs .Values.extraEnv) | regexMatch "(?i)auto.compaction.(retention|mode)") }}
            - --auto-compaction-retention=10m
            {{- end }}
            {{- range .Values.extraArgs }}
            - {{ quote . }}
            {{- end }}
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            {{- if not (toJson .Values.extraEnv | contains "\"ETCD_ZONE\"") }}
            # Kubernetes copies this label from the node. Without the label, the variable is empty.
            - name: ETCD_ZONE
              valueFrom:
                fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}
            {{- end }}
            - name: MEMBERS
              valueFrom:
                configMapKeyRef: {name: {{ quote $name }}, key: members}
            {{- if not (toJson (list .Values.extraArgs .Values.extraEnv) | regexMatch "(?i)initial.cluster.state") }}
            - name: ETCD_INITIAL_CLUSTER_STATE
              valueFrom:
                configMapKeyRef: {name: {{ quote $name }}, key: state, optional: true}
            {{- end }}
            {{- /* Keys that only a restore needs stay out of these pods. */}}
            {{- if toJson (list .Values.backup.to .Values.extraArgs .Values.extraEnv) | regexMatch "s3://|(?i)backup.to|config.file" }}
            {{- include "raftd.s3Env" . | indent 12 }}
            {{- end }}
            - name: RAFTCTL_ENDPOINTS
              value: {{ include "raftd.url" (list . "$(POD_NAME)" "client") | quote }}
            {{- include "raftd.clientEnv" . | indent 12 }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            {{- range $portName, $port := .Values.ports }}
            - {name: {{ $portName }}, containerPort: {{ int $port }}}
            {{- end }}
          # The member keeps running until the Service has dropped it, and until the others have a quorum without it.
          lifecycle:
            preStop:
              exec:
                command:
                  - /bin/sh
                  - -c
                  - |
                    read -r endpoints </etc/raftd/release/endpoints
                    {{- include "raftd.login" . | nindent 20 }}
                    # the other pods get the password only if they are named
                    RAFTCTL_ENDPOINTS=$RAFTCTL_ENDPOINTS,$endpoints
                    exec raftctl chart pre-stop "$endpoints"
          # Only readiness depends on a quorum, because a restart does not help a member that waits for the others or imports a source.
          startupProbe:
            httpGet: {path: /livez, port: metrics}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 900
            terminationGracePeriodSeconds: 30
          livenessProbe:
            httpGet: {path: /livez, port: metrics}
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
            # A member that hangs must not get the long grace period of the pod.
            terminationGracePeriodSeconds: 30
          readinessProbe:
            httpGet: {path: /readyz, port: metrics}
            periodSeconds: 2
            timeoutSeconds: 10
            failureThreshold: 3
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/raftd}
            - {name: raftd-release, mountPath: /etc/raftd/release, readOnly: true}
            {{- include "raftd.clientMounts" . | nindent 12 }}
            {{- if eq $scheme "https" }}
            - {name: member-tls, mountPath: /etc/raftd/member, readOnly: true}
            {{- end }}
            {{- if .Values.backup.claim }}
            - {name: backup, mountPath: /backup}
            {{- end }}
            {{- if .Values.s3.caSecret }}
            - {name: s3-ca, mountPath: /etc/raftd/s3, readOnly: true}
            {{- end }}
            {{- if include "raftd.followSecrets" . }}
            - {name: raftd-follow, mountPath: /etc/raftd/follow, readOnly: true}
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: raftd-release
          configMap: {name: {{ quote $name }}}
        {{- include "raftd.clientVolumes" . | nindent 8 }}
        {{- with include "raftd.memberSecret" . }}
        - name: member-tls
          secret: {secretName: {{ quote . }}}
        {{- end }}
        {{- include "raftd.s3CaVolume" . | indent 8 }}
        {{- with .Values.backup.claim }}
        - name: backup
          persistentVolumeClaim: {claimName: {{ quote . }}}
        {{- end }}
        {{- with include "raftd.followSecrets" . }}
        - name: raftd-follow
          projected:
            sources:
              {{- trim . | nindent 14 }}
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  # The claims outlive their pods. With 'whenScaled: Delete', 'kubectl scale --replicas=0' would delete all data.
  volumeClaimTemplates:
    - metadata:
        name: data
        {{- if eq (include "raftd.tlsSource" .) "job" }}
        # Tells a later installation that the data has https URLs. Kubernetes also refuses to add this to an existing StatefulSet,
        # so manifests that are applied without the hooks restart no member of a release in clear text.
        annotations: {raftd.dev/certificates: generated}
        {{- end }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.persistence.size | quote }}
