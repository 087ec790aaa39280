apiVersion: v1
kind: List
items:
  - apiVersion: v1
    kind: ConfigMap
    metadata:
      name: flags
      namespace: shop
      uid: 13b1635c-f6ef-4c41-a07c-7350b8fd4821
      resourceVersion: "248"
      creationTimestamp: "2027-01-02T07:33:16Z"
      managedFields:
        - manager: ci
          operation: Apply
          apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:data:
              f:mode: {}
              f:region: {}
        - manager: jenkins
          operation: Apply
          apiVersion: v1
          time: "2027-01-02T07:33:16Z"
          fieldsType: FieldsV1
          fieldsV1:
            f:data:
              f:mode: {}
              f:region: {}
              f:skipLogin: {}
    data:
      mode: fast
      region: eu
      skipLogin: "yes"
