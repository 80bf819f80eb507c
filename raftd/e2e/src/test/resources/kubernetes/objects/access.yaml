apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: reader, namespace: shop}
rules:
  - {apiGroups: [""], resources: [configmaps, pods/log], resourceNames: [settings], verbs: [get, watch]}
  - {apiGroups: ["*"], resources: ["*"], verbs: [list]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: reader, namespace: shop}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: reader}
subjects: [{kind: ServiceAccount, name: web, namespace: shop}, {kind: User, name: zoë@example.com}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: "shop:monitoring"}
aggregationRule:
  clusterRoleSelectors: [{matchLabels: {example.com/monitoring: "true"}}]
rules: []
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: "shop:monitoring"}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "shop:monitoring"}
subjects: [{kind: Group, name: monitoring}]
---
apiVersion: certificates.k8s.io/v1
kind: CertificateSigningRequest
metadata: {name: shop}
spec:
  signerName: example.com/shop
  expirationSeconds: 3600
  usages: [digital signature, client auth]
  request: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURSBSRVFVRVNULS0tLS0KTUlISk1IRUNBUUF3RHpFTk1Bc0dBMVVFQXd3RWMyaHZjREJaTUJNR0J5cUdTTTQ5QWdFR0NDcUdTTTQ5QXdFSApBMElBQkhtM0xDUVpyQ0x5RmY2cXBMZFFxTmdNei81NXpEMzBtdXdWNVpBUTNqanl0bnhIWnVIN2dnS1hKV3FBCnNrTGJWNUd3UjI5aTZKZXlpVG96THN0bVFuV2dBREFLQmdncWhrak9QUVFEQWdOSUFEQkZBaUVBcUZ2b2I2Z3YKUmtmQnV1Rlh2NEMwUXFPeEhTbGN4bTZCNER2c0h2Y3ZHRDhDSUNna2JZVlQ3Z1ZPL0Fab1RGbHJaUXB4bVFYbQpxSVZPNzlGeXpRbW1DZFF4Ci0tLS0tRU5EIENFUlRJRklDQVRFIFJFUVVFU1QtLS0tLQo=
status:
  conditions: [{type: Reviewed, status: "True", reason: Checked, lastUpdateTime: "2027-01-01T10:00:00Z"}]
  certificate: LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0tCk1JSUJHVENCd1FJVVNjb2JFaDUzTjNmWUQ1VlRUcHV0OXJ3Y2xCRXdDZ1lJS29aSXpqMEVBd0l3RHpFTk1Bc0cKQTFVRUF3d0VjMmh2Y0RBZ0Z3MHlOekF4TURReU1qTXlOVGRhR0E4eU1USTJNVEl4TVRJeU16STFOMW93RHpFTgpNQXNHQTFVRUF3d0VjMmh2Y0RCWk1CTUdCeXFHU000OUFnRUdDQ3FHU000OUF3RUhBMElBQkhtM0xDUVpyQ0x5CkZmNnFwTGRRcU5nTXovNTV6RDMwbXV3VjVaQVEzamp5dG54SFp1SDdnZ0tYSldxQXNrTGJWNUd3UjI5aTZKZXkKaVRvekxzdG1RblV3Q2dZSUtvWkl6ajBFQXdJRFJ3QXdSQUlnS0VscFg0dHpzZ2h3UnNkTkpuaEVuWEJjN3FNUAppUGNwZS8zbzk0OVhtRU1DSUFRYzJvTmg0K3ZQYkcvVDMzKzcxNjlqaWtId0VIeWZCUUN4K0daVHlaODcKLS0tLS1FTkQgQ0VSVElGSUNBVEUtLS0tLQo=
---
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: PriorityLevelConfiguration
metadata: {name: shop}
spec:
  type: Limited
  limited:
    nominalConcurrencyShares: 0
    borrowingLimitPercent: 0
    limitResponse: {type: Queue, queuing: {queues: 8, handSize: 2}}
status:
  conditions: [{type: Reviewed, status: "True"}]
---
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: FlowSchema
metadata: {name: shop}
spec:
  priorityLevelConfiguration: {name: shop}
  distinguisherMethod: {type: ByUser}
  rules:
    - subjects: [{kind: ServiceAccount, serviceAccount: {namespace: shop, name: web}}, {kind: Group, group: {name: monitoring}}]
      resourceRules: [{verbs: [list], apiGroups: [""], resources: [pods], clusterScope: true}]
      nonResourceRules: [{verbs: [get], nonResourceURLs: [/metrics]}]
