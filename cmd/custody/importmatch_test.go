//go:build unix

package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/matching"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/api"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
)

// The same question is answered through the web API, by flags and on the page. Each answer corrects the one before.
func TestMatchByHandEverywhere(t *testing.T) {
	t.Parallel()
	supplier, _ := serveAlone(t)
	net := pageLedger(t, 1)
	dealer := newPageDealer(t, net, 0, "Example Jewelers")
	shop := serveMember(t, dealer)
	for stock, country := range map[string]string{"A-1": "CA", "A-2": "PE"} {
		ask[api.Result](supplier, "/items", bands(stock, 1, object{"parts": []object{{"metal": "gold 14K", "mass": "4g", "origin": country}}}))
	}
	ask[api.Result](supplier, "/shipments", object{
		"kind": "sale", "number": "S-1", "non_member": object{"name": "Example Jewelers", "country": "US"},
		"lines": []object{{"item": "A-1", "price": "310 USD"}, {"item": "A-2", "price": "310 USD"}},
	})
	ask[api.Opened](supplier, "/customer-requests", object{"customer": "Example Jewelers", "file": shop.buyAndAsk("S-1", "Example Gems")})
	matches := object{"customer": "Example Jewelers", "matches": []object{{"theirs": "S-1", "ours": "A-1"}}}
	if q := ask[api.Opened](supplier, "/customer-requests/matches", matches).Questions; len(q) != 1 || q[0].Lines[0].Number != "A-1" {
		t.Fatalf("the supplier's matches are %+v", q)
	}
	reply := supplier.file(ask[api.Paper](supplier, "/replies", object{"customer": "Example Jewelers"}).Files[0])

	q := ask[api.AnswerResult](shop, "/answers", object{"file": reply}).Questions
	if len(q) != 1 || q[0].Reason != string(matching.OtherKarat) && q[0].Reason != string(matching.NothingFits) {
		t.Fatalf("the questions on a band of another karat are %+v", q)
	}
	ask[api.AnswerResult](shop, "/answers", object{"file": reply, "matches": []object{{"theirs": q[0].Lines[0].Key, "ours": q[0].Key}}})
	shop.wantGaps()

	sure(0, os.WriteFile(filepath.Join(dealer.home, "reply.eml"), reply.Content, 0o600))
	dealer.types("import", "reply.eml", "--match", "none=S-1")
	shop.wantGaps("S-1")

	b := browsertest.New(t)
	dealer.open("--passphrase-file=passphrase")
	b.Open(dealer.Address + "do/import")
	b.Choose("Stock list", "reply.eml", reply.Content)
	b.Click("Look at it")
	for _, typed := range []string{"A-9", "A-2"} { // a slip does not end the import
		b.Unfold()
		b.Inspect("shop-match-lines")
		b.Fill("Other numbers", typed)
		b.Click("Change these matches")
	}
	b.Click("Sign and record")
	wantText(t, dealer.types("show", "S-1"), "Peru")
}
