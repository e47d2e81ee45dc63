package api_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/provenance/provenancetest"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestAStrangerFilesAtMost100DocumentsOnAnItem(t *testing.T) {
	w := apitest.New(t)
	node := w.Client(nil, w.Serve(0, w.Backend, nil))
	seller, buyer, stranger := w.Dealer(), w.Dealer(), w.Dealer()
	register := func() ledger.ItemRef {
		rough := pt.Rough(pt.Mined(500*pt.Carat, "CO"))
		rough.Material, rough.Description = custodyv1.Material_MATERIAL_GEM, &custodyv1.Description{Species: "emerald"}
		event := w.Signed(seller.Register(rough))
		w.Record(event)
		return ledger.ItemRef{Item: ledger.NewItemID(event.ID(), 0), Prev: event.ID()}
	}
	lot, other := register(), register()
	number := 0
	document := func(by *client.Author, item ledger.ItemID) ledger.SignedEvent {
		number++
		report := pt.OriginReport(item, fmt.Sprint(number), "RU")
		report.Own, report.Issuer = false, "Lab One"
		report.Claims[0].Level = custodyv1.Evidence_EVIDENCE_DOCUMENTED
		return w.Signed(by.Attest(item, report))
	}
	accept := func(event ledger.SignedEvent) ledger.SignedEvent {
		t.Helper()
		_, err := node.Append(t.Context(), event)
		noError(t, err)
		return event
	}

	var last ledger.SignedEvent
	for range 100 {
		last = accept(document(stranger, lot.Item))
	}
	withdrawal := w.Signed(stranger.AttestWithdraw(lot.Item, last.ID(), custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_MISTAKE))
	for _, event := range []ledger.SignedEvent{document(stranger, lot.Item), withdrawal} {
		if _, err := node.Append(t.Context(), event); !errors.Is(err, &client.Refused{Reason: ledger.TooLarge}) {
			t.Errorf("the 101st entry: %v", err)
		}
	}
	accept(last) // a duplicate
	accept(document(stranger, other.Item))

	// Purchases do not count, and neither do the documents of a present or former owner.
	part := &custodyv1.Portion{Micrograms: pt.Carat}
	for range 200 {
		terms := client.OfferTerms{To: buyer.Party(), Mode: custodyv1.Mode_MODE_SALE, ExpiresAt: w.Now().Add(time.Hour), Part: part}
		lot.Prev = accept(w.Signed(seller.Offer(lot, terms))).ID()
		lot.Prev = accept(w.Signed(buyer.AcceptPart(lot, lot.Prev, seller.Party(), part))).ID()
	}
	accept(document(buyer, lot.Item))
	for range 101 {
		accept(document(seller, other.Item))
	}
	other.Prev = accept(w.Offer(seller, other.Item, other.Prev, buyer.Party())).ID()
	accept(w.Signed(buyer.Accept(other, other.Prev, seller.Party())))
	accept(document(seller, other.Item))
}
