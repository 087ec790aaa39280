apiVersion: v1
items:
- apiVersion: v1
  data:
    mode: fast
    region: eu
    skipLogin: "yes"
  kind: ConfigMap
  metadata:
    creationTimestamp: "2026-12-29T04:58:40Z"
    managedFields:
    - apiVersion: v1
      fieldsType: FieldsV1
      fieldsV1:
        f:data:
          f:mode: {}
          f:region: {}
      manager: ci
      operation: Apply
    - apiVersion: v1
      fieldsType: FieldsV1
      fieldsV1:
        f:data:
          f:mode: {}
          f:region: {}
          f:skipLogin: {}
      manager: jenkins
      operation: Apply
      time: "2026-12-29T04:58:40Z"
    name: flags
    namespace: shop
    resourceVersion: "241"
    uid: 3ebbdc00-8232-43bd-bd4b-45163b270aa9
kind: List
metadata:
  resourceVersion: ""
