apiVersion: v1
kind: Pod
metadata:
  name: web
  namespace: shop
  labels: {app: web, canary: "y"}
  annotations: {note: "Grüße <b>&</b>", empty: ""}
  ownerReferences:
    - {apiVersion: apps/v1, kind: ReplicaSet, name: web, uid: 6f1c1c1e-0000-4000-8000-000000000001, controller: true, blockOwnerDeletion: false}
spec:
  serviceAccountName: web
  automountServiceAccountToken: false
  enableServiceLinks: false
  shareProcessNamespace: false
  priorityClassName: background
  runtimeClassName: sandbox
  terminationGracePeriodSeconds: 0
  activeDeadlineSeconds: 86400
  hostname: web
  subdomain: shop
  os: {name: linux}
  dnsPolicy: None
  dnsConfig:
    nameservers: [192.0.2.53]
    searches: [shop.example]
    options: [{name: ndots, value: "2"}, {name: edns0}, {name: empty, value: ""}]
  hostAliases: [{ip: 192.0.2.7, hostnames: [db, db.example]}]
  imagePullSecrets: [{name: registry}]
  readinessGates: [{conditionType: example.com/warm}]
  resourceClaims: [{name: gpu, resourceClaimTemplateName: gpu}]
  securityContext:
    runAsUser: 0
    runAsNonRoot: false
    fsGroup: 2000
    supplementalGroups: [0, 4000]
    seLinuxOptions: {}
    seccompProfile: {type: RuntimeDefault}
    sysctls: [{name: net.core.somaxconn, value: "1024"}]
  tolerations:
    - {key: dedicated, operator: Equal, value: web, effect: NoExecute, tolerationSeconds: 0}
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
          - matchExpressions: [{key: zone, operator: In, values: [a, b]}]
          - matchFields: [{key: metadata.name, operator: NotIn, values: [old]}]
      preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, preference: {}}]
    podAntiAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
        - weight: 100
          podAffinityTerm: {topologyKey: zone, labelSelector: {matchLabels: {app: web}}, namespaceSelector: {}}
  topologySpreadConstraints:
    - {maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule, minDomains: 2, labelSelector: {}}
  initContainers:
    - {name: proxy, image: "envoy:1.31", restartPolicy: Always}
  containers:
    - name: web
      image: nginx:1.27
      command: [sh, -c, "test 1 -lt 2 && echo ok > /tmp/out\nexec nginx\n"]
      args: ["", "on", "0755", "1e3", "12:30", "null", "~", "- x"]
      workingDir: /srv
      stdin: true
      tty: true
      ports: [{name: http, containerPort: 80, hostPort: 8080}, {containerPort: 53, protocol: UDP}]
      env:
        - {name: EMPTY, value: ""}
        - {name: DAY, value: "2027-01-01"}
        - {name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
        - {name: CPU, valueFrom: {resourceFieldRef: {resource: limits.cpu}}}
        - {name: MEMORY, valueFrom: {resourceFieldRef: {resource: limits.memory, divisor: 1Mi}}}
        - {name: MODE, valueFrom: {configMapKeyRef: {name: settings, key: mode, optional: false}}}
        - {name: PASSWORD, valueFrom: {secretKeyRef: {name: credentials, key: password}}}
      envFrom: [{prefix: APP_, configMapRef: {name: settings}}, {secretRef: {name: credentials, optional: true}}]
      resources:
        requests: {cpu: "0.1", memory: 64Mi, ephemeral-storage: "1e3"}
        limits: {cpu: 2, memory: 1.5Gi}
        claims: [{name: gpu}]
      resizePolicy: [{resourceName: cpu, restartPolicy: NotRequired}]
      livenessProbe: {httpGet: {path: /live, port: http, httpHeaders: [{name: Accept, value: ""}]}}
      readinessProbe: {tcpSocket: {port: 80}, initialDelaySeconds: 5}
      startupProbe: {grpc: {port: 9000}, failureThreshold: 30}
      lifecycle:
        postStart: {exec: {command: ["true"]}}
        preStop: {sleep: {seconds: 0}}
      securityContext:
        runAsGroup: 0
        privileged: false
        allowPrivilegeEscalation: false
        capabilities: {add: [NET_BIND_SERVICE], drop: [ALL]}
        appArmorProfile: {type: Localhost, localhostProfile: web}
      volumeMounts: [{name: scratch, mountPath: /tmp}, {name: settings, mountPath: /etc/web, readOnly: true, subPath: web}]
  volumes:
    - {name: scratch, emptyDir: {}}
    - {name: memory, emptyDir: {medium: Memory, sizeLimit: "0"}}
    - {name: settings, configMap: {name: settings, defaultMode: 0, items: [{key: mode, path: mode, mode: 256}]}}
    - {name: credentials, secret: {secretName: credentials, optional: false}}
    - {name: host, hostPath: {path: /var/log}}
    - {name: data, persistentVolumeClaim: {claimName: data, readOnly: true}}
    - {name: nfs, nfs: {server: nfs.example, path: /export}}
    - {name: iscsi, iscsi: {targetPortal: "192.0.2.9:3260", iqn: "iqn.2027-01.com.example:disk", lun: 0, secretRef: {name: chap}}}
    - {name: csi, csi: {driver: disk.example.com, volumeAttributes: {size: ""}, nodePublishSecretRef: {name: credentials}}}
    - {name: labels, downwardAPI: {items: [{path: labels, fieldRef: {fieldPath: metadata.labels}}]}}
    - name: projected
      projected:
        sources:
          - serviceAccountToken: {path: token, audience: shop}
          - configMap: {name: settings}
          - secret: {name: credentials, items: [{key: password, path: password}]}
    - {name: nothing, projected: {sources: []}}
    - name: ephemeral
      ephemeral:
        volumeClaimTemplate:
          spec: {accessModes: [ReadWriteOnce], storageClassName: "", resources: {requests: {storage: 1Gi}}}
status:
  phase: Running
  hostIP: 192.0.2.10
  hostIPs: [{ip: 192.0.2.10}]
  podIP: 10.244.0.5
  podIPs: [{ip: 10.244.0.5}, {ip: "fd00::5"}]
  startTime: "2027-01-01T10:00:00Z"
  conditions:
    - {type: Ready, status: "True", lastProbeTime: null, lastTransitionTime: "2027-01-01T10:00:05Z"}
    - {type: example.com/warm, status: "False", lastProbeTime: "1970-01-01T00:00:00Z", lastTransitionTime: "1969-12-31T23:59:59Z"}
  initContainerStatuses:
    - {name: proxy, image: "envoy:1.31", imageID: "", ready: false, restartCount: 0, started: false, state: {waiting: {}}}
  containerStatuses:
    - name: web
      image: nginx:1.27
      imageID: nginx@sha256:0123
      ready: true
      restartCount: 3
      state: {running: {startedAt: "2027-01-01T10:00:04Z"}}
      lastState: {terminated: {exitCode: -1, signal: 9, reason: OOMKilled, finishedAt: "2027-01-01T10:00:03Z"}}
      allocatedResources: {cpu: 100m}
      user: {linux: {uid: 0, gid: 0, supplementalGroups: [0]}}
---
# Admission adds a volume with a token to this Pod, and the test binds it to a node.
apiVersion: v1
kind: Pod
metadata: {name: scheduled, namespace: shop}
spec:
  serviceAccountName: web
  automountServiceAccountToken: true
  terminationGracePeriodSeconds: 0
  containers: [{name: web, image: nginx}]
---
apiVersion: v1
kind: PodTemplate
metadata: {name: web, namespace: shop}
template:
  metadata: {labels: {app: web}}
  spec:
    schedulingGates: [{name: example.com/quota}]
    containers: [{name: web, image: nginx}]
    volumes:
      - {name: rbd, rbd: {monitors: ["192.0.2.1:6789"], image: disk}}
      - {name: ceph, cephfs: {monitors: ["192.0.2.1:6789"], secretRef: {name: ceph}}}
      - {name: fc, fc: {targetWWNs: ["500a0982991b8dc5"], lun: 0}}
      - {name: flex, flexVolume: {driver: example.com/lvm, options: {size: 1g}}}
      - {name: ebs, awsElasticBlockStore: {volumeID: vol-1, partition: 1}}
      - {name: azure, azureDisk: {diskName: disk, diskURI: "https://disks.example/disk.vhd"}}
---
apiVersion: v1
kind: ReplicationController
metadata: {name: legacy, namespace: shop}
spec:
  replicas: 0
  minReadySeconds: 3
  selector: {app: legacy}
  template:
    metadata: {labels: {app: legacy}}
    spec: {containers: [{name: web, image: "nginx:1.9"}]}
status:
  replicas: 0
  observedGeneration: 1
  conditions: [{type: ReplicaFailure, status: "False"}]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
  namespace: shop
  labels: {app: web}
spec:
  replicas: 2
  revisionHistoryLimit: 0
  minReadySeconds: 10
  selector:
    matchLabels: {app: web}
    matchExpressions: [{key: retired, operator: DoesNotExist}]
  strategy:
    rollingUpdate: {maxSurge: 50%, maxUnavailable: 0}
  template:
    metadata: {labels: {app: web}}
    spec:
      automountServiceAccountToken: false
      securityContext: {runAsUser: 0}
      containers:
        - name: web
          image: nginx:1.27
          ports: [{name: http, containerPort: 80}]
          env: [{name: CACHE, value: "on"}, {name: GREETING, value: "Grüße <b>&</b>"}]
          resources: {requests: {cpu: 100m, memory: 64Mi}}
          readinessProbe: {httpGet: {path: /ready, port: http}}
          volumeMounts: [{name: settings, mountPath: /etc/web}]
        - {name: logs, image: "fluent-bit:3.1"}
      volumes: [{name: settings, configMap: {name: settings}}, {name: scratch, emptyDir: {}}]
status:
  observedGeneration: 1
  replicas: 2
  updatedReplicas: 2
  readyReplicas: 1
  availableReplicas: 1
  unavailableReplicas: 1
  collisionCount: 0
  conditions:
    - {type: Available, status: "False", reason: MinimumReplicasUnavailable, lastUpdateTime: "2027-01-01T10:00:00Z"}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata: {name: web, namespace: shop}
spec:
  replicas: 0
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: web, image: "nginx:1.26"}]}
status: {replicas: 1, fullyLabeledReplicas: 1, observedGeneration: 1}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db, namespace: shop}
spec:
  serviceName: db
  ordinals: {start: 0}
  podManagementPolicy: Parallel
  updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: 0}}
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete}
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec: {containers: [{name: db, image: "postgres:17", volumeMounts: [{name: data, mountPath: /data}]}]}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], storageClassName: "", resources: {requests: {storage: 10Gi}}}
status: {replicas: 1, availableReplicas: 0, currentRevision: db-1, updateRevision: db-2, collisionCount: 0}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: agent, namespace: shop}
spec:
  selector: {matchLabels: {app: agent}}
  updateStrategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0%}}
  template:
    metadata: {labels: {app: agent}}
    spec:
      hostNetwork: true
      hostPID: true
      tolerations: [{operator: Exists}]
      containers: [{name: agent, image: "agent:2", ports: [{containerPort: 9100}]}]
