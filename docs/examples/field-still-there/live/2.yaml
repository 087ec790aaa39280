apiVersion: v1
kind: List
items:
  - apiVersion: v1
    kind: ConfigMap
    metadata:
      name: flags
      namespace: shop
      uid: 53b22966-4905-4bc8-831b-5f4ca2117c71
      resourceVersion: "244"
      creationTimestamp: "2026-12-29T05:04:18Z"
      managedFields:
        - manager: ci
          operation: Apply
          apiVersion: v1
          time: "2026-12-29T05:04:27Z"
          fieldsType: FieldsV1
          fieldsV1:
            f:data:
              f:mode: {}
              f:region: {}
    data:
      mode: fast
      region: eu
