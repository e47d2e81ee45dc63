#!/usr/bin/env bash
# Like witness.sh, for a release that has summaries of version 3, declarations as shipped and markers with codes:
#
#	scripts/released/asshipped.sh PROGRAMS COMMIT FOLDER
#
# Everybody in the ledger is made up. Ports 17401 to 17423 of 127.0.0.1 must be free.
# Needs curl, jq and GNU tar.
set -euo pipefail

. "$(dirname "$0")/common.sh"
export CUSTODY_NODE=guild-a=127.0.0.1:17402
guild() { custody "$@" --key guild-a/office/governance.key; }
# start FOLDER PORT waits until a node is ready, and stop until all have ended.
start() {
	custodyd run --config "$1/custodyd.yaml" 2>>node.log &
	retry curl -fs "127.0.0.1:$2/readyz"
}
stop() { kill $(jobs -pr) && wait; }
# Only codes and values are recorded. A text with a space in it may be reworded.
values="$facts"' | def prose: [., arrays[]] | any(type == "string" and contains(" "));
	walk(if type == "object" then with_entries(select(.value | prose | not)) else . end)'

# A confidential pilot with two members.
custodyd init pilot --host guild-a.example.org --country US --dir guild-a --own-web-server --first-port 17401 --confidential
sed -i "s|$PWD/guild-a/||; s|\":1740|\"127.0.0.1:1740|" guild-a/custodyd.yaml
cp guild-a/genesis.json .
start guild-a 17403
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

# The follower's file gets the default of local_reads, as it does from a node whose file leaves that key out.
grep -v '^local_reads:' guild-a/custodyd.yaml >guild-a/without-key.yaml
custodyd follower add reads --config guild-a/without-key.yaml --dir follower --client-listen 127.0.0.1:17412 --http-listen 127.0.0.1:17413
rm guild-a/without-key.yaml

# The shop buys two stones, sets one of them, and then declares the invoice as it was shipped.
for n in 1 2; do north register --stock "N-$n" --carat "0.7$n" --origin CA --nature natural --acquired bought-from-non-member; done
north shipment send N-1=800USD N-2=850USD --to Corner
shop shipment accept INV-0001 --wait final
shop transform assemble S-0001 --add 'gold 18k 4.2g' --stock R-1 --yes --wait final
north declare --shipment INV-0001 --for US --exported-from US --out sold-declaration
shop declare --shipment INV-0001 --out bought-declaration
shop bundle R-1 --summary -o ring.summary
shop sell S-0002 --to 'Customer A' --price 1200USD --yes --wait final
for stock in R-1 S-0002; do record read "$values" show $stock --profile corner-shop; done
custodyd backup --config guild-a/custodyd.yaml --to backup
audited=$(custody audit --node unix:guild-a/data/client.sock --state verified.state -o json | jq -er .size)
stop
unset CUSTODY_NODE

# Only peers can show a node that it is an old copy, so the markers come from a ledger of three nodes.
mkdir three markers
cd three
cp ../passphrase .
for n in 0 1 2; do
	mkdir "n$n"
	custodyd init node --id "n$n" --association "guild-$n.example.org" --country US --rules 5 --dir "n$n/identity" \
		--peer-address "127.0.0.1:174${n}1" --client-address "127.0.0.1:174${n}2"
	printf '%s\n' 'data_dir: data' 'identity_dir: identity' 'genesis: ../genesis.json' "peer_listen: 127.0.0.1:174${n}1" \
		"client_listen: 127.0.0.1:174${n}2" "http_listen: 127.0.0.1:174${n}3" >"n$n/custodyd.yaml"
done
custodyd init genesis --name ledger.example.org/trade n?/identity/part.json
for n in 0 1 2; do custodyd init found --config "n$n/custodyd.yaml"; done
guild() { custody "$@" --key n0/identity/governance.key; }
trade() { # NAME FOLDER...
	for folder in "${@:2}"; do custodyd run --config "$folder/custodyd.yaml" 2>>node.log & done
	for folder in "${@:2}"; do retry curl -fs "127.0.0.1:174${folder: -1}3/readyz"; done
	admit "$1 shop" "letter-$1.txt"
	custody register --carat 1 --nature natural --acquired produced --wait final --profile "$1-shop"
}
trade first n?
stop
for n in 0 1 2; do cp -a "n$n" "image$n"; done
trade second n?
stop
trade third n0 n1
timeout 30 custodyd run --config image2/custodyd.yaml 2>>node.log || true
stop

# The other two images begin a second history, at which the true third node stops.
CUSTODY_HOME=other trade fourth image0 image1
timeout 30 custodyd run --config n2/custodyd.yaml 2>>node.log || true
stop
cd ..
mv three/image2/data/stopped.txt markers/old-copy.txt
mv three/n2/data/stopped.txt markers/fork.txt
rm -r three

for folder in guild-a/data backup; do record file '{ok, size, root}' audit --data "$folder"; done
record file "$values" verify ring.summary
for folder in sold-declaration bought-declaration; do record file '{fingerprint, counts, checked, signed}' verify $folder; done
jq -s --arg commit "$commit" --argjson audited "$audited" \
	'(map(select(.kind == "file"))[0].output | {size, root}) + {$commit, $audited, results: .}' results >results.json
pack
