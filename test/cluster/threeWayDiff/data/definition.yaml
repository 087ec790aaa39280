apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: proxies.ledger.example.test}
spec:
  group: ledger.example.test
  scope: Namespaced
  names: {kind: Proxy, plural: proxies}
  versions:
    - name: v1
      served: true
      storage: true
      subresources:
        scale: {specReplicasPath: .spec.replicas, statusReplicasPath: .status.replicas}
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              properties:
                replicas: {type: integer, default: 1}
                mode: {type: string, default: strict}
                args: {type: array, items: {type: string}}
                zones: {type: array, x-kubernetes-list-type: set, items: {type: string}}
                headers: {type: object, additionalProperties: {type: string}}
                selector: {type: object, x-kubernetes-map-type: atomic, additionalProperties: {type: string}}
                plugins: {type: object, x-kubernetes-preserve-unknown-fields: true}
                tls:
                  type: object
                  default: {}
                  properties:
                    enabled: {type: boolean, default: false}
                    issuer: {type: string}
                upstreams:
                  type: array
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    properties:
                      host: {type: string}
                      port: {type: integer, default: 80}
                routes:
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [name]
                  items:
                    type: object
                    required: [name]
                    properties:
                      name: {type: string}
                      prefix: {type: string}
                      weight: {type: integer, default: 100}
                      methods: {type: array, items: {type: string}}
