# Sourced by the scripts that build Go programs. It fails without Go.
command -v go >/dev/null || PATH=$PATH:/usr/local/go/bin # where Go's own installer puts it
command -v go >/dev/null || { echo "${0##*/}: install Go 1.27 or newer and put 'go' on PATH" >&2; exit 1; }
# No test needs debug information or C, and both make a build longer. With equal flags, the programs share their compiled packages.
export CGO_ENABLED=0 GOFLAGS="${GOFLAGS-} -gcflags=all=-dwarf=false -ldflags=-w"