status: {currentNumberScheduled: 1, desiredNumberScheduled: 2, numberMisscheduled: 0, numberReady: 0}
---
apiVersion: apps/v1
kind: ControllerRevision
metadata: {name: db-1, namespace: shop}
revision: 0
data:
  spec:
    template:
      $patch: replace
      metadata: {creationTimestamp: null}
      spec: {containers: [{name: db, image: "postgres:17", args: ["a<b", "é"], resources: {}}], priority: 7}
---
apiVersion: batch/v1
kind: Job
metadata: {name: import, namespace: shop}
spec:
  completions: 3
  parallelism: 2
  completionMode: Indexed
  backoffLimitPerIndex: 0
  ttlSecondsAfterFinished: 0
  podFailurePolicy:
    rules:
      - {action: FailIndex, onExitCodes: {containerName: import, operator: In, values: [1, 42]}}
      - {action: Ignore, onPodConditions: [{type: DisruptionTarget}]}
  successPolicy: {rules: [{succeededIndexes: 0-1, succeededCount: 1}]}
  template:
    spec:
      restartPolicy: Never
      containers: [{name: import, image: "import:1"}]
status:
  startTime: "2027-01-01T10:00:00Z"
  active: 1
  ready: 0
  succeeded: 1
  completedIndexes: "0"
  failedIndexes: ""
  uncountedTerminatedPods: {}
  conditions: [{type: Suspended, status: "False", lastTransitionTime: "2027-01-01T10:00:00Z"}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: manual, namespace: shop}
