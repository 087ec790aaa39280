apiVersion: v1
kind: List
items:
  - apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: web
      namespace: shop
      uid: 8eb0682e-59ff-4b7c-8426-e8d073a6c7d7
      resourceVersion: "219"
      generation: 3
      creationTimestamp: "2027-01-02T08:05:37Z"
      managedFields:
        - manager: ci
          operation: Apply
          apiVersion: apps/v1
          time: "2027-01-02T08:05:37Z"
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:selector: {}
              f:template:
                f:metadata:
                  f:labels:
                    f:app: {}
                f:spec:
                  f:containers:
                    k:{"name":"web"}:
                      ".": {}
                      f:image: {}
                      f:name: {}
        - manager: kube-controller-manager
          operation: Update
          apiVersion: apps/v1
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:replicas: {}
          subresource: scale
        - manager: kubectl-set
          operation: Update
          apiVersion: apps/v1
          time: "2027-01-02T08:05:37Z"
          fieldsType: FieldsV1
          fieldsV1:
            f:spec:
              f:template:
                f:spec:
                  f:containers:
                    k:{"name":"web"}:
                      f:resources:
                        f:limits:
                          f:memory: {}
    spec:
      replicas: 5
      selector:
        matchLabels:
          app: web
      template:
        metadata:
          labels:
            app: web
        spec:
          containers:
            - name: web
              image: registry.example.com/web:1.4
              resources:
                limits:
                  memory: 1Gi
              terminationMessagePath: /dev/termination-log
              terminationMessagePolicy: File
              imagePullPolicy: IfNotPresent
          restartPolicy: Always
          terminationGracePeriodSeconds: 30
          dnsPolicy: ClusterFirst
          securityContext: {}
          schedulerName: default-scheduler
      strategy:
        type: RollingUpdate
        rollingUpdate:
          maxUnavailable: 25%
          maxSurge: 25%
      revisionHistoryLimit: 10
      progressDeadlineSeconds: 600
    status: {}
  - apiVersion: v1
    kind: ConfigMap
    metadata:
      name: proxy
      namespace: shop
      uid: cc81e862-695d-48d1-9b25-1aa849fb74ac
      resourceVersion: "225"
      creationTimestamp: "2027-01-02T08:05:38Z"
      annotations:
        kubectl.kubernetes.io/last-applied-configuration: |
          {"apiVersion":"v1","data":{"proxy.conf":"client_max_body_size 1m;\ngzip on;\nkeepalive_timeout 65s;\nproxy_read_timeout 30s;\n","upstream":"web"},"kind":"ConfigMap","metadata":{"name":"proxy","namespace":"shop"}}
      managedFields:
        - manager: kubectl
          operation: Apply
          apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:data:
              f:upstream: {}
        - manager: kubectl-last-applied
          operation: Apply
          apiVersion: v1
          fieldsType: FieldsV1
          fieldsV1:
            f:metadata:
              f:annotations:
                f:kubectl.kubernetes.io/last-applied-configuration: {}
        - manager: kubectl-patch
          operation: Update
          apiVersion: v1
          time: "2027-01-02T08:05:38Z"
          fieldsType: FieldsV1
          fieldsV1:
            f:data:
              f:proxy.conf: {}
    data:
      proxy.conf: |
        client_max_body_size 1m;
        gzip on;
        keepalive_timeout 65s;
        proxy_read_timeout 120s;
      upstream: web
