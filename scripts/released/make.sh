#!/usr/bin/env bash
# Makes a small ledger with the programs of a released version and packs every
# kind of file that they write, for ledger/ledgertest/releasedtest:
#
#	scripts/released/make.sh PROGRAMS COMMIT FOLDER
#
# PROGRAMS is the folder with custody and custodyd of that version, COMMIT what
# they were built from, FOLDER where the archives go; it must not exist yet.
# Everybody in the ledger is made up. The nodes listen on 127.0.0.1, ports 7401
# to 7423, which must be free. Needs curl, git, go, jq and GNU tar.
set -euo pipefail

[ $# = 3 ] || { sed -n '2,/^set/s/^# \{0,1\}//p' "$0" >&2; exit 1; }
programs=$(cd "$1" && pwd)
commit=$(git -C "$(dirname "$0")" rev-parse --short=7 "$2^{commit}")
repository=$(git -C "$(dirname "$0")" rev-parse --show-toplevel)
mkdir "$3"
result=$(cd "$3" && pwd)
work=$(mktemp -d)
cd "$work"

nodes=(node-a node-b node-c)
declare -A port=([node-a]=740 [node-b]=741 [node-c]=742) pid=()

end() {
	for p in "${pid[@]}"; do kill -KILL "$p" 2>/dev/null || true; done
	rm -rf "$work"
}
trap end EXIT

export CUSTODY_PASSPHRASE_FILE=passphrase CUSTODY_GENESIS=genesis.json
echo 'four stones in a row' >passphrase
custodyd() { "$programs/custodyd" "$@"; }
say() { "$programs/custody" "$@" >/dev/null; }
# ask PATH ARG... gives one value of what custody says in JSON.
ask() {
	local path=$1
	shift
	"$programs/custody" "$@" -o json | jq -er "$path"
}

start() {
	for n in "$@"; do
		"$programs/custodyd" run --config "$n/custodyd.yaml" 2>>"$n.log" &
		pid[$n]=$!
	done
	for n in "$@"; do
		until curl -fs -o /dev/null "127.0.0.1:${port[$n]}3/readyz"; do
			kill -0 "${pid[$n]}" || { tail -5 "$n.log" >&2; exit 1; }
			sleep 0.05
		done
	done
}
finish() { # SIGNAL NODE...
	local signal=$1
	shift
	for n in "$@"; do kill "-$signal" "${pid[$n]}"; done
	for n in "$@"; do
		wait "${pid[$n]}" || [ "$signal" = KILL ]
		unset "pid[$n]"
	done
}
# size FOLDER says how many entries the store of a node at rest has.
size() { ask .size audit --data "$1"; }

# record KIND ARG... keeps what custody says in JSON. Left out are sentences for
# people, which may be put better some day, and what changes when nodes start anew.
record() {
	local kind=$1
	shift
	"$programs/custody" "$@" -o json | jq -c --arg kind "$kind" '
		def kept: walk(if type == "object" then del(.proves, .does_not_prove, .what, .cosigners, .ledger_time_ms) else . end);
		{kind: $kind, arguments: $ARGS.positional, output: kept}' --args -- "$@" >>results
}

# --- three associations found the ledger

for n in "${nodes[@]}"; do
	mkdir "$n"
done
for n in a:BE b:IN c:US; do
	x=${n%:*}
	custodyd init node --id "node-$x" --association "guild-$x.example.org" --country "${n#*:}" --dir "node-$x/identity" \
		--peer-address "127.0.0.1:${port[node-$x]}1" --client-address "127.0.0.1:${port[node-$x]}2" >/dev/null
done
custodyd init genesis --name ledger.example.org/trade node-?/identity/part.json >/dev/null
for n in "${nodes[@]}"; do
	cat >"$n/custodyd.yaml" <<END
# A made-up association's node.
data_dir: data
identity_dir: identity
genesis: ../genesis.json
peer_listen: 127.0.0.1:${port[$n]}1
client_listen: 127.0.0.1:${port[$n]}2
http_listen: 127.0.0.1:${port[$n]}3
log:
  level: info
  format: json
END
	custodyd init found --config "$n/custodyd.yaml" >/dev/null
done
# Every key that a configuration of this version may have.
cat >node-a/every-key.yaml <<'END'
data_dir: data
identity_dir: identity
genesis: ../genesis.json
peer_listen: 127.0.0.1:7401
client_listen: 127.0.0.1:7402
http_listen: 127.0.0.1:7403
peer_addresses:
  node-b: 127.0.0.1:7411
witnesses:
  - name: w1
    vkey: witness.example.org/w1+00a3b999+BMVt9UU2pqZ+Sl/3LdKwM1MOeNOHFP/kn04L+8vVJWXP
    url: https://witness.example.org/
open_reads: true
reflection: true
log:
  level: debug
  format: json
raft:
  heartbeat_timeout: 750ms
  write_timeout: 6s
  apply_timeout: 30s
limits:
  streams_per_connection: 100
  client_connections: 10
  submissions_in_flight: 64
  connection_age: 30m
  cache_bytes: 1048576
END
start "${nodes[@]}"

# member NAME LEGAL_NAME COUNTRY ROLE GUILD sets a variable to the party's id.
member() {
	local name=$1
	"$programs/custody" party request "$name.request" --name "$2" --country "$3" --role "$4" --association "guild-$5.example.org" \
		--key "$name.key" --work-factor 4 >"$name.recovery.txt"
	say party admit "$name.request" --key "node-$5/identity/governance.key" --yes
	printf -v "$name" %s "$(ask .party key show "$name.key")"
}
member anna 'Anna Example BV' BE dealer a

# --- an import, ended in its middle together with all nodes

{
	echo 'stock,carat,color,clarity,origin,price'
	for i in $(seq 1 24); do echo "S-$i,$((1 + i % 3)).$((10 + i)),E,VS1,BW/ZA,$((900 + i))"; done
} >stock.csv
import=(import stock.csv --key anna.key --nature natural --currency USD)
cp stock.csv whole.csv
head -13 whole.csv >stock.csv
say "${import[@]}"
mv whole.csv stock.csv
finish TERM "${nodes[@]}"
mkdir before
cp -a "${nodes[@]}" stock.csv.* before
# Again until raft holds entries that no store has yet.
while :; do
	start "${nodes[@]}"
	lines=$(wc -l <stock.csv.journal)
	"$programs/custody" "${import[@]}" >/dev/null 2>&1 &
	importer=$!
	until [ "$(wc -l <stock.csv.journal)" -gt "$lines" ]; do :; done
	kill -KILL "$importer" "${pid[@]}"
	wait "$importer" "${pid[@]}" 2>/dev/null || true
	pid=()
	rm -rf killed
	mkdir killed
	for n in "${nodes[@]}"; do
		mkdir "killed/$n"
		cp -a "$n/data" "killed/$n"
	done
	cp -a stock.csv.* killed
	stored=()
	for n in "${nodes[@]}"; do cp -a "$n/data" look; stored+=("$(size look)"); rm -rf look; done
	start "${nodes[@]}"
	killed=$("$programs/custody" audit -o json | jq -c '{stored: $ARGS.positional, size, root}' --jsonargs "${stored[@]}")
	echo "killed: $killed" >&2
	finish TERM "${nodes[@]}"
	jq -e '(.stored | max) < .size' <<<"$killed" >/dev/null && break
	rm -rf "${nodes[@]}" stock.csv.*
	cp -a before/. .
done

# --- trade

start "${nodes[@]}"
say "${import[@]}" --items items.csv
member ravi 'Ravi Example Ltd' IN dealer b
member maker 'Maker Example SpA' IT manufacturer a
member shop 'Shop Example Inc' US retailer c
member lab 'Lab Example AG' CH laboratory b
"$programs/custody" party request nina.request --name 'Nina Example Oy' --country FI --association guild-a.example.org \
	--key nina.key --work-factor 4 >nina.recovery.txt
for k in clerk lost; do
	say key new "$k.key" --work-factor 4
	say key add "$k.key" --scopes register,receive --key anna.key --work-factor 4
done
say key revoke "$(ask .key_id key show lost.key)" --reason lost --key anna.key

echo 'A made-up report.' >report.txt
stone=$(ask .item item register --key clerk.key --carat 1.01 --nature natural --acquired stock-before-joining --colour E --clarity VS1)
sale=$(ask .event send "$stone" --key anna.key --to "$ravi" --mode sale --price '4500 USD')
say receive "$stone" --key ravi.key
say attest "$stone" --key lab.key --kind grading-report --file report.txt --own --number 2141438167 --claims identity,mass,nature
say send "$stone" --key ravi.key --to "$shop" --mode memo --until 30d
say receive "$stone" --key shop.key

register() { ask .item item register --key "$1.key" --acquired trade-in --is "$2"; }
declined=$(register anna 'mass=0.5ct material=diamond nature=lab-grown stage=polished')
say send "$declined" --key anna.key --to "$ravi" --mode sale
say decline "$declined" --key ravi.key --reason not-wanted
offered=$(register anna 'mass=0.6ct material=diamond nature=natural stage=polished origin=BW')
offer=$(ask .event send "$offered" --key anna.key --to "$ravi" --mode sale)
void=$(register ravi 'mass=0.7ct material=diamond nature=natural stage=polished')
say item void "$void" --key ravi.key

melee=$(register maker 'mass=1.5ct count=100 equal=yes material=diamond nature=natural stage=polished origin=BW')
more=$(register maker 'mass=0.5ct count=50 material=diamond nature=natural stage=polished origin=ZA')
gold=$(register maker 'mass=4g alloy=gold750/silver125/copper125 form=bulk origin=recycled')
merged=$(ask '.outputs[0]' transform merge "$melee" "$more" --key maker.key --out 'mass=2ct count=150')
halo=$(ask '.outputs[0]' transform split "$merged" --key maker.key --out 'mass=0.6ct count=45' --out 'mass=1.4ct count=105')
ring=$(ask '.outputs[0]' transform assemble "$halo" "$gold" --key maker.key --country IT --out 'hs=711319')
disputed=$(register maker 'mass=2ct material=gem species=beryl colour=green nature=natural stage=polished treatments=O@2020')
say dispute "$disputed" --ground title --key maker.key --evidence report.txt
held=$(register shop 'mass=1ct material=diamond nature=natural stage=polished')
say hold "$held" --authority court --order report.txt --key node-b/identity/governance.key --second guild-c.example.org --draft hold.json
say countersign hold.json --key node-c/identity/governance.key --yes
say party suspend "$lab" --reason under-review --key node-b/identity/governance.key

# What an auditor and an operator keep while the ledger goes on.
audited=$(ask .size audit --state verified.state)
custodyd backup --config node-b/custodyd.yaml --to backup >/dev/null
say export tiles
"$programs/custody" policy >policy.txt

# --- a node comes back without its disk, and changes its keys

finish TERM node-c
rm -r node-c/data
custodyd rejoin --config node-c/custodyd.yaml >/dev/null
start node-c
custodyd init keys --dir node-c/identity >/dev/null
proposal=$(ask .event gov propose --key node-c/identity/governance.key --identity node-c/identity --yes)
say gov approve "$proposal" --key node-b/identity/governance.key --yes --wait final
say item register --key ravi.key --carat 1.5 --nature natural --acquired produced --wait final
finish TERM node-c
start node-c

# --- files for those who have no node

shares=$(register maker 'mass=3ct material=diamond nature=natural stage=polished')
say share "$shares" "$maker=2" "$shop=1" "$ravi=1" --key maker.key --draft share.json
say item register --key anna.key --carat 2 --nature natural --acquired produced --wait final
say receipt "$sale" --wait final --proof sale.tlog-proof --save sale
# Once raft has 1,024 entries, nodes remember a pointer in their stores. An event that
# is recorded already costs raft an entry, and the ledger none.
mkdir -p source/cmd/resend
git -C "$repository" archive "$commit" | tar -x -C source
cat >source/cmd/resend/main.go <<'END'
package main

import (
	"context"
	"log"
	"os"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func must[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return v
}

func main() {
	c := must(client.New(client.Config{Genesis: must(os.ReadFile(os.Args[1])), ToLeader: true}))
	var event custodyv1.SignedEvent
	if err := proto.Unmarshal(must(os.ReadFile(os.Args[2])), &event); err != nil {
		log.Fatal(err)
	}
	ctx := context.Background()
	for must(c.Status(ctx)).RaftCommitIndex < 1_100 {
		for range 50 {
			must(c.Append(ctx, ledger.SignedEvent{Event: event.Event, Signatures: event.Signatures}))
		}
	}
}
END
(cd source && go build -o "$work/resend" ./cmd/resend)
timeout 60 ./resend genesis.json sale/event.pb
say disclose "$sale" price.json --field price --key anna.key
"$programs/custody" history "$stone" -o json | jq -r '.entries[1].entry' >sale.entry
say bundle "$stone" -o stone.custody
say bundle "$ring" --upstream -o ring.custody
say bundle --offer "$offer" -o offer.custody
say bundle --governance -o governance.custody
"$programs/custody" policy --bundle governance.custody >policy-new.txt
say epcis "$ring" --out ring.jsonld
for i in "$stone" "$declined" "$offered" "$void" "$ring" "$halo" "$disputed" "$held"; do record read show "$i"; done
for p in "$anna" "$lab"; do record read party show "$p"; done
record read history "$stone"
record read list --holder --of "$shop"
record read gov show
finish TERM "${nodes[@]}"

# --- evidence: on an honest ledger nobody finds any, so the package's own tests
# make one file of each kind, about a ledger of theirs

mkdir evidence
cat >source/ledger/evidence/released_test.go <<'END'
package evidence

import (
	"os"
	"path/filepath"
	"testing"
)

func TestWriteReleased(t *testing.T) {
	w := newWorld(t, "evidence.example.org/trade")
	dir := os.Getenv("EVIDENCE")
	files := map[string][]byte{"genesis.json": w.file}
	for _, e := range w.oneOfEach() {
		b, err := e.Encode()
		if err != nil {
			t.Fatal(err)
		}
		files[e.Name()] = b
	}
	for name, b := range files {
		if err := os.WriteFile(filepath.Join(dir, name), b, 0o600); err != nil {
			t.Fatal(err)
		}
	}
}
END
(cd source && EVIDENCE=$work/evidence go test -count=1 -run '^TestWriteReleased$' ./ledger/evidence >&2)

# --- what the old program makes of all that, without a node

for n in "${nodes[@]}"; do record file audit --data "$n/data"; done
record file audit --data backup
record file audit --dir tiles
for b in stone ring offer governance; do
	record file verify "$b.custody"
	record file verify "$b.custody" --policy policy.txt
done
record file verify sale.tlog-proof --event sale/event.pb --policy policy.txt --bundle governance.custody
record file verify sale.tlog-proof --event sale.entry --bundle governance.custody
record file verify price.json --bundle governance.custody
record file epcis --bundle ring.custody
for e in evidence/*-*.json; do record file verify "$e" --genesis evidence/genesis.json; done
for k in ./*.key node-?/identity/governance.key; do record file key show "${k#./}"; done

# --- packed

names='{}'
for name in anna ravi maker shop lab stone declined offered void ring disputed held sale offer; do
	names=$(jq -c --arg name "$name" --arg id "${!name}" '.[$name] = $id' <<<"$names")
done
size=$(size node-a/data)
jq -s --arg commit "$commit" --argjson size "$size" --arg root "$(ask .root audit --data node-a/data)" \
	--argjson audited "$audited" --argjson killed "$killed" --argjson names "$names" \
	'{commit: $commit, size: $size, root: $root, audited: $audited, killed: $killed, names: $names, results: .}' results >results.json
pack() { # ARCHIVE FILE...
	local archive=$1
	shift
	tar --sort=name --owner=0 --group=0 --numeric-owner --exclude=backup.sock -cf - "$@" | gzip -9n >"$result/$archive.tar.gz"
}
pack ledger genesis.json passphrase results.json "${nodes[@]}" backup tiles evidence sale \
	./*.key ./*.openings ./*.request ./*.recovery.txt ./*.custody ./*.jsonld ./*.tlog-proof \
	policy.txt policy-new.txt price.json share.json sale.entry items.csv stock.csv stock.csv.journal verified.state
# The killed nodes' folders, with the same keys.
for n in "${nodes[@]}"; do cp -a "$n/identity" "$n/custodyd.yaml" "killed/$n"; done
rm -f killed/node-c/identity/*-2.key
cp -a genesis.json passphrase anna.key stock.csv results.json killed
cd killed
pack killed -- *
ls -l "$result"
