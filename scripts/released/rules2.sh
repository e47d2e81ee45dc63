#!/usr/bin/env bash
# Like make.sh, for a release that has rules version 2, profiles and private books:
#
#	scripts/released/rules2.sh PROGRAMS COMMIT FOLDER
#
# Everybody in the ledger is made up. Ports 17401 to 17433 of 127.0.0.1 must be free.
# Needs curl, jq and GNU tar.
set -euo pipefail

. "$(dirname "$0")/common.sh"
declare -A port=([a]=1740 [b]=1741 [c]=1742)

guild() { custody "${@:2}" --key "node-$1/identity/governance.key"; }

# Three associations found a ledger and vote for rules version 2.
for x in a b c; do
	mkdir "node-$x"
	custodyd init node --id "node-$x" --association "guild-$x.example.org" --country US --dir "node-$x/identity" \
		--peer-address "127.0.0.1:${port[$x]}1" --client-address "127.0.0.1:${port[$x]}2"
done
custodyd init genesis --name ledger.example.org/trade node-?/identity/part.json
for x in a b c; do
	cat >"node-$x/custodyd.yaml" <<END
data_dir: data
identity_dir: identity
genesis: ../genesis.json
peer_listen: 127.0.0.1:${port[$x]}1
client_listen: 127.0.0.1:${port[$x]}2
http_listen: 127.0.0.1:${port[$x]}3
local_reads: false
END
	custodyd init found --config "node-$x/custodyd.yaml"
	custodyd run --config "node-$x/custodyd.yaml" 2>"$x.log" &
done
for x in a b c; do retry curl -fs "127.0.0.1:${port[$x]}3/readyz"; done
custody policy >policy.txt
guild a gov activate votes.txt --sheet sheet-a.txt --yes
guild b gov sign votes.txt --sheet sheet-b.txt --yes
retry custody gov activate votes.txt

# Two businesses and an auditor join, one waits for admission, and one letter stays unused.
apply() { # NAME LETTER FLAG...
	guild a party invite --name "$1" --country US --days 90 --out "$2"
	words=$(custody join "${@:2}" --no-wait --work-factor 4 -o json | jq -er .words)
}
admit() {
	apply "$@"
	guild a party admit "$1" --words "$words"
	custody join "$2"
}
admit 'Corner Shop' letter-shop.txt --role retailer
admit 'North Gems' letter-north.txt
admit 'Example Audit' letter-audit.txt --role auditor
apply 'Waiting Example' letter-waiting.txt
guild a party invite --name 'Invited Example' --country US --days 90 --out letter-unused.txt

# Trade that fills the private book.
north card >north.card
shop contact add north.card
shop business --address '1 Example Street' --telephone '+1 555 0100'
cat >stock.csv <<END
Stock,Shape,Carat,Color,Clarity,Lab,Report,Price,Origin,Drawer
S-1,round,1.01,G,VS1,GIA,2300000017,5000,Botswana,A
S-2,oval,0.72,F,VS2,GIA,2300000025,3000,Canada,A
S-3,pear,0.50,H,SI1,,,900,,B
S-4,round,0.30,E,VS1,,,400,,B
S-5,round,0.40,E,VS1,,,600,,B
END
shop import stock.csv --nature natural --currency USD --save-mapping mapping.json --yes
base64 -d >photo.png <<<iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==
shop transform assemble S-1 --add 'gold 18k 4.2g' --stock R-1
shop label R-1 --photo photo.png --note 'A made-up ring'
shop sell R-1 --to 'A Customer' --price 7000USD --invoice 14 --paid 'cash 500USD' --yes
shop pay R-1 card
sale=$(shop send S-2 --to 'North Gems' --mode sale --price 3100USD -o json | jq -er .event)
north receive 2300000025 --stock N-1
shop memo S-3 --to 'North Gems' --until 1800d --goods-left
shop register --discreet --carat 9.5 --nature natural --acquired produced --shape heart --stock D-1

# A counter computer sells, prints a link and is removed. Another one is invited.
counter() { CUSTODY_GENESIS='' CUSTODY_HOME=counter custody "$@"; }
code=$(shop computer invite Counter counter.invitation --may counter -o json | jq -er .code)
counter join counter.invitation --code "$code" --work-factor 4
shop computer admit counter.invitation.answer
counter sell S-4 --to 'Another Customer' --price 650USD --yes --wait final
counter_link=$(counter share-link S-4 --until 3650d -o json | jq -er .link)
counter book merge counter.book
shop computer remove Counter
code=$(shop computer invite Bench bench.invitation --may counter -o json | jq -er .code)
link=$(shop share-link R-1 --until 3650d -o json | jq -er .link)
shop book backup shop.backup

# What an auditor and an operator keep while the ledger goes on.
auditor=(--profile example-audit --node "127.0.0.1:${port[a]}2")
audited=$(custody audit "${auditor[@]}" --state verified.state -o json | jq -er .size)
custody export tiles "${auditor[@]}"
custodyd backup --config node-a/custodyd.yaml --to backup
custodyd follower add reads --config node-a/custodyd.yaml --dir follower
custody gov export ledger.members
shop register --carat 2 --nature natural --acquired produced --stock S-6 --wait final
shop bundle R-1 --upstream -o ring.custody

for item in R-1 S-3 S-5 D-1; do record read "$facts" show "$item" --profile corner-shop; done
record read "$facts" show N-1 --profile north-gems
record read "$facts" sales --profile corner-shop
record read . contact list --profile corner-shop
record read . business --profile corner-shop
record read . party requests --all --key node-a/identity/governance.key
kill $(jobs -p)
wait
for folder in node-?/data backup; do record file '{ok, size, root}' audit --data "$folder"; done
record file '{ok, size, root}' audit --dir tiles
record file "$facts" verify ring.custody --policy policy.txt

jq -s --arg commit "$commit" --argjson audited "$audited" \
	--arg sale "$sale" --arg link "$link" --arg counter_link "$counter_link" --arg bench_code "$code" \
	'(map(select(.kind == "file"))[0].output | {size, root}) +
	{$commit, $audited, names: {$sale, $link, $counter_link, $bench_code}, results: .}' results >results.json
pack
