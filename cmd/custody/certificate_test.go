package main

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// TestSoldPiece follows a printed link through a loss, a find, the removal of computers and a succession.
func TestSoldPiece(t *testing.T) {
	t.Parallel()
	b := browsertest.New(t)
	n := pageLedger(t, 1)
	node := n.Nodes()[0]
	d := newPageDealer(t, n, 0, "Corner Shop")
	guild := keyfile.Key{Private: node.Governance, Party: ledger.NewPartyID(node.Governance.Public().ID())}
	sure(0, keyfile.Create(filepath.Join(d.home, "guild.key"), guild, []byte(pagePassphrase), keyfile.Options{WorkFactor: 4}))
	d.types("gov", "activate", "votes.txt", "--key=guild.key", "--genesis", n.GenesisPath(), "--sheet=sheet.txt", "--yes")
	d.types("gov", "activate", "votes.txt")
	field := func(name, line string) string {
		var result map[string]any
		output := d.types(append(strings.Fields(line), "-o", "json")...)
		sure(0, json.Unmarshal([]byte(output[strings.Index(output, "{"):]), &result))
		return result[name].(string)
	}
	item := field("item", "take-in --carat 1 --nature natural --stock S-1")
	field("item", "attest S-1 --kind invoice --file passphrase --issuer Wholesaler --number INV5501 --claims mass --publish")
	d.types("sell", "S-1", "--yes")

	var link string
	for _, test := range []struct{ compromised, want string }{{"true", "This link shows nothing"}, {"false", "This record is genuine"}} {
		file := test.compromised + ".key"
		id := field("key_id", "key new --work-factor 4 "+file)
		d.types("key", "add", file, "--scopes=all", "--work-factor=4")
		link = field("link", "share-link "+item+" --genesis profiles/shop/genesis.json --key "+file+" --site http://"+node.HTTPAddress)
		d.types("computer", "remove", id, "--compromised="+test.compromised)
		b.Open(link)
		b.Shows(test.want)
	}
	browsertest.Eval[bool](b, `() => [...document.querySelectorAll('details')].every(fold => fold.open = true)`)
	b.Shows("An invoice: a filed copy, not checked with its issuer")
	b.Hides("Wholesaler", "INV5501")
	b.Inspect("check-invoice")

	d.open("--passphrase-file=passphrase")
	b.Open(d.Address + "item/" + item)
	b.Click("Report lost or stolen")
	b.Fill("What happened", "lost")
	b.Click("Sign")
	b.Shows("is reported lost")
	b.Open(link + "?uncached")
	b.Shows("Stop: reported lost")
	b.Open(d.Address + "item/" + item)
	b.Shows("Stop: reported lost")
	b.Click("Report found", "Sign")
	b.Shows("is reported recovered")
	b.Open(d.Address + "item/" + item)
	b.Click("Buy back", "Sign", "Yes")
	b.Shows("Took S-1", "back into your stock")

	d.types("sell", "S-1", "--yes")
	link = field("link", "share-link S-1 --site http://"+node.HTTPAddress)
	draft := filepath.Join(d.home, "merger")
	newPageDealer(t, n, 0, "North Gems").types("party", "succeed", d.author.Party().String(), "--ground=merger", "--agreed",
		"--association", node.Association, "--new-key=merged.key", "--draft", draft, "--work-factor=4")
	if said := d.types("countersign", draft, "--yes"); !strings.Contains(said, format.LinksOfSalesRemain) {
		t.Errorf("countersign does not say which links end:\n%s", said)
	}
	d.types("countersign", draft, "--yes", "--key=guild.key", "--genesis", n.GenesisPath())
	b.Open(link)
	b.Shows("This record is genuine")
}