spec:
  manualSelector: true
  suspend: true
  selector: {matchLabels: {job: manual}}
  template:
    metadata: {labels: {job: manual}}
    spec:
      restartPolicy: OnFailure
      containers: [{name: import, image: "import:1"}]
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: report, namespace: shop}
spec:
  schedule: "*/5 * * * *"
  timeZone: Etc/UTC
  startingDeadlineSeconds: 0
  successfulJobsHistoryLimit: 0
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: OnFailure
          containers: [{name: report, image: "report:1"}]
status:
  active: [{apiVersion: batch/v1, kind: Job, namespace: shop, name: report-1}]
  lastScheduleTime: "2027-01-01T10:05:00Z"
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web, namespace: shop}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}
  maxReplicas: 10
  metrics:
    - {type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}}
    - {type: Pods, pods: {metric: {name: requests, selector: {}}, target: {type: AverageValue, averageValue: 1k}}}
    - type: Object
      object: {describedObject: {kind: Service, name: web}, metric: {name: latency}, target: {type: Value, value: 250m}}
  behavior:
    scaleDown: {stabilizationWindowSeconds: 0, policies: [{type: Percent, value: 10, periodSeconds: 60}]}
status:
  currentReplicas: 2
  desiredReplicas: 0
  lastScaleTime: "2027-01-01T10:00:00Z"
  currentMetrics: [{type: Resource, resource: {name: cpu, current: {averageUtilization: 0, averageValue: "0"}}}]
  conditions: [{type: AbleToScale, status: "True", reason: ReadyForNewScale}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: web, namespace: shop}
spec:
  minAvailable: 50%
  selector: {}
  unhealthyPodEvictionPolicy: AlwaysAllow
status:
  currentHealthy: 2
  desiredHealthy: 1
  disruptionsAllowed: 0
  expectedPods: 2
  disruptedPods: {web: "2027-01-01T10:00:00Z"}
  conditions: [{type: DisruptionAllowed, status: "False", reason: InsufficientPods, message: "", lastTransitionTime: "2027-01-01T10:00:00Z"}]
