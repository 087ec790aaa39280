# The old pipeline deployed the file while it had one more key.
{ cat flags.yaml; echo '  skipLogin: "yes"'; } | kubectl apply --server-side --field-manager jenkins -f -
# The new pipeline has another name, and its file no longer has that key.
kubectl apply --server-side --field-manager ci -f flags.yaml
