apiVersion: v1
kind: Service
metadata:
  annotations:
    kubectl.kubernetes.io/last-applied-configuration: |
      {"apiVersion":"v1","kind":"Service","metadata":{"annotations":{},"name":"registry","namespace":"default"},"spec":{"clusterIP":"10.0.13.171","ports":[{"port":443}],"selector":{"app":"registry"}}}
  creationTimestamp: "2026-12-31T15:15:42Z"
  managedFields:
  - apiVersion: v1
    fieldsType: FieldsV1
    fieldsV1:
      f:metadata:
        f:annotations:
          .: {}
          f:kubectl.kubernetes.io/last-applied-configuration: {}
      f:spec:
        f:internalTrafficPolicy: {}
        f:ports:
          .: {}
          k:{"port":443,"protocol":"TCP"}:
            .: {}
            f:port: {}
            f:protocol: {}
            f:targetPort: {}
        f:selector: {}
        f:sessionAffinity: {}
        f:type: {}
    manager: kubectl-client-side-apply
    operation: Update
    time: "2026-12-31T15:15:43Z"
  name: registry
  namespace: default
  resourceVersion: "202"
  uid: c2bf25f2-2f1d-44c5-bf14-fd883fec887f
spec:
  clusterIP: 10.0.13.171
  clusterIPs:
  - 10.0.13.171
  internalTrafficPolicy: Cluster
  ipFamilies:
  - IPv4
  ipFamilyPolicy: SingleStack
  ports:
  - port: 443
    protocol: TCP
    targetPort: 443
  selector:
    app: registry
  sessionAffinity: None
  type: ClusterIP
status:
  loadBalancer: {}
