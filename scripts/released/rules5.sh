#!/usr/bin/env bash
# Like latenews.sh, for a release that has rules version 5, proposals, column mappings, a record of reads and
# replaceable recovery sheets:
#
#	scripts/released/rules5.sh PROGRAMS COMMIT FOLDER
#
# Everybody in the ledgers is made up. Ports 17401 to 17403 of 127.0.0.1 must be free.
# Needs curl, flock, jq and GNU tar.
set -euo pipefail

. "$(dirname "$0")/common.sh"
guild() { custody "$@" --key guild-a/office/governance.key; }
alone() { env -u CUSTODY_GENESIS -u CUSTODY_NODE CUSTODY_HOME=alone custody "$@"; }
# keep NAME VALUE adds a value to the names in results.json.
keep() { jq -n --arg name "$1" --arg value "$2" '{($name): $value}' >>names.log; }
# Only codes and values are recorded. A text with a space in it may be reworded.
values="$facts"' | def prose: [., arrays[]] | any(type == "string" and contains(" "));
	walk(if type == "object" then with_entries(select(.value | prose | not)) else . end)'

# A confidential pilot with two members. It begins on rules version 5.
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

# North Gems restates the karat of two rings after bench work, and undoes the second restatement.
for stock in R-1 R-2 R-3; do
	north register --stock $stock --is form=piece --bill 'gold 18k 4g' --acquired bought-from-non-member
	north transform rework $stock --add 'gold 18k 0.2g' --yes
done
for stock in R-1 R-2; do north correct $stock --set '1.material=gold 14k' --yes; done
north undo --fix R-2 --yes
north bundle R-1 --summary -o restated.summary

# It fixes a third ring that it has sold. The shop has the proposal, and has not decided yet.
north shipment send R-3=900USD --to Corner
shop shipment accept INV-0001
north correct R-3 --set '1.material=gold 10k' --yes
shop inbox
keep proposal "$(shop proposals -o json | jq -er '.proposals[0].id')"

# The shop confirms the meaning of two columns that no program could guess. The next list has the same headers.
printf '%s\n' 'Tag,Ct,Alpha,Beta' 'M-1,1.01,Canada,900' >list.csv
printf '%s\n' 'Tag,Ct,Alpha,Beta' 'M-2,0.52,Botswana,400' >next-list.csv
shop import list.csv --nature natural --currency USD --yes --save-mapping mapping.json \
	--answer rows=stones --answer column.1=stock --answer column.2=carat --answer column.3=origin --answer column.4=total-price

# An association that lists its members is in the node's record of reads.
guild party list
keep day_of_reads "$(guild reads -o json | jq -er '.days[0].day')"

# A shop on its own replaces its recovery sheet. Its drive has backups for both sheets.
alone start --name 'Lone Shop' --country US --sheet first-sheet.txt --work-factor 4
mkdir alone-backup
alone book backup alone-backup
for stock in D-1 D-2; do alone register --stock $stock --carat 0.5 --origin CA --nature natural --acquired bought-from-non-member; done
keep backup_for_first_sheet "$(cd alone-backup && printf '%s\n' *Z.custody-backup | tail -1)"
alone recover --new-sheet second-sheet.txt
alone sell D-1 --to 'Customer C' --price 1400USD --yes
keep alone_sales "$(alone sales -o json | jq -c "$facts")"
own=alone/profiles/lone-shop/node
rm $own/contact.json # stops its node
flock $own/node.lock rm $own/node.log

for stock in R-1 R-2; do record read "$values" show $stock --profile north-gems; done
record read "$values" show S-0001 --profile corner-shop
custodyd backup --config guild-a/custodyd.yaml --to backup
audited=$(custody audit --node unix:guild-a/data/client.sock --state verified.state -o json | jq -er .size)
keep reads "$(guild reads -o json | jq -c '{days: [.days[] | {day, damaged, reads: [.reads[] | {reader_kind, what, first_ms}]}]}')"
kill $(jobs -p)
wait
unset CUSTODY_NODE
for folder in guild-a/data backup; do record file '{ok, size, root}' audit --data "$folder"; done
record file "$values" verify restated.summary

jq -s --arg commit "$commit" --argjson audited "$audited" --argjson names "$(jq -s add names.log)" \
	'(map(select(.kind == "file"))[0].output | {size, root}) + {$commit, $audited, $names, results: .}' results >results.json
pack
