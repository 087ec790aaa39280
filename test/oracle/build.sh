#!/bin/sh
# Builds the oracle once per state of its sources and prints the program's path. Fails without Go: nothing is proven then.
set -eu
cd "$(dirname "$0")"
hash=$(cat go.mod go.sum ./*.go | sha256sum | cut -c1-16)
program="${XDG_CACHE_HOME:-$HOME/.cache}/kubernetes-field-ownership/oracle-$hash"
if [ ! -x "$program" ]; then
  . ../support/useGo.sh
  mkdir -p "$(dirname "$program")"
  go build -o "$program.new" . >&2
  mv "$program.new" "$program"
fi
echo "$program"
