#!/usr/bin/env bash
# Has Spin search every state of the models in this folder. Needs spin and a C compiler.
# A model must have no fork as it is, and must have one with each of its mistakes.
set -euo pipefail
models=$(cd "$(dirname "$0")" && pwd)
command -v spin >/dev/null || { echo 'model: spin is missing (Debian: spin)' >&2; exit 1; }
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

# check MODEL MISTAKE FORKS
check() {
	cp "$models/$1" .
	spin -DMISTAKE="$2" -a "$1"
	cc -O1 -w -DSAFETY -DBFS -DNOREDUCE -o pan pan.c
	./pan -w22 >report
	local is_complete=true
	! grep -q 'Search not completed\|out of memory' report || is_complete=false
	if grep -q "errors: $3" report && { [ "$3" = 0 ] && $is_complete || grep -q '^pan:1: assertion violated' report; }; then
		echo "model: $1, mistake $2: $3 forks in $(awk '/states, stored/ { print $1 }' report) states"
		return
	fi
	cat report
	[ "$3" = 1 ] || spin -DMISTAKE="$2" -t -p "$1" # the steps that lead to the fork
	echo "model: $1, mistake $2: expected $3 forks" >&2
	exit 1
}

for model in restore.pml liar.pml; do
	check $model 0 0
	for mistake in $(sed -n 's/^#if MISTAKE == \([0-9]*\).*/\1/p' "$models/$model"); do
		check $model "$mistake" 1
	done
done
