# The part of install-test.sh that runs inside the fresh Debian. All names are made up.
set -Eeuo pipefail
# It deletes a node's folders, which must never happen on a real machine.
[ $$ = 1 ] && [ -f /srv/custodyledger.deb ] || { echo 'run make install-test' >&2; exit 1; }
# The cause comes last, because a CI report may show only the end of the output.
trap 'cause="failed in line $LINENO: $BASH_COMMAND"; tail /srv/*.log >&2; echo "$cause" >&2' ERR
commit=$1
cd /srv
echo 'made up for this test' >passphrase
export CUSTODY_PASSPHRASE_FILE=/srv/passphrase
packaged=/usr/lib/systemd/system/custodyd.service
association=(--genesis /etc/custodyd/genesis.json --key /var/lib/custodyd/identity/governance.key)
identity=(--id node-a --association guild-a.example.org --country BE
	--peer-address 127.0.0.1:7401 --client-address 127.0.0.1:7402 --dir /var/lib/custodyd/identity)

await() {
	for _ in $(seq 600); do
		"$@" >/dev/null 2>&1 && return
		sleep 0.1
	done
	"$@"
}

found() {
	runuser -u custodyd -- custodyd init node "${identity[@]}"
	rm -f /var/lib/custodyd/identity/recovery-sheet.txt # printed
	custodyd init genesis --name ledger.example.org/trade --out /etc/custodyd/genesis.json /var/lib/custodyd/identity/part.json
	runuser -u custodyd -- custodyd init found --config /etc/custodyd/custodyd.yaml
} >>setup.log

serve() {
	"$@" >>node.log 2>&1 &
	node=$!
	await curl -fsS http://127.0.0.1:7403/readyz
}

# start UNIT runs a unit's command as its user, without privileges.
start() {
	local unit=$1
	value() { sed -n "s/^$1=//p" "$unit"; }
	serve env -C "$(value WorkingDirectory)" setpriv --reuid "$(value User)" --regid "$(value Group)" --init-groups \
		--no-new-privs --bounding-set -all $(value ExecStart)
	[ "$(stat -c %U /proc/$node)" = custodyd ]
}

stop() {
	kill $node
	wait $node
}

register() {
	custody register --carat 1.01 --nature natural --acquired stock-before-joining --wait final -o json "$@" |
		sed -n 's/^  "item": "\(.*\)".*/\1/p'
}

head_of_ledger() { custodyd status --genesis /etc/custodyd/genesis.json -o json | grep -E '"(size|root|server_id)"'; }
has_head() { diff <(echo "$1") <(head_of_ledger); }

echo '== the archive'
if command -v go; then exit 1; fi
archive/custody --version | grep "$commit"
archive/custodyd --version | grep "$commit"
archive/custody-audit --version | grep "$commit"
grep -q searcher archive/manual/index.html
test -s archive/manual/dealer/start.html

echo '== the package installs, and its node serves'
dpkg --install custodyledger.deb >>setup.log
[ -z "$(dpkg --verify custodyledger)" ]
complaints=$(systemd-analyze verify $packaged /usr/lib/systemd/system/custody-audit.service 2>&1)
[ -z "$complaints" ]
systemd-analyze security --offline=true --threshold=20 $packaged | tail -1
found
start $packaged
runuser -u custodyd -- custodyd doctor --config /etc/custodyd/custodyd.yaml

echo '== a dealer joins'
link=$(custody party invite "${association[@]}" | grep -oE "custody-join:[^ ']+" | sed -n 1p)
CUSTODY_HOME=/srv/anna custody join "$link" --name 'Anna Example BV' --country BE >join.log 2>&1 &
joining=$!
four_words='^ +[a-z]+( [a-z]+){3} *$'
await grep -E "$four_words" join.log
custody party admit 'Anna Example BV' --words "$(grep -m1 -E "$four_words" join.log | xargs)" "${association[@]}"
wait $joining
CUSTODY_HOME=/srv/anna register

echo '== an auditor verifies the ledger'
reader=$(custody-audit key auditor.key | sed -n 's/^public key: //p')
readers="readers: [{name: Example Audit, role: auditor, key: '$reader', expires: 2099-12-31}]"
echo "$readers" >/etc/custodyd/readers.yaml
await custody-audit audit --genesis /etc/custodyd/genesis.json --key auditor.key
stop

echo '== a purge keeps keys and ledger'
dpkg --purge custodyledger >>setup.log
test -f /var/lib/custodyd/identity/tls.key -a -f /var/lib/custodyd/data/server.json
rm -r /var/lib/custodyd/* /etc/custodyd/*

echo '== the previous release, installed by hand'
install previous/custody{,d} /usr/local/bin
cp previous/association.yaml /etc/custodyd/custodyd.yaml
echo "$readers" >/etc/custodyd/readers.yaml
hash -r
found
start previous/custodyd.service
export CUSTODY_GENESIS=/etc/custodyd/genesis.json
custody party request ravi.request --name 'Ravi Example Ltd' --country IN --association guild-a.example.org --key ravi.key >>setup.log 2>&1
custody party admit ravi.request --yes "${association[@]}" >>setup.log 2>&1
stone=$(register --key ravi.key)
custody bundle "$stone" -o before.custody --key ravi.key >>setup.log
before=$(head_of_ledger)
# A running node keeps rewriting the two files that say how far it has signed.
sha256sum /etc/custodyd/* /var/lib/custodyd/identity/* | grep -vE '/(final\.checkpoint|signed\.json)$' >kept.sha256
stop

echo '== the upgrade keeps everything'
rm /usr/local/bin/custody{,d}
dpkg --install custodyledger.deb >>setup.log
hash -r
start $packaged
sha256sum --check --quiet kept.sha256
await has_head "$before"
custody verify before.custody >>setup.log
custody show "$stone" --key ravi.key >>setup.log
stone=$(register --key ravi.key)
custody audit --key auditor.key
before=$(head_of_ledger)
stop

echo '== so does going back'
install previous/custody{,d} /usr/local/bin
hash -r
start previous/custodyd.service
await has_head "$before"
custody show "$stone" --key ravi.key >>setup.log
register --key ravi.key
custody audit --key auditor.key
stop

echo '== the image serves in a chroot'
in_image=(chroot --userspec 65532:65532 image/rootfs /usr/bin/custodyd)
chroot --userspec 65532:65532 image/rootfs /usr/bin/custody-audit --version | grep "$commit"
archive/custody key new governance.key >>setup.log
public=$(sed -n 's/.*"public_key": "\(.*\)".*/\1/p' governance.key)
"${in_image[@]}" init node "${identity[@]}" --governance-key "$public" >>setup.log
"${in_image[@]}" init part --dir /var/lib/custodyd/identity >part.json
archive/custodyd init genesis --name ledger.example.org/trade --out image/rootfs/etc/custodyd/genesis.json part.json >>setup.log
cp archive/deploy/association.yaml image/rootfs/etc/custodyd/custodyd.yaml
rm image/rootfs/var/lib/custodyd/identity/recovery-sheet.txt # printed
"${in_image[@]}" init found --config /etc/custodyd/custodyd.yaml >>setup.log
serve "${in_image[@]}" run --config /etc/custodyd/custodyd.yaml
"${in_image[@]}" status --config /etc/custodyd/custodyd.yaml
archive/custody party invite --genesis image/rootfs/etc/custodyd/genesis.json --key governance.key \
	--party "$(archive/custodyd init fingerprint image/rootfs/etc/custodyd/genesis.json | sed -n 's/.*, party //p')" >>setup.log
stop
