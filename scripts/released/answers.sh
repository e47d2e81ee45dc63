#!/usr/bin/env bash
# Like asshipped.sh, for a release that has summaries of version 4, late warnings, default backups, the audit's memory
# and the TypeScript outbox:
#
#	scripts/released/answers.sh PROGRAMS COMMIT FOLDER
#
# Everybody in the ledgers is made up. Ports 17401 to 17403 of 127.0.0.1 must be free.
# Needs curl, flock, git, jq, npm and GNU tar.
set -euo pipefail

repository=$(cd "$(dirname "$0")/../.." && pwd)
. "$(dirname "$0")/common.sh"
export CUSTODY_NODE=guild-a=127.0.0.1:17402
guild() { custody "$@" --key guild-a/identity/governance.key; }
alone() { env -u CUSTODY_GENESIS -u CUSTODY_NODE CUSTODY_HOME=alone custody "$@"; }
# keep NAME VALUE adds a value to the names in results.json.
keep() { jq -n --arg name "$1" --arg value "$2" '{($name): $value}' >>names.log; }
start() {
	custodyd run --config guild-a/custodyd.yaml 2>>node.log &
	retry curl -fs 127.0.0.1:17403/readyz
}
# stop ends the association's node, and that of the shop on its own.
stop() {
	kill $(jobs -pr) && wait
	local own=alone/profiles/lone-shop/node
	rm -f $own/contact.json
	flock $own/node.lock rm $own/node.log
}
# Only codes and values are recorded. A text with a space in it may be reworded.
values="$facts"' | def prose: [., arrays[]] | any(type == "string" and contains(" "));
	walk(if type == "object" then with_entries(select(.value | prose | not)) else . end)'
stone=(--nature natural --acquired bought-from-non-member)
ring=(--is 'form=piece mass=8g' --bill 'gold 18k 8g' --acquired bought-from-non-member)

# The first archive has corrections that only a book has. The release keeps a fineness or a country in the book only
# under rules version 4, on which it founds no ledger. It therefore continues the two ledgers of commit 350d5ede.
mkdir kept
cd kept
tar -xf "$repository/ledger/ledgertest/releasedtest/testdata/350d5ede/ledger.tar.gz" \
	guild-a genesis.json passphrase profiles logins nodes alone
start

# North Gems lowers the karat of K-1, and undoes the sizing of K-2. The shop buys both rings, and gets both corrections.
for stock in K-1 K-2; do
	north register --stock $stock "${ring[@]}"
	north transform size $stock --less 0.2g --yes
done
north correct K-1 --set '1.material=gold 14k' --yes
north undo --bench K-2 --yes
north shipment send K-1=900USD K-2=900USD --to Corner --number K-100 --yes
shop shipment accept K-100 --yes --wait final
north inbox

# The same corrections of rings that stay with North Gems.
for stock in K-3 K-4; do
	north register --stock $stock "${ring[@]}"
	north transform size $stock --less 0.2g --yes
done
north correct K-3 --set '1.material=gold 14k' --yes
north undo --bench K-4 --yes

