#!/bin/sh
# Builds the Go program in a folder beside this script, once per state of its sources, and prints its path.
# Usage: buildProgram.sh FOLDER NAME [FLAGS OF GO BUILD]
set -eu
cd "$(dirname "$0")/$1"
hash=$(cat go.mod go.sum main.go | sha256sum | cut -c1-16)
program="${KUBE_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/kubernetes-field-ownership}/$1-$hash/$2"
shift 2
if [ ! -x "$program" ]; then
  command -v go >/dev/null || PATH=$PATH:/usr/local/go/bin # where Go's own installer puts it
  command -v go >/dev/null || { echo "buildProgram.sh: install Go 1.26 or newer and put 'go' on PATH" >&2; exit 1; }
  echo "buildProgram.sh: building $program (a few minutes the first time)" >&2
  mkdir -p "$(dirname "$program")"
  go build -ldflags='-s -w' "$@" -o "$program.$$" . >&2
  mv "$program.$$" "$program"
fi
echo "$program"
