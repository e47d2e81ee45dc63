#!/usr/bin/env bash
# Like make.sh, for a release that has pilots on rules version 3, mail and declarations:
#
#	scripts/released/pilot.sh PROGRAMS COMMIT FOLDER
#
# Everybody in the ledger is made up. Ports 17401 to 17403 of 127.0.0.1 must be free.
# Needs curl, jq and GNU tar.
set -euo pipefail

. "$(dirname "$0")/common.sh"
export CUSTODY_NODE=guild-a=127.0.0.1:17402
guild() { custody "$@" --key guild-a/office/governance.key; }

custodyd init pilot --host guild-a.example.org --country US --dir guild-a --own-web-server --first-port 17401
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

# A supplier outside the ledger has answered, and another one has been asked.
stone=(--nature natural --acquired bought-from-non-member)
echo 'A made-up invoice' >invoice.txt
shop register --stock S-1 --carat 1.01 "${stone[@]}"
shop register --stock S-2 --carat 0.4 "${stone[@]}"
shop register --stock S-3 --carat 0.6 "${stone[@]}"
shop bought S-1 --supplier 'Example Cutters' --invoice 77 --file invoice.txt
shop bought S-2 --supplier 'Example Stones' --invoice 78
echo 'A made-up letter' >answer.txt
shop answer 'Example Cutters' --file answer.txt --countries BW --yes
shop ask 'Example Stones' --out requests

# An invoice, a ring, a sale and a declaration.
north register --stock MEL --carat 5 --pieces 250 --origin CA "${stone[@]}"
for n in 1 2; do north register --stock "N-$n" --carat "0.7$n" --origin CA "${stone[@]}"; done
north shipment send MEL=2000USD --to Corner
shop shipment accept INV-0001
shop transform assemble S-1 --take S-4=12 --add 'gold 18k 4.2g' --stock R-1
shop sell S-3 --to 'Customer A' --price 900USD --paid 'cash 500USD' --yes
shop declare --all --suppliers --out declaration
shop paper tags R-1 --html tags.html
link=$(shop share-link S-3 --until 3650d -o json | jq -er .link)

# A sale of memo goods waits in the book, and the letter about it in the owner's mailbox.
north shipment send N-1=800USD N-2=850USD --kind memo --until 1800d --to Corner
shop shipment accept MEMO-0001 --wait final
north inbox
shop sell S-5 --from-memo --to 'Customer B' --price 1900USD --paid 'cash 700USD'
shop book sync
shop book backup shop.backup
custodyd backup --config guild-a/custodyd.yaml --to backup
audited=$(custody audit --node unix:guild-a/data/client.sock --state verified.state -o json | jq -er .size)

for command in 'show R-1' sales purchases files; do record read "$facts" $command --profile corner-shop; done
kill $(jobs -p)
wait
unset CUSTODY_NODE
for folder in guild-a/data backup; do record file '{ok, size, root}' audit --data "$folder"; done
record file '{fingerprint, counts, checked}' verify declaration

jq -s --arg commit "$commit" --argjson audited "$audited" --arg link "$link" \
	'(map(select(.kind == "file"))[0].output | {size, root}) + {$commit, $audited, names: {$link}, results: .}' results >results.json
pack
