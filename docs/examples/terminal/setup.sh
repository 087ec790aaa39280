# The pipeline has deployed the file.
kubectl apply --server-side --field-manager ci -f web.yaml
# This is the write that a HorizontalPodAutoscaler makes.
kubectl patch deployment web -n shop --subresource scale --type merge -p '{"spec":{"replicas":5}}' --field-manager kube-controller-manager
# The next run of the pipeline fails.
kubectl apply --server-side --field-manager ci -f web.yaml 2> error.txt || true
