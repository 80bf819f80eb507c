apiVersion: v1
kind: ConfigMap
metadata: {name: settings, namespace: shop}
immutable: false
data:
  # Strings that YAML reads as another type unless they are quoted, also as keys.
  "on": "on"
  "y": "y"
  "N": "No"
  "0755": "0755"
  "1e3": "1e3"
  "null": "null"
  time: "12:30"
  tilde: "~"
  date: "2027-01-01"
  hex: "0x1F"
  octal: "0o17"
  binary: "0b11"
  grouped: "1_000"
  fraction: ".5"
  signed: "+1"
  infinity: "-.inf"
  merge: "<<"
  equals: "="
  empty: ""
  # Strings that contain YAML's syntax.
  mapping: "a: b"
  comment: "a #b"
  colon: "a:"
  item: "- a"
  flow: "{a: [b]}"
  alias: "*a"
  tag: "!a"
  document: "---"
  quotes: "'a' \"b\" \\c"
  padded: " a "
  # Text.
  markup: <a href="x?a=1&b=2">
  unicode: "Grüße, 世界 🚀"
  lines: "first\n  second\n\nfourth\n"
  unterminated: "first\nsecond"
  indented: "  first\nsecond\n"
  blank-first: "\n  second\n"
  blank-last: "first\n\n\n"
  newline: "\n"
  spaces: "first \n \nthird\n"
  tabs: "\tfirst\n\tsecond\n"
  windows: "first\r\nsecond\r\n"
  long: "A sentence that is longer than a line of eighty characters,  with two spaces at the place where a writer might fold it."
binaryData:
  bytes: AP8QgP7/+w==
  nothing: ""
---
# raftctl escapes invisible characters that kubectl prints, so only the meaning of this object is the same, not its text.
apiVersion: v1
kind: ConfigMap
metadata: {name: invisible, namespace: shop}
data:
  invisible: "\0\a\b\f\e\x7f\u0085\u00a0\u2028\u2029\ufeff"
---
apiVersion: v1
kind: Secret
metadata: {name: credentials, namespace: shop}
type: Opaque
data:
  password: Y29ycmVjdC1ob3JzZS1iYXR0ZXJ5
  key: AP8QgP7/+w==
  empty: ""
---
apiVersion: v1
kind: LimitRange
metadata: {name: limits, namespace: default}
spec:
  limits:
    - {type: Container, max: {cpu: "4"}, min: {cpu: 1m}, default: {memory: 512Mi}, maxLimitRequestRatio: {cpu: "10"}}
    - {type: PersistentVolumeClaim, max: {storage: 1Ti}}
---
apiVersion: v1
kind: ResourceQuota
metadata: {name: quota, namespace: default}
spec:
  hard: {pods: "0", requests.cpu: 1500m, limits.memory: 2G}
  scopes: [NotTerminating]
  scopeSelector: {matchExpressions: [{scopeName: PriorityClass, operator: In, values: [background]}]}
status:
  hard: {pods: "0"}
  used: {pods: "0"}
---
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata: {name: leader, namespace: shop}
spec:
  holderIdentity: ""
  leaseDurationSeconds: 15
  leaseTransitions: 0
  acquireTime: "2027-01-01T10:00:00.000000Z"
  renewTime: "2027-01-01T10:00:07.012340Z"
---
apiVersion: v1
kind: Event
metadata: {name: web.1, namespace: shop}
involvedObject: {apiVersion: v1, kind: Pod, namespace: shop, name: web, fieldPath: "spec.containers{web}"}
type: Warning
reason: BackOff
message: Back-off restarting "web"
source: {component: kubelet, host: worker}
count: 3
firstTimestamp: "2027-01-01T10:00:00Z"
lastTimestamp: "2027-01-01T10:03:00Z"
---
apiVersion: events.k8s.io/v1
kind: Event
metadata: {name: web.2, namespace: shop}
regarding: {apiVersion: v1, kind: Pod, namespace: shop, name: web}
related: {kind: Node, name: worker}
type: Normal
reason: Scheduled
action: Binding
note: Assigned shop/web to worker
reportingController: example.com/scheduler
reportingInstance: scheduler-1
eventTime: "2027-01-01T10:00:00.000001Z"
series: {count: 2, lastObservedTime: "2027-01-01T10:00:01.999999Z"}
---
apiVersion: v1
kind: Node
metadata:
  name: worker
  labels: {node-role.kubernetes.io/worker: ""}
spec:
  podCIDR: 10.244.0.0/24
  podCIDRs: [10.244.0.0/24, "fd00::/64"]
  providerID: example://worker
  unschedulable: true
  taints: [{key: dedicated, value: web, effect: NoExecute, timeAdded: "2027-01-01T09:00:00Z"}]
status:
  capacity: {cpu: "8", memory: 32863512Ki, hugepages-2Mi: "0"}
  allocatable: {cpu: 7500m, memory: 30Gi}
  addresses: [{type: InternalIP, address: 192.0.2.10}]
  daemonEndpoints: {kubeletEndpoint: {Port: 10250}}
  conditions: [{type: Ready, status: "True", lastHeartbeatTime: "2027-01-01T10:00:00Z"}]
  nodeInfo: {architecture: arm64, operatingSystem: linux, kubeletVersion: v1.34.3, swap: {capacity: 1024}}
  images: [{names: ["nginx:1.27"], sizeBytes: 5000000000}, {sizeBytes: 1}]
  volumesInUse: [kubernetes.io/csi/disk]
  volumesAttached: [{name: kubernetes.io/csi/disk, devicePath: ""}]
  runtimeHandlers: [{name: "", features: {recursiveReadOnlyMounts: false}}]
  features: {supplementalGroupsPolicy: true}
