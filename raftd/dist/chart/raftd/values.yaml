# In raftd's distribution, docs/operate/kubernetes.md has the steps, and docs/reference/chart.md describes the values.

# Number of members. Change it with 'helm upgrade', not with 'kubectl scale'.
replicas: 3

image:
  repository: raftd
  # Default: the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  # The pods run only on nodes with this kubernetes.io/arch. Leave it empty for an image with several architectures.
  architecture: amd64
imagePullSecrets: []

# Name of the StatefulSet and prefix of all other names. Default: the release's name, followed by -raftd unless it contains raftd.
fullnameOverride: ""
clusterDomain: cluster.local
ports:
  client: 2379
  peer: 2380
  # Serves only metrics and health checks, without TLS.
  metrics: 2381

service:
  type: ClusterIP
  annotations: {}

# Kubernetes does not allow changing these after the installation.
persistence:
  # A member needs up to six times the size of the store.
  size: 16Gi
  # Default: the cluster's default class.
  storageClass: ""

# The Java heap can grow to 40 % of the memory limit. The limit must be at least 1Gi.
resources:
  requests: {cpu: 250m, memory: 1Gi}
  limits: {memory: 2Gi}

# A new release has mutual TLS on both ports. A job creates the certificates, unless you set secret or certManager.enabled.
tls:
  # With false, the members use clear text, and every pod can reach the data. Default: true for a new release; an upgrade keeps the scheme.
  enabled: null
  # Users that get a client certificate from the job, each in the secret NAME-tls-client-USER. The user root always gets one.
  clients: []
  # Further host names or addresses under which clients reach the members, for the job's certificate.
  dnsNames: []
  # Your own secret with ca.crt, tls.crt and tls.key for the members.
  secret: ""
  # A secret with the same keys and a client certificate for the user root, which raftctl uses in the pods.
  rootSecret: ""
  # Whether clients need a certificate. Members always need one.
  clientAuth: true
  certManager:
    # Lets cert-manager create both secrets.
    enabled: false
    # An issuer that fills ca.crt, such as {name: my-ca, kind: ClusterIssuer}. Default: a new CA for this release.
    issuerRef: {}
    # Further host names under which clients reach the members.
    dnsNames: []
    # Users that get a client certificate, each in the secret NAME-client-USER.
    clients: []

auth:
  # A secret with root's password in the key 'password'. The hooks need it if users are enabled and clients have no certificates.
  rootPasswordSecret: ""

backup:
  # s3://BUCKET/PREFIX, or a directory below /backup.
  to: ""
  # A ReadWriteMany claim, which all members mount at /backup.
  claim: ""
  # Such as 168h. Default: raftd's.
  retention: ""

# For backup.to and restore.from.
s3:
  endpoint: ""
  region: ""
  # A secret with the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. Leave it empty to use the role of the service account.
  credentialsSecret: ""
  # A secret with the endpoint's CA in ca.crt.
  caSecret: ""
  # Server-side encryption of the backup: AES256, aws:kms or aws:kms:dsse. Default: the bucket's.
  sse: ""
  # The id, ARN or alias of the key for aws:kms or aws:kms:dsse. Default: the key that S3 manages.
  sseKmsKeyId: ""

# The members' service account. They need one only to assume a role for S3.
serviceAccount:
  create: false
  # Default: the StatefulSet's name if the chart creates the account, or else the namespace's default account. Set it for EKS Pod Identity.
  name: ""
  # Such as {eks.amazonaws.com/role-arn: "arn:aws:iam::111122223333:role/raftd"}.
  annotations: {}

# Replaces the data with a backup, during 'helm install' or 'helm upgrade'. The old data is set aside.
restore:
  # A name for this restore, such as today's date. Each name runs once. Without one, only empty volumes are filled.
  id: ""
  # s3://BUCKET/PREFIX, or a backup file or an archive below /restore.
  from: ""
  # A claim to mount at /restore.
  claim: ""
  # Further arguments of 'raftd restore', such as [--to-revision=1200].
  args: []

# Makes a new release a read-only, live copy of an etcd or raftd cluster, its source. After a promotion, clear the URLs.
follow:
  # The source's client URLs, such as [https://etcd.example:2379].
  urls: []
  # A secret with the source's CA in ca.crt.
  caSecret: ""
  # A secret with a client certificate for the source in tls.crt and tls.key. It may be the same secret.
  certSecret: ""
  # A user of the source with the role root, and a secret with its password in the key 'password'.
  user: ""
  passwordSecret: ""

monitoring:
  # These two need the Prometheus operator.
  serviceMonitor: false
  prometheusRule: false
  # Labels by which Prometheus selects both.
  labels: {}
  interval: 15s
  # A ConfigMap for Grafana's sidecar.
  dashboard: false
  dashboardLabels:
    grafana_dashboard: "1"

# Refuses an upgrade or a rollback if restarting the pods would cost the quorum.
quorumCheck: true
# How long a deleted pod may keep running while the quorum depends on it. Deleting a namespace with running pods takes half of this.
terminationGracePeriodSeconds: 600
# Keeps a quorum during evictions. With one or two replicas, it blocks all evictions.
podDisruptionBudget: true
# Keeps the members on different nodes: preferred, required or none.
antiAffinity: preferred
# Merged over the anti-affinity.
affinity: {}
topologySpreadConstraints: []
# The leader priority of the members in each zone, such as {eu-west-1a: 1}. Other zones have 0, and the highest priority leads.
# A member's zone is its node's label topology.kubernetes.io/zone, which Kubernetes passes to pods from 1.35 on.
leaderPriorities: {}
nodeSelector: {}
tolerations: []
priorityClassName: ""
podLabels: {}
podAnnotations: {}

podSecurityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
securityContext:
  readOnlyRootFilesystem: true
  allowPrivilegeEscalation: false
  capabilities: {drop: [ALL]}

# Further flags of 'raftd etcd', such as [--auto-compaction-retention=1h]. The chart's own retention is 10m.
extraArgs: []
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
