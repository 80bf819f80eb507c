apiVersion: v1
kind: PersistentVolume
metadata: {name: disk}
spec:
  capacity: {storage: 10Gi}
  accessModes: [ReadWriteOnce, ReadOnlyMany]
  mountOptions: [noatime]
  claimRef: {namespace: shop, name: data}
  csi:
    driver: disk.example.com
    volumeHandle: "0755"
    volumeAttributes: {encrypted: "true"}
    nodeStageSecretRef: {namespace: shop, name: credentials}
  nodeAffinity:
    required: {nodeSelectorTerms: [{matchExpressions: [{key: zone, operator: Exists}]}]}
status: {phase: Bound, lastPhaseTransitionTime: "2027-01-01T10:00:00Z"}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data, namespace: shop}
spec:
  accessModes: [ReadWriteOnce]
  storageClassName: ""
  volumeName: disk
  selector: {matchLabels: {tier: fast}}
  resources: {requests: {storage: 10Gi}, limits: {storage: 20Gi}}
  dataSource: {apiGroup: snapshot.storage.k8s.io, kind: VolumeSnapshot, name: nightly}
status:
  phase: Bound
  accessModes: [ReadWriteOnce]
  capacity: {storage: 10Gi}
  allocatedResourceStatuses: {storage: NodeResizePending}
  conditions: [{type: Resizing, status: "True"}]
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: fast}
provisioner: disk.example.com
parameters: {iops: "3000", zone: ""}
allowVolumeExpansion: false
volumeBindingMode: WaitForFirstConsumer
mountOptions: [discard]
allowedTopologies: [{matchLabelExpressions: [{key: zone, values: [a, b]}]}]
---
apiVersion: storage.k8s.io/v1
kind: VolumeAttributesClass
metadata: {name: gold}
driverName: disk.example.com
parameters: {iops: "1e3"}
---
apiVersion: storage.k8s.io/v1
kind: VolumeAttachment
metadata: {name: disk}
spec:
  attacher: disk.example.com
  nodeName: worker
  source: {persistentVolumeName: disk}
status:
  attached: false
  attachmentMetadata: {device: /dev/sdb}
  attachError: {time: "2027-01-01T10:00:00Z", message: disk is busy}
---
apiVersion: storage.k8s.io/v1
kind: CSIDriver
metadata: {name: disk.example.com}
spec:
  attachRequired: false
  volumeLifecycleModes: [Persistent, Ephemeral]
  tokenRequests: [{audience: "", expirationSeconds: 3600}]
---
apiVersion: storage.k8s.io/v1
kind: CSINode
metadata: {name: worker}
spec:
  drivers:
    - {name: disk.example.com, nodeID: worker, topologyKeys: [zone], allocatable: {count: 0}}
    - {name: files.example.com, nodeID: worker}
---
apiVersion: storage.k8s.io/v1
kind: CSIStorageCapacity
metadata: {name: fast-a, namespace: shop}
storageClassName: fast
nodeTopology: {matchLabels: {zone: a}}
capacity: 1Ti
maximumVolumeSize: "0"
