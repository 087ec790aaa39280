apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ .Release.Name }}-spool
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 2Gi
