# The file was applied client-side while it still had five replicas.
{ cat web.yaml; echo '  replicas: 5'; } | kubectl apply -f -
