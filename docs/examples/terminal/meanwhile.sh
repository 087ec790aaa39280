# Run this while you watch. The patch is the write that a HorizontalPodAutoscaler makes.
scale() {
  kubectl patch deployment web -n shop --subresource scale --type merge -p '{"spec":{"replicas":5}}' --field-manager kube-controller-manager
}
kubectl apply --server-side --field-manager ci --force-conflicts -f web.yaml
sleep 2
scale
