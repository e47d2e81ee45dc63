#!/usr/bin/env bash
# Like make.sh, for a release that has rules version 4, confidential trade and shops on their own:
#
#	scripts/released/rules4.sh PROGRAMS COMMIT FOLDER
#
# Everybody in the ledgers is made up. Ports 17401 to 17403 of 127.0.0.1 must be free.
# Needs curl, flock, jq and GNU tar.
set -euo pipefail

. "$(dirname "$0")/common.sh"
guild() { custody "$@" --key guild-a/office/governance.key; }
alone() { env -u CUSTODY_GENESIS CUSTODY_HOME=alone custody "$@"; }

# A shop on its own, in a settings folder of its own. The release reads "18 in" as mined in India.
cat >list.csv <<'LIST'
SKU,Description,Qty,Price,Supplier,Invoice
A-1,"14K gold diamond necklace, 18 in",1,900,Example Chains,12
A-2,"14K gold ring, ruby mined in Mozambique",1,700,Example Chains,12
A-3,Sterling silver bracelet,3,80,Example Chains,12
LIST
alone start --name 'Lone Shop' --country US --sheet recovery-lone-shop.txt --work-factor 4
alone import list.csv --nature natural --currency USD --review review.xlsx
alone import list.csv --nature natural --currency USD --edits review.xlsx --confirm-materials --yes
alone sell A-2 --to 'Customer C' --price 1400USD --paid 'cash 400USD' --yes
alone declare --all --for US --out alone-declaration
mkdir alone-backup
alone book backup alone-backup
alone_sales=$(alone sales -o json | jq -c "$facts")
day=$(date +%F)
own=alone/profiles/lone-shop/node
rm $own/contact.json # stops its node
flock $own/node.lock rm $own/node.log

export CUSTODY_NODE=guild-a=127.0.0.1:17402
custodyd init pilot --host guild-a.example.org --country US --dir guild-a --own-web-server --first-port 17401 --confidential
sed -i "s|$PWD/guild-a/||; s|\":1740|\"127.0.0.1:1740|" guild-a/custodyd.yaml
cp guild-a/genesis.json .
custodyd run --config guild-a/custodyd.yaml 2>node.log &
retry curl -fs 127.0.0.1:17403/readyz
guild gov move --yes --peer-address 127.0.0.1:17401 --client-address 127.0.0.1:17402

admit() { # NAME LETTER
	guild party invite --name "$1" --country US --address 127.0.0.1:17402 --out "$2"
	guild party admit "$1" --words "$(custody join "$2" --no-wait --work-factor 4 -o json | jq -er .words)"
	custody join "$2"
}
admit 'Corner Shop' letter-shop.txt
admit 'North Gems' letter-north.txt
shop card >shop.card
north contact add shop.card
shop business --address '1 Example Street'

stone=(--nature natural --acquired bought-from-non-member)
shop register --stock S-1 --carat 1.01 --origin BW "${stone[@]}"
shop register --stock S-2 --carat 0.4 "${stone[@]}"
shop register --stock S-3 --carat 0.6 "${stone[@]}"
shop correct S-3 --set origin=NA --yes
shop bought S-2 --supplier 'Example Stones' --invoice 78
shop ask 'Example Stones' --out requests

north register --stock MEL --carat 5 --pieces 250 --origin CA "${stone[@]}"
north shipment send MEL=2000USD --to Corner
shop shipment accept INV-0001
shop transform assemble S-1 --take S-4=12 --add 'gold 18k 4.2g' --stock R-1
shop sell S-3 --to 'Customer A' --price 900USD --paid 'cash 500USD' --yes
shop declare R-1 S-2 --for US --hs R-1=7113.19 --exported-from BE --out declaration
shop bundle R-1 --summary -o ring.summary
shop book sync
shop book backup shop.backup
custodyd backup --config guild-a/custodyd.yaml --to backup
audited=$(custody audit --node unix:guild-a/data/client.sock --state verified.state -o json | jq -er .size)

for command in 'show R-1' sales purchases; do record read "$facts" $command --profile corner-shop; done
kill $(jobs -p)
wait
unset CUSTODY_NODE
for folder in guild-a/data backup; do record file '{ok, size, root}' audit --data "$folder"; done
record file '{fingerprint, counts, signed}' verify declaration
record file "$facts" verify ring.summary

jq -s --arg commit "$commit" --argjson audited "$audited" --arg sales "$alone_sales" --arg day "$day" \
	'(map(select(.kind == "file"))[0].output | {size, root}) + {$commit, $audited, names: {alone_sales: $sales, $day}, results: .}' results >results.json
pack
