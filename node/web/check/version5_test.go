package check

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// revisedBand has a shop sell a band with 2 ct from Botswana, and then restate that as 1 ct from Canada.
func revisedBand(w *pt.World) (band ledger.ItemID, shop *pt.Party) {
	shop = w.Admit(custodyv1.Role_ROLE_RETAILER, "BE")
	band = w.Make(shop, pt.Piece(pt.GoldLine(4*pt.Gram), pt.MinedLine(2*pt.Carat, "BW")))[0]
	w.Do(shop, w.Sale(band, "US"))
	w.Do(shop, w.Revision(band, pt.Piece(pt.GoldLine(4*pt.Gram), pt.MinedLine(pt.Carat, "CA"))))
	return band, shop
}

func testVersion5(t *testing.T, b *browsertest.Browser) {
	w := pt.NewVersion5(t)
	band, shop := revisedBand(w)
	link := ledger.ShareLink{Item: band, Piece: "two-carat band"}
	token := must(link.Sign(w.ID, shop.Key))
	open := func(summary []byte) {
		server := httptest.NewServer(http.HandlerFunc(func(to http.ResponseWriter, _ *http.Request) {
			to.Write(Linked(w.ID, token, summary))
		}))
		defer server.Close()
		b.Open(server.URL + ledger.ShareLinkPath + token)
	}
	restated, _ := w.Bundle(band)
	open(summaryFile(w, band))
	b.Shows("1.00 ct", "Mined in Canada", "An owner amended the record in")
	b.Hides("carat band")

	// Without a summary, the page describes no goods whose record has changed.
	b.Show(Offline(w.ID))
	b.Choose("Proof file", "band.custody", restated)
	b.Shows("Not checked", "associations' summary")
	b.Hides("2.00 ct")

	w.Do(shop, w.Undo(band))
	undone, _ := w.Bundle(band)
	open(summaryFile(w, band))
	b.Shows("2.00 ct", "Mined in Botswana")
	b.Hides("1.00 ct", "amended")
	b.Show(Offline(w.ID))
	b.Choose("Proof file", "band.custody", undone)
	b.Shows("Not checked", "associations' summary")
}

// testCalmLinks checks that a customer's link has an alarm exactly if the certificate has one.
func testCalmLinks(t *testing.T, b *browsertest.Browser) {
	w := pt.NewVersion5(t)
	for _, fix := range w.LateFixes() {
		link := ledger.ShareLink{Item: fix.Ring}
		token := must(link.Sign(w.ID, fix.Shop.Key))
		page := Linked(w.ID, token, summaryFile(w, fix.Ring))
		server := httptest.NewServer(http.HandlerFunc(func(to http.ResponseWriter, _ *http.Request) { to.Write(page) }))
		b.Open(server.URL + ledger.ShareLinkPath + token)
		b.Shows("is genuine")
		if hasAlarm := browsertest.Eval[bool](b, `() => Boolean(document.querySelector('section.concern'))`); hasAlarm == fix.IsCalm {
			t.Errorf("%s: want an alarm %v:\n%s", fix.Name, !fix.IsCalm, b.Text())
		}
		b.Hides("upgraded", "its lot")
		if !fix.IsCalm {
			b.Shows("Warning: the description was changed")
		}
		if fix.Name == "topaz" {
			b.Shows("topaz, not citrine")
			b.Hides("An owner restated", "An owner amended")
			b.Inspect("check-calm")
		}
		server.Close()
	}
}
