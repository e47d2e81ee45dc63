#!/usr/bin/env bash
# Tries a release as its users get it: the archive, the package in a fresh Debian without Go,
# and the image. Needs root, debootstrap, umoci, iproute2 and the git history.
set -euo pipefail
cd "$(dirname "$0")/../.."
go=${GO:-go}
previous=10cfb50d
released=${CUSTODY_RELEASED_PROGRAMS:?must name the programs of the previous release; run make install-test}

[ "$(id -u)" = 0 ] || { echo 'install-test: needs root, for chroot' >&2; exit 1; }
for tool in debootstrap umoci ip; do
	command -v $tool >/dev/null || { echo "install-test: $tool is missing; .ci/run lists the packages to install" >&2; exit 1; }
done
work=$(mktemp -d)
trap 'wait; rm -rf --one-file-system "$work"' EXIT
root=$work/root
target=linux/$("$go" env GOARCH)

# The download runs beside the builds.
unshare --mount debootstrap --variant=minbase --include=systemd,curl bookworm "$root" ${MIRROR:+"$MIRROR"} >"$work/log" 2>&1 &
bootstrap=$!

echo '== two builds give the same bytes'
"$go" run ./scripts/release -out "$work/release" "$target"
(umask 077 && TZ=Asia/Kolkata "$go" run ./scripts/release -out "$work/again" "$target" >/dev/null)
(cd "$work/again" && sha256sum --check --quiet ../release/SHA256SUMS)

echo '== the TypeScript package loads'
npm install --silent --prefix "$work/typescript" --prefer-offline --ignore-scripts --no-audit "$work"/release/*_typescript.tgz
(cd "$work/typescript" && node --input-type=module -e 'import { Dealer } from "custodyledger"')

echo '== a fresh Debian'
wait $bootstrap || { tail "$work/log"; exit 1; }
mkdir -p "$root"/srv/{archive,previous} "$work/layout"
cp "$work"/release/*.deb "$root/srv/custodyledger.deb"
cp scripts/release/installed.sh "$root/srv"
tar -xf "$work"/release/*.tar.gz --strip-components 1 -C "$root/srv/archive"
tar -xf "$work"/release/*.oci.tar -C "$work/layout"
umoci unpack --image "$work/layout:$(umoci list --layout "$work/layout")" "$root/srv/image"

echo "== the previous release, $previous"
cp "$released"/{custody,custodyd} "$root/srv/previous"
git archive $previous:deploy custodyd.service association.yaml | tar -x -C "$root/srv/previous"

# Namespaces of its own: the ports are free, and no process or mount outlives the test.
unshare --net --pid --mount --fork --kill-child sh -ec '
	ip link set lo up
	mount -t proc proc "$1/proc"
	exec chroot "$1" env -i HOME=/root PATH=/usr/local/bin:/usr/sbin:/usr/bin bash /srv/installed.sh "$2"' - "$root" "$(git rev-parse HEAD)"
echo 'install-test: ok'
