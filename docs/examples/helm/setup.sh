# The archive stands for a vendor's chart, which Helm 4 has installed.
helm package vendor/queue
helm install queue queue-1.0.0.tgz -n shop -f prod.yaml
# Somebody rolls out a fixed image and raises the memory limit during an incident.
kubectl set image deployment/queue -n shop queue=registry.example.com/queue:2.1.1
kubectl set resources deployment queue -n shop --limits memory=1Gi
