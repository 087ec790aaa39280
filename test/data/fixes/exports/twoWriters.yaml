apiVersion: v1
data:
  Corefile: . { cache 60 }
  NodeHosts: 192.0.2.1 node-a
kind: ConfigMap
metadata:
  creationTimestamp: "2026-12-31T15:15:38Z"
  managedFields:
  - apiVersion: v1
    fieldsType: FieldsV1
    fieldsV1:
      f:data:
        .: {}
        f:Corefile: {}
    manager: installer
    operation: Update
    time: "2026-12-31T15:15:38Z"
  - apiVersion: v1
    fieldsType: FieldsV1
    fieldsV1:
      f:data:
        f:NodeHosts: {}
    manager: k3s-supervisor@node-a
    operation: Update
    time: "2026-12-31T15:15:40Z"
  name: dns
  namespace: default
  resourceVersion: "199"
  uid: 28c7f1ec-4a23-4b5d-b24f-1eb23e273a16
