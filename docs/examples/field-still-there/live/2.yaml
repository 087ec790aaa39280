apiVersion: v1
items:
- apiVersion: v1
  data:
    mode: fast
    region: eu
    skipLogin: "yes"
  kind: ConfigMap
  metadata:
    creationTimestamp: "2026-12-29T04:52:55Z"
    managedFields:
    - apiVersion: v1
      fieldsType: FieldsV1
      fieldsV1:
        f:data:
          f:mode: {}
          f:region: {}
          f:skipLogin: {}
      manager: ci
      operation: Apply
    name: flags
    namespace: shop
    resourceVersion: "240"
    uid: cee1fafc-2ac9-4553-bf9c-b693dc790ce8
kind: List
metadata:
  resourceVersion: ""
