# The pipeline has deployed the file.
kubectl apply --server-side --field-manager ci -f web.yaml
# This is the write that a HorizontalPodAutoscaler makes.
kubectl patch deployment web -n shop --subresource scale --type merge -p '{"spec":{"replicas":5}}' --field-manager kube-controller-manager
# Somebody raises the memory limit during an incident.
kubectl set resources deployment web -n shop --limits memory=1Gi
