apiVersion: v1
kind: Service
metadata: {name: web, namespace: shop}
spec:
  type: NodePort
  selector: {app: web}
  sessionAffinity: ClientIP
  ports:
    - {name: http, port: 80, targetPort: http, appProtocol: http}
    - {name: dns, port: 53, targetPort: 5353, protocol: UDP}
---
apiVersion: v1
kind: Service
metadata: {name: public, namespace: shop}
spec:
  type: LoadBalancer
  selector: {app: web}
  externalTrafficPolicy: Local
  allocateLoadBalancerNodePorts: false
  loadBalancerSourceRanges: [192.0.2.0/24]
  ports: [{port: 443}]
status:
  loadBalancer:
    ingress: [{ip: 192.0.2.80, ipMode: VIP, ports: [{port: 443, protocol: TCP}]}, {hostname: shop.example}]
  conditions: [{type: Ready, status: "True", reason: Provisioned, message: "", lastTransitionTime: "2027-01-01T10:00:00Z"}]
---
apiVersion: v1
kind: Service
metadata: {name: db, namespace: shop}
spec:
  clusterIP: None
  selector: {app: db}
  publishNotReadyAddresses: true
---
apiVersion: v1
kind: Service
metadata: {name: mail, namespace: shop}
spec: {type: ExternalName, externalName: mail.example}
---
apiVersion: v1
kind: Service
metadata: {name: fixed, namespace: shop}
spec:
  type: NodePort
  clusterIP: 10.96.0.50
  ports: [{port: 80, nodePort: 30050}]
---
apiVersion: v1
kind: Endpoints
metadata: {name: web, namespace: shop}
subsets:
  - addresses: [{ip: 10.244.0.5, hostname: web, nodeName: worker, targetRef: {kind: Pod, namespace: shop, name: web}}]
    notReadyAddresses: [{ip: 10.244.0.6}]
    ports: [{name: http, port: 80}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: web-1, namespace: shop}
addressType: IPv4
endpoints:
  - addresses: [10.244.0.5]
    conditions: {ready: false, serving: true, terminating: false}
    zone: a
    hints: {forZones: [{name: a}]}
  - addresses: [10.244.0.6]
ports: [{name: "", port: 80}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: empty, namespace: shop}
addressType: IPv6
endpoints: []
ports: []
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: web, namespace: shop}
spec:
  ingressClassName: edge
  defaultBackend: {resource: {apiGroup: example.com, kind: Widget, name: first}}
  tls: [{hosts: ["*.shop.example"], secretName: tls}]
  rules:
    - host: "*.shop.example"
      http:
        paths:
          - {path: /, pathType: Prefix, backend: {service: {name: web, port: {name: http}}}}
          - {path: /api, pathType: Exact, backend: {service: {name: web, port: {number: 80}}}}
    - host: bare.example
status:
  loadBalancer: {ingress: [{ip: 192.0.2.80, ports: [{port: 443, protocol: TCP}]}]}
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: {name: edge}
spec:
  controller: example.com/edge
  parameters: {apiGroup: example.com, kind: Widget, name: first, scope: Namespace, namespace: shop}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: web, namespace: shop}
spec:
  podSelector: {}
  ingress:
    - from: [{namespaceSelector: {}}, {ipBlock: {cidr: 192.0.2.0/24, except: [192.0.2.128/25]}}]
      ports: [{port: http}, {port: 8000, endPort: 8999}]
  egress: [{}]
---
apiVersion: networking.k8s.io/v1
kind: IPAddress
metadata: {name: "2001:db8::1"}
spec:
  parentRef: {group: example.com, resource: widgets, namespace: shop, name: first}
---
apiVersion: networking.k8s.io/v1
kind: ServiceCIDR
metadata: {name: extra}
spec: {cidrs: [10.97.0.0/24, "fd00:97::/112"]}
status:
  conditions: [{type: Ready, status: "False", reason: Terminating, message: "", lastTransitionTime: "2027-01-01T10:00:00Z"}]
