#!/usr/bin/env bash
# Everything about the source that can be checked without running the ledger.
# All steps run; the exit status is 1 if one of them failed. The tools are
# expected in $TOOLS, as 'make check' builds them. Arguments name the only steps to run.
set -uo pipefail
cd "$(dirname "$0")/.."

go=${GO:-go}
tools=$PWD/${TOOLS:-bin/tools}
only=" $* "
failed=()

step() {
	local name=$1
	shift
	[[ $only == '  ' || $only == *" $name "* ]] || return 0
	echo "check: $name"
	"$@" || failed+=("$name")
}

formatted() {
	local wrong
	wrong=$("$("$go" env GOROOT)/bin/gofmt" -l .) || return 1
	[ -z "$wrong" ] || {
		printf 'not formatted with gofmt:\n%s\n' "$wrong"
		return 1
	}
}

merged() {
	! git grep -nE '^(<{7}|>{7}) '
}

tidy() {
	"$go" mod tidy -diff | sed -n '1,40p;41s/.*/.../p'
}

module() {
	(cd "$1" && "$go" vet ./... && "$tools/staticcheck" ./... && "$go" test ./... &&
		"$go" mod verify && tidy)
}

# pins checks a module that has no code of its own.
pins() {
	(cd "$1" && "$go" mod verify && tidy)
}

step 'gofmt' formatted
step 'no conflict markers' merged
step 'vet' "$go" vet ./...
step 'staticcheck' "$tools/staticcheck" ./...
step 'generated code and reference are current' "$tools/protogen" -root proto -plugins "$tools" -reference docs/reference/grpc.md -check
step 'protos and web API match the previous release' scripts/compatible.sh
step 'go mod verify' "$go" mod verify
step 'go mod tidy' tidy
step 'the module of the tools' module scripts/tools
step 'the module that runs etcd' module scripts/etcd
step 'the module that pins litewitness' pins scripts/litewitness

if [ ${#failed[@]} -gt 0 ]; then
	printf 'check: failed: %s\n' "${failed[@]}"
	exit 1
fi
echo 'check: ok'
