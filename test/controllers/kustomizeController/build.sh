#!/bin/sh
# Builds Flux's kustomize-controller, once per state of go.mod, and prints the folder that holds it and its CRD.
set -eu
cd "$(dirname "$0")"
hash=$(cat go.mod go.sum | sha256sum | cut -c1-16)
bin="${KUBE_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/kubernetes-field-ownership}/kustomizeController-$hash"
if [ ! -x "$bin/kustomize-controller" ]; then
  command -v go >/dev/null || PATH=$PATH:/usr/local/go/bin # where Go's own installer puts it
  command -v go >/dev/null || { echo "build.sh: install Go 1.26 or newer and put 'go' on PATH" >&2; exit 1; }
  echo "build.sh: building kustomize-controller into $bin (about five minutes the first time)" >&2
  mkdir -p "$bin"
  module=github.com/fluxcd/kustomize-controller
  # Without optimization and debug information the build is much shorter.
  CGO_ENABLED=0 go build -gcflags=all='-N -l -dwarf=false' -ldflags='-s -w' -o "$bin/new.$$" "$module" >&2
  cat "$(go list -m -f '{{.Dir}}' "$module")"/config/crd/bases/*.yaml >"$bin/kustomize-controller.crds.yaml"
  mv "$bin/new.$$" "$bin/kustomize-controller"
fi
echo "$bin"
