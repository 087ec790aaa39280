# The pipeline has deployed the file.
kubectl apply --server-side --field-manager ci -f web.yaml
# This is the write that a HorizontalPodAutoscaler makes.
kubectl patch deployment web -n shop --subresource scale --type merge -p '{"spec":{"replicas":5}}' --field-manager kube-controller-manager
# Somebody raises the memory limit during an incident.
kubectl set resources deployment web -n shop --limits memory=1Gi
# The ConfigMap was applied client-side at first, so kubectl keeps its last version in an annotation.
kubectl apply -f proxy.yaml
kubectl apply --server-side -f proxy.yaml
# Somebody raises a timeout during an incident.
sed s/30s/120s/ proxy.yaml | kubectl patch configmap proxy -n shop --patch-file /dev/stdin
