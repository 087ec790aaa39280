#!/bin/sh
# Prints the folder of each of Kubernetes' own client packages that the tests' kubectl is built from.
set -eu
bin=$(bash "$(dirname "$0")/build.sh")
. "$(dirname "$0")/../support/useGo.sh"
cd "$bin/../src"
go list -deps -f '{{.Dir}}' k8s.io/kubernetes/cmd/kubectl | grep -E '/k8s\.io/(kubectl|cli-runtime|client-go|apimachinery)@'
