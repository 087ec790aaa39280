apiVersion: v1
kind: List
items:
  - apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: web
      namespace: shop
      uid: 27dc8e5a-12ef-4c78-b413-ed4043366e7b
      resourceVersion: "270"
      generation: 2
      creationTimestamp: "2027-01-02T07:33:39Z"
      managedFields:
        - manager: ci
          operation: Apply
          apiVersion: apps/v1
          time: "2027-01-02T07:33:45Z"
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
                      f:env:
                        k:{"name":"REGION"}:
                          ".": {}
                          f:name: {}
                          f:value: {}
                      f:image: {}
                      f:name: {}
    spec:
      replicas: 1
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
              image: registry.example.com/web:1.5
              env:
                - name: REGION
                  value: eu
              resources: {}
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
