#!/usr/bin/env bash
# Like rules4.sh, for a release that also has late news, corrections in the book, replies, the web API and generations
# of backups:
#
#	scripts/released/latenews.sh PROGRAMS COMMIT FOLDER
#
# Everybody in the ledgers is made up. Ports 17401 to 17404 of 127.0.0.1 must be free.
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

# A confidential pilot with two members.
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

# North Gems learns the origin of a parcel after it has sold a part of it.
stone=(--nature natural --acquired bought-from-non-member)
north register --stock MEL --carat 5 --pieces 250 "${stone[@]}"
north bought MEL --supplier 'Example Stones' --invoice 78
north shipment send MEL=2000USD --to Corner
shop shipment accept INV-0001
north answer 'Example Stones' --material diamond --countries Canada --by-phone --yes
shop bundle S-0001 --summary -o melee.summary

# North Gems lowers the karat of a ring that the shop has on memo. The shop gets the correction by mail, and then
# a second one waits for it in the mailbox.
for stock in R-1 R-2; do
	north register --stock $stock --is form=piece --bill 'gold 18k 4g' --acquired bought-from-non-member
	north transform rework $stock --add 'gold 18k 0.2g' --yes
done
north shipment send R-1=900USD R-2=900USD --to Corner --kind memo --until 300d
shop shipment accept MEMO-0001
north correct R-1 --set '1.material=gold 14k' --yes
shop inbox

# The web API: a token that writes, a revoked one, and a write whose key must never be used again.
keep token "$(shop serve token erp --scopes read,write,prices | tee token.log)"
keep revoked_token "$(shop serve token old)"
shop serve revoke old
custody serve --profile corner-shop --listen 127.0.0.1:17404 2>serve.log &
server=$!
api() { curl -fsS "127.0.0.1:17404/v1/$1" -H "Authorization: Bearer $(cat token.log)" "${@:2}"; }
retry api items
cursor=$(api 'events?cursor=latest' | jq -er .next_cursor)
body='{"stock": "B-1", "goods": {"form": "piece", "mass": "4.2g"}, "parts": [{"metal": "gold 18K", "mass": "4.2g"}], "acquired": "bought-from-non-member"}'
keep api_body "$body"
keep api_result "$(api items -H 'Idempotency-Key: order-1' --json "$body" | jq -c 'del(.text)')"
keep cursor "$cursor"
keep events "$(api "events?cursor=$cursor&wait=60")"
kill $server
wait $server || true

# A shop on its own buys from North Gems, and asks where the stone is from. Each change adds a backup.
north register --stock D-1 --carat 1.01 --origin BW "${stone[@]}"
north shipment send D-1=4000USD --to 'Lone Shop' --non-member --country US --yes
alone start --name 'Lone Shop' --country US --sheet recovery-lone-shop.txt --work-factor 4
mkdir alone-backup
alone book backup alone-backup
alone register --stock D-1 --carat 1.01 "${stone[@]}"
alone bought D-1 --supplier 'North Gems' --invoice INV-0002
alone ask 'North Gems' --out requests
alone register --stock D-2 --carat 0.5 --origin CA "${stone[@]}"
alone sell D-2 --to 'Customer C' --price 1400USD --yes
keep backup_before_sale "$(cd alone-backup && printf '%s\n' *Z.custody-backup | tail -1)"
# The release logs this fix as a second answer, because the fix files the first one again.
alone register --stock R-9 --is form=piece --bill 'gold 14k 4g' --acquired bought-from-non-member
alone bought R-9 --supplier 'Example Castings'
alone answer 'Example Castings' --material gold --source recycled --by-phone --yes
keep alone_answer "$(alone undo -o json | jq -er '.actions[0].id')"
alone correct R-9 --set '1.material=gold 10k' --yes
keep alone_sales "$(alone sales -o json | jq -c "$facts")"
own=alone/profiles/lone-shop/node
rm $own/contact.json # stops its node
flock $own/node.lock rm $own/node.log
north import requests/*.xlsx --yes
north reply 'Lone Shop' --to shop@example.org --out replies

for command in 'show S-0001' 'show S-0002'; do record read "$values" $command --profile corner-shop; done
record read "$values" show R-1 --profile north-gems
north correct R-2 --set '1.material=gold 10k' --yes
custodyd backup --config guild-a/custodyd.yaml --to backup
audited=$(custody audit --node unix:guild-a/data/client.sock --state verified.state -o json | jq -er .size)
kill $(jobs -p)
wait
unset CUSTODY_NODE
for folder in guild-a/data backup; do record file '{ok, size, root}' audit --data "$folder"; done
record file "$values" verify melee.summary

jq -s --arg commit "$commit" --argjson audited "$audited" --argjson names "$(jq -s add names.log)" \
	'(map(select(.kind == "file"))[0].output | {size, root}) + {$commit, $audited, $names, results: .}' results >results.json
pack
