# Shared by the scripts for releases with profiles. It reads their arguments and enters a temporary folder.
[ $# = 3 ] || { sed -n '2,/^set/s/^# \{0,1\}//p' "$0" >&2; exit 1; }
PATH=$(cd "$1" && pwd):$PATH
commit=$2
mkdir "$3"
result=$(cd "$3" && pwd)
work=$(mktemp -d)
cd "$work"
trap 'kill $(jobs -p) 2>/dev/null || true; wait; rm -rf "$work"' EXIT

export CUSTODY_PASSPHRASE_FILE=passphrase CUSTODY_GENESIS=genesis.json CUSTODY_HOME=.
echo 'four stones in a row' >passphrase

shop() { custody "$@" --profile corner-shop; }
north() { custody "$@" --profile north-gems; }
retry() {
	for _ in $(seq 300); do "$@" && return; sleep 0.1; done
	return 1
}
# record KIND FILTER ARG... keeps the part of a command's JSON that the jq filter selects.
record() {
	custody "${@:3}" -o json | jq -ec --arg kind "$1" "{kind: \$kind, arguments: \$ARGS.positional, output: ($2)}" --args -- "${@:3}" >>results
}
# Sentences may be reworded, and the rest changes when nodes restart.
facts='walk(if type == "object" then del(.proves, .does_not_prove, .what, .cosigners, .ledger_time_ms, .status, .notes) else . end)'

pack() {
	rm results ./*.log
	tar --sort=name --owner=0 --group=0 --numeric-owner --exclude='*.sock' -cf - -- * | gzip -9n >"$result/ledger.tar.gz"
}
