#!/bin/sh
# Builds the Go program in a folder below test/, once per state of its sources, and prints its path.
# Usage: buildProgram.sh [-u] [-p PACKAGE] [-m MODULE -c FOLDER] FOLDER NAME
#   -u  Without optimization, which makes the build much shorter.
#   -p  The package to build, if the folder has no main.go.
#   -m, -c  A module, and its folder of CRDs. They are put beside the program, as NAME.crds.yaml.
set -eu
package=. module='' crds='' gcflags='all=-dwarf=false'
while getopts up:m:c: option; do
  case $option in
    u) gcflags='all=-N -l -dwarf=false' ;;
    p) package=$OPTARG ;;
    m) module=$OPTARG ;;
    c) crds=$OPTARG ;;
    *) exit 2 ;;
  esac
done
shift $((OPTIND - 1))
tests=$(cd "$(dirname "$0")/.." && pwd)
cd "$tests/$1"
hash=$({ cat go.mod go.sum; [ "$package" != . ] || cat main.go; } | sha256sum | cut -c1-16)
program="${KUBE_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/kubernetes-field-ownership}/${1##*/}-$hash/$2"
if [ ! -x "$program" ]; then
  . "$tests/support/useGo.sh"
  echo "buildProgram.sh: building $program (a few minutes the first time)" >&2
  mkdir -p "$(dirname "$program")"
  go build -gcflags="$gcflags" -ldflags='-s -w' -o "$program.$$" "$package" >&2
  if [ -n "$module" ]; then
    awk 'FNR == 1 { print "---" } !/^---$/' "$(go list -m -f '{{.Dir}}' "$module")/$crds"/*.yaml >"$program.crds.yaml"
  fi
  mv "$program.$$" "$program"
fi
echo "$program"
