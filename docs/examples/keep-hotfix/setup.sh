# The pipeline has deployed the overlay.
kubectl apply -k overlays/prod
