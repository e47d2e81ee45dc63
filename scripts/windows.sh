#!/usr/bin/env bash
# Runs a dealer's day with custody.exe, by commands and through its page, and the tests of file handling, under Wine.
# Wine 8 has no AF_UNIX, so no key agent runs here, and of nodes only that of a shop on its own.
set -euo pipefail
cd "$(dirname "$0")/.."

go=${GO:-go}
for program in wine x86_64-w64-mingw32-ld; do
	command -v $program >/dev/null && continue
	echo "windows-test: not run: $program is missing (Debian: wine wine64 binutils-mingw-w64-x86-64)"
	[ -z "${CI:-}" ]
	exit
done

work=$(mktemp -d)
export WINEPREFIX=$work/wine WINEDEBUG=-all LC_ALL=C.UTF-8 WINEDLLOVERRIDES='mscoree,mshtml,winemenubuilder.exe,winebrowser.exe='
trap 'wineserver -k || true; wineserver -w; rm -rf "$work"' EXIT # the server of this prefix only
mkdir "$WINEPREFIX"
wineserver -p
wine winecfg -v win10 >"$work/log" 2>&1 || { cat "$work/log"; exit 1; }

# Go's runtime needs ProcessPrng, which Wine 8 lacks.
dll=$WINEPREFIX/drive_c/windows/system32/bcryptprimitives.dll
if [ ! -e "$dll" ]; then
	printf 'EXPORTS\nProcessPrng=advapi32.SystemFunction036\n' >"$work/prng.def"
	x86_64-w64-mingw32-ld --shared -e 0 -o "$dll" "$work/prng.def"
fi

# Without inlining and debug data the build takes half the time.
windows() { GOGC=600 GOOS=windows GOARCH=amd64 "$go" "$1" -gcflags='all=-l -dwarf=false' -ldflags='-s -w' "${@:2}"; }
windows build -o "$work/" ./cmd/custody ./cmd/custodyd ./cmd/custody/testdata/explorer
windows test -count 1 -vet off -exec wine -run '^Test(Rename|Portable|Pinned)' ./ledger/durable ./ledger/durable/filepin ./node/keyfile ./consensus/raftlog
"$go" test -count 1 -v -run '^TestWindows(Day|Page|Alone)$' ./cmd/custody -windows "$work/custody.exe"
