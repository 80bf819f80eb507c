# Objects that must exist before those in objects/ can be created.
apiVersion: v1
kind: Namespace
metadata:
  name: shop
  labels: {team: web, empty: ""}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: web, namespace: shop}
automountServiceAccountToken: false
secrets: [{name: credentials}]
imagePullSecrets: [{name: registry}]
---
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: {name: background}
value: -10
preemptionPolicy: Never
description: "Runs last: <batch> & the like"
---
apiVersion: node.k8s.io/v1
kind: RuntimeClass
metadata: {name: sandbox}
handler: runsc
overhead:
  podFixed: {cpu: 250m, memory: 120Mi}
scheduling:
  nodeSelector: {sandbox: "true"}
  tolerations: [{key: sandbox, operator: Exists, effect: NoSchedule}]
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {plural: widgets, singular: widget, kind: Widget, shortNames: [wd], categories: [toys]}
  versions:
    - name: v1
      served: true
      storage: true
      subresources:
        status: {}
        scale: {specReplicasPath: .spec.size, statusReplicasPath: .status.size, labelSelectorPath: .status.selector}
      additionalPrinterColumns:
        - {name: Size, type: integer, format: int32, jsonPath: .spec.size, priority: 1, description: Number of parts}
      selectableFields: [{jsonPath: .spec.color}]
      schema:
        openAPIV3Schema:
          type: object
          description: |
            A widget.
            Größe is its size.
          required: [spec]
          properties:
            spec:
              type: object
              title: Specification
              externalDocs: {description: Manual, url: "https://example.com/widgets?a=1&b=2"}
              x-kubernetes-validations:
                - {rule: "self.size < 100 && self.size >= 0", message: too large, reason: FieldValueForbidden, fieldPath: .size}
              properties:
                size: {type: integer, minimum: 0, maximum: 100, exclusiveMaximum: true, default: 1}
                ratio: {type: number, minimum: -0.5, maximum: 1.0e+21, multipleOf: 0.25, example: 0.75}
                color: {type: string, enum: [red, "on", "null"], default: red, minLength: 0, maxLength: 10, pattern: "^[a-z]+$"}
                port:
                  x-kubernetes-int-or-string: true
                  anyOf: [{type: integer}, {type: string}]
                note: {type: string, nullable: true, not: {enum: [forbidden]}}
                parts:
                  type: array
                  maxItems: 10
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [name]
                  items:
                    type: object
                    required: [name]
                    properties:
                      name: {type: string}
                      since: {type: string, format: date-time}
                tags:
                  type: object
                  x-kubernetes-map-type: atomic
                  default: {tier: basic}
                  additionalProperties: {type: string}
                anything: {type: object, additionalProperties: true}
                template: {type: object, x-kubernetes-embedded-resource: true, x-kubernetes-preserve-unknown-fields: true}
                free: {type: object, x-kubernetes-preserve-unknown-fields: true}
            status: {type: object, x-kubernetes-preserve-unknown-fields: true}
---
# The stored form keeps the schema, columns and subresources in each version only if the versions differ.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: gadgets.example.com}
spec:
  group: example.com
  scope: Cluster
  names: {plural: gadgets, kind: Gadget}
  versions:
    - name: v1
      served: true
      storage: true
      subresources: {status: {}}
      additionalPrinterColumns: [{name: Age, type: date, jsonPath: .metadata.creationTimestamp}]
      schema:
        openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}
    - name: v1alpha1
      served: false
      storage: false
      deprecated: true
      deprecationWarning: use v1
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec: {type: string}
---
# With a single version, the API server never calls the webhook, whose Service does not exist.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: gizmos.example.com}
spec:
  group: example.com
  scope: Cluster
  names: {plural: gizmos, kind: Gizmo}
  conversion:
    strategy: Webhook
    webhook:
      conversionReviewVersions: [v1]
      clientConfig: {service: {namespace: shop, name: absent, path: /convert}}
  versions:
    - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}
