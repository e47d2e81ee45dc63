#!/usr/bin/env bash
# Fails if the protos or the web API would break a user of the previous release.
set -euo pipefail
cd "$(dirname "$0")/.."

release=10cfb50d
go=${GO:-go}
buf=(buf)
command -v buf >/dev/null || buf=("$go" run github.com/bufbuild/buf/cmd/buf@v1.76.0)

"${buf[@]}" lint proto
if ! git cat-file -e $release 2>/dev/null; then
	echo "not compared: release $release is not in the history"
	[ -z "${CI:-}" ]
	exit
fi
# Only nodes use peer.proto, so it may lose a call that they no longer make. The tests of mixed builds check that.
# The release had no options for Java and C#. Drop "except" once the release that is named above has them.
rules='{"version": "v1", "breaking": {"use": ["FILE"], "ignore_only": {"RPC_NO_DELETE": ["custody/v1/peer.proto"]},
	"except": ["FILE_SAME_CSHARP_NAMESPACE", "FILE_SAME_JAVA_MULTIPLE_FILES", "FILE_SAME_JAVA_OUTER_CLASSNAME", "FILE_SAME_JAVA_PACKAGE"]}}'
git archive $release:proto | "${buf[@]}" breaking proto --config "$rules" --against '-#format=tar'

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# The web API is held against the release, and against its last two changes since.
openapi=cmd/custody/internal/web/api/openapi.json
for commit in $release $(git log -2 --format=%h $release..HEAD -- $openapi); do
	git show "$commit:$openapi" >"$work/openapi.json"
	"$go" run github.com/oasdiff/oasdiff@v1.46.0 breaking --fail-on WARN "$work/openapi.json" $openapi
done
