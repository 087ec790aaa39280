#!/bin/sh
# Installs packages from conda-forge into the cache, once, and prints the folder of their programs.
# Usage: condaPrograms.sh PACKAGE…
set -eu
key=$(echo "$*" | sha256sum | cut -c1-16)
prefix="${KUBE_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/kubernetes-field-ownership}/conda-$key"
if [ ! -e "$prefix/complete" ]; then
  command -v micromamba >/dev/null || { echo "condaPrograms.sh: install micromamba, which provides $*" >&2; exit 1; }
  rm -rf "$prefix"
  micromamba create --yes --quiet --prefix "$prefix" --channel conda-forge "$@" >&2
  touch "$prefix/complete"
fi
echo "$prefix/bin"
