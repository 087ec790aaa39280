# The pipeline deploys the file with force.
kubectl apply --server-side --field-manager ci --force-conflicts -f web.yaml
# The worker is deployed client-side, and its HPA has raised the count.
kubectl apply -f worker.yaml
kubectl patch deployment worker -n shop --subresource scale --type merge -p '{"spec":{"replicas":5}}' --field-manager kube-controller-manager
# This is the write that a HorizontalPodAutoscaler makes.
kubectl patch deployment web -n shop --subresource scale --type merge -p '{"spec":{"replicas":5}}' --field-manager kube-controller-manager
