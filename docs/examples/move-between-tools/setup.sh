# Helm 4 has installed the application.
helm install web chart -n shop
