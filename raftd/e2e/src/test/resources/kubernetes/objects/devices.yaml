apiVersion: resource.k8s.io/v1
kind: DeviceClass
metadata: {name: gpu}
spec:
  selectors: [{cel: {expression: 'device.driver == "gpu.example.com" && true'}}]
  config:
    - opaque:
        driver: gpu.example.com
        parameters: {kind: Sharing, slices: 4, share: 0.25, modes: [], note: "<é>"}
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaim
metadata: {name: gpu, namespace: shop}
spec:
  devices:
    requests:
      - {name: main, exactly: {deviceClassName: gpu, count: 2}}
      - {name: spare, firstAvailable: [{name: any, deviceClassName: gpu, allocationMode: All}]}
    constraints: [{requests: [main], matchAttribute: gpu.example.com/model}]
    config: [{requests: [main], opaque: {driver: gpu.example.com, parameters: {}}}]
status:
  allocation:
    devices:
      results: [{request: main, driver: gpu.example.com, pool: worker, device: gpu-0}]
      config: [{source: FromClass, opaque: {driver: gpu.example.com, parameters: {slices: 4}}}]
  devices:
    - {driver: gpu.example.com, pool: worker, device: gpu-0, data: {temperature: 41.5}, networkData: {ips: [192.0.2.5/24]}}
---
apiVersion: resource.k8s.io/v1
kind: ResourceClaimTemplate
metadata: {name: gpu, namespace: shop}
spec:
  metadata: {labels: {app: web}}
  spec:
    devices:
      requests: [{name: main, exactly: {deviceClassName: gpu}}]
---
apiVersion: resource.k8s.io/v1
kind: ResourceSlice
metadata: {name: worker-gpus}
spec:
  driver: gpu.example.com
  nodeName: worker
  pool: {name: worker, generation: 0, resourceSliceCount: 1}
  devices:
    - name: gpu-0
      attributes: {index: {int: 0}, shared: {bool: false}, model: {string: ""}, firmware: {version: 1.2.3}}
      capacity: {memory: {value: 80Gi}}
    - name: gpu-1