# An earlier release read the "18 in" of the necklace A-1 as mined in India. After bench work, its record is frozen.
alone start --today "$(date +%F)"
alone transform rework A-1 --add 'gold 14k 0.2g' --yes
alone correct --misread --yes
stop
jq -n --arg commit "$commit" '{$commit}' >results.json
rm -rf ./*.log guild-a/backups alone/backups
tar --sort=name --owner=0 --group=0 --numeric-owner --exclude='*.sock' -cf - -- * | gzip -9n >"$result/kept.tar.gz"
cd ..
rm -r kept

# The second archive has a ledger of one node on the newest rules. Its genesis has addresses of this machine, because
# the TypeScript package dials those.
mkdir guild-a
custodyd init node --id guild-a --association guild-a.example.org --country US --dir guild-a/identity --sheet sheet.log \
	--peer-address 127.0.0.1:17401 --client-address 127.0.0.1:17402
printf '%s\n' 'data_dir: data' 'identity_dir: identity' 'genesis: ../genesis.json' 'readers: readers.yaml' \
	'peer_listen: 127.0.0.1:17401' 'client_listen: 127.0.0.1:17402' 'http_listen: 127.0.0.1:17403' >guild-a/custodyd.yaml
echo 'readers: []' >guild-a/readers.yaml
custodyd init genesis --name ledger.example.org/trade guild-a/identity/part.json
custodyd init found --config guild-a/custodyd.yaml
start
admit() { # NAME LETTER
	guild party invite --name "$1" --country US --address 127.0.0.1:17402 --out "$2"
	guild party admit "$1" --words "$(custody join "$2" --no-wait --work-factor 4 -o json | jq -er .words)"
	custody join "$2"
}
admit 'Corner Shop' letter-shop.txt
admit 'North Gems' letter-north.txt
shop card >shop.card
north contact add shop.card
custodyd backup --config guild-a/custodyd.yaml --to backup # early, while the mailbox is small

# North Gems buys four stones, and sells two of them to the shop before the supplier answers.
buy() { # STOCK INVOICE FLAG...
	north register --stock "$1" "${stone[@]}" "${@:3}"
	north bought "$1" --supplier 'Example Stones' --invoice "$2"
}
buy AGREES 71 --carat 0.71 --origin CA
buy CONTRARY 72 --carat 0.72 --origin BW
buy LATE 73 --carat 0.73
buy WARNED 74 --carat 0.74 --origin BW
north shipment send LATE=800USD WARNED=850USD --to Corner
shop shipment accept INV-0001 --wait final
answer() { north answer 'Example Stones' --material diamond --by-phone --yes --invoice "$1" --countries "$2"; }
answer 71 Canada
answer 72 Russia
answer 73 Namibia
answer 74 Russia
north inbox
shop inbox

# A standing answer, which a later purchase has not used yet. Both suppliers then get new names.
north register --stock G-1 "${ring[@]}"
north bought G-1 --supplier 'Example Castings'
echo 'A made-up letter: all our gold is recycled.' >supplier-letter.txt
north answer 'Example Castings' --material gold --source recycled --refiner 'Example Refinery' --file supplier-letter.txt --standing --yes
north register --stock G-2 "${ring[@]}"
north bought G-2 --supplier 'Example Castings'
north bought --of-supplier 'Example Castings' --supplier 'Example Foundry'
north bought --of-supplier 'Example Stones' --supplier 'Example Diamonds'

# Under the newest rules, a book keeps only a weight: that of a ring whose sizing is undone while the ring is on offer.
north register --stock W-1 "${ring[@]}"
north transform size W-1 --less 0.2g --yes
north shipment send W-1=900USD --to Corner --kind memo --until 300d
north undo --bench W-1 --yes
shop shipment accept MEMO-0001 --yes --wait final
north inbox
shop bundle S-0001 --summary -o late.summary

# The release's TypeScript package records a step and a group. The third step is left as a crash before its receipt
# leaves it, and that receipt is kept outside the outbox.
mkdir source
git -C "$repository" archive "$commit" LICENSE proto scripts/first node/client/typescript node/web/check/js | tar -x -C source
(cd source/node/client/typescript && npm ci --ignore-scripts && npm run build)
node --input-type=module - <<'PROGRAM'
import { Dealer, naturalDiamond, Outbox } from "./source/node/client/typescript/generated/js/src/index.js";

const dealer = await Dealer.open({ genesis: "genesis.json", key: "profiles/north-gems/key", passphraseFile: "passphrase" });
const outbox = await Outbox.open("outbox", dealer);
await outbox.record("register T/1", naturalDiamond("0.31"));
await outbox.recordGroup("invoice-75", [naturalDiamond("0.32"), naturalDiamond("0.33")]);
await outbox.record("unfinished", naturalDiamond("0.34"));
dealer.close();
PROGRAM
mv outbox/unfinished.receipt .
rm -r source

# A shop on its own that never chooses a folder for its backups.
alone start --name 'Lone Shop' --country US --sheet recovery-lone-shop.txt --work-factor 4
alone register --stock D-1 --carat 0.5 --origin CA "${stone[@]}"
alone sell D-1 --to 'Customer C' --price 1400USD --yes
keep alone_sales "$(alone sales -o json | jq -c "$facts")"

audit=(audit --node unix:guild-a/data/client.sock)
custody "${audit[@]}" # without a state file, so it remembers a checkpoint in audits/
audited=$(custody "${audit[@]}" --state verified.state -o json | jq -er .size)
stop
unset CUSTODY_NODE
for folder in guild-a/data backup; do record file '{ok, size, root}' audit --data "$folder"; done
record file "$values" verify late.summary
jq -s --arg commit "$commit" --argjson audited "$audited" --argjson names "$(jq -s add names.log)" \
	'(map(select(.kind == "file"))[0].output | {size, root}) + {$commit, $audited, $names, results: .}' results >results.json
pack
