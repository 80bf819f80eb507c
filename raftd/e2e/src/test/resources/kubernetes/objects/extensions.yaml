# The API server must never call out: all rules name a group that does not exist, and the APIService is local.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata: {name: unused}
webhooks:
  - name: mutate.example.com
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: Ignore
    reinvocationPolicy: IfNeeded
    clientConfig: {service: {namespace: shop, name: absent, path: /mutate}, caBundle: AP8QgP7/+w==}
    rules: [{operations: [CREATE, UPDATE], apiGroups: [absent.example.com], apiVersions: [v1], resources: [things], scope: Namespaced}]
    matchConditions: [{name: never, expression: "false"}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: unused}
webhooks:
  - name: validate.example.com
    admissionReviewVersions: [v1, v1beta1]
    sideEffects: NoneOnDryRun
    timeoutSeconds: 1
    clientConfig: {service: {namespace: shop, name: absent, port: 8443}}
    rules: [{operations: ["*"], apiGroups: [absent.example.com], apiVersions: ["*"], resources: ["*/status"]}]
    objectSelector: {matchLabels: {absent: "true"}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: unused}
spec:
  paramKind: {apiVersion: v1, kind: ConfigMap}
  matchConstraints:
    resourceRules:
      - {resourceNames: [one], operations: [DELETE], apiGroups: [absent.example.com], apiVersions: [v1], resources: [things]}
  variables: [{name: size, expression: object.spec.size}]
  validations: [{expression: "variables.size > 0 &&\nvariables.size < 5", message: wrong size, reason: Invalid}]
  auditAnnotations: [{key: size, valueExpression: "'large'"}]
status:
  observedGeneration: 1
  typeChecking: {}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: unused}
spec:
  policyName: unused
  validationActions: [Warn, Audit]
  paramRef: {namespace: shop, name: settings, parameterNotFoundAction: Allow}
  matchResources:
    excludeResourceRules: [{operations: [CONNECT], apiGroups: [""], apiVersions: [v1], resources: [pods/exec]}]
---
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata: {name: v1.local.example.com}
spec: {group: local.example.com, version: v1, groupPriorityMinimum: 100, versionPriority: 10}
