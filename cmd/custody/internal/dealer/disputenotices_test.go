package dealer

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestBothSidesAreToldOfARuling(t *testing.T) {
	t.Parallel()
	m, ctx := newMarket(t), t.Context()
	vendor, shop, rival := m.open(m.Dealer()), m.open(m.Dealer()), m.open(m.Dealer())
	for word, outcome := range map[string]custodyv1.RulingOutcome{
		"upheld":    custodyv1.RulingOutcome_RULING_OUTCOME_UPHELD,
		"dismissed": custodyv1.RulingOutcome_RULING_OUTCOME_DISMISSED,
	} {
		item := vendor.stone("Z-" + word)
		vendor.do(vendor.PlanOffer(ctx, item, Sending{OfferTerms: client.OfferTerms{To: shop.Book.Party, Mode: custodyv1.Mode_MODE_SALE}}))
		shop.fresh().do(shop.PlanReceipt(ctx, item, Receipt{}))
		plan := must(vendor.fresh().PlanDispute(ctx, item, Dispute{Ground: custodyv1.DisputeGround_DISPUTE_GROUND_TITLE}))
		dispute := must(vendor.commit(ctx, "", plan))[0].Receipt.Event
		if text := vendor.attention() + shop.attention(); strings.Contains(text, word) {
			t.Errorf("before the ruling: %s", text)
		}
		m.Rule(item.Item, dispute, outcome)

		if text := vendor.attention(); !strings.Contains(text, word+" your dispute about the title (ownership) of Z-"+word) {
			t.Errorf("the vendor reads %q", text)
		}
		if text := shop.attention(); !strings.Contains(text, word+" a dispute about the title") {
			t.Errorf("the owner reads %q", text)
		}
		if end, recorded, err := rival.Client.DisputeEnd(ctx, dispute); end != nil || !recorded || err != nil {
			t.Errorf("a third party learns %v, %v, %v", end, recorded, err)
		}
	}
}

func TestSellerAndBuyerAreWarnedOfAnUpheldDispute(t *testing.T) {
	t.Parallel()
	m, ctx := newMarket(t), t.Context()
	vendor, shop, buyer := m.trader("Vendor"), m.trader("Shop"), m.trader("Buyer")
	lines := append(m.stones(vendor, 3, "100 USD"), LineRequest{Item: m.melee(vendor, false)})
	shop.acceptAll(vendor.fresh().ship(SaleShipment, shop, lines...))
	single, shipped, clean, lot := lines[0].Item, lines[1].Item, lines[2].Item, lines[3].Item
	for _, item := range []ledger.ItemID{single, shipped, lot} {
		plan := must(vendor.fresh().PlanDispute(ctx, Target{Item: item}, Dispute{Ground: custodyv1.DisputeGround_DISPUTE_GROUND_TITLE}))
		m.Rule(item, must(vendor.commit(ctx, "", plan))[0].Receipt.Event, custodyv1.RulingOutcome_RULING_OUTCOME_UPHELD)
	}
	warned := func(step string, warnings []Warning, want int) {
		t.Helper()
		if text := fmt.Sprint(warnings); strings.Count(text, "upheld a dispute about") != want || strings.Contains(text, "could not be checked") {
			t.Errorf("%s: want %d upheld disputes, got %s", step, want, text)
		}
	}
	sale := Sending{OfferTerms: client.OfferTerms{To: buyer.Book.Party, Mode: custodyv1.Mode_MODE_SALE}}

	warned("selling other goods", must(shop.fresh().PlanSale(ctx, Target{Item: clean}, Sale{})).Warnings, 0)
	warned("selling", must(shop.PlanSale(ctx, Target{Item: single}, Sale{})).Warnings, 1)
	offer := must(shop.PlanOffer(ctx, Target{Item: single}, sale))
	warned("offering", offer.Warnings, 1)
	shop.do(offer, nil)
	warned("receiving", must(buyer.fresh().PlanReceipt(ctx, Target{Item: single}, Receipt{})).Warnings, 1)

	invoice := must(shop.fresh().PlanShipment(ctx, ShipmentRequest{
		Kind: SaleShipment, To: buyer.Book.Party, Lines: []LineRequest{{Item: shipped}, {Item: clean}, partOf(lot, "2ct/100")},
	}))
	warned("sending an invoice", invoice.Warnings, 2)
	id := shop.carryOut(invoice, nil).Shipment
	warned("accepting an invoice", must(buyer.fresh().PlanAnswer(ctx, ShipmentAnswer{Shipment: id, All: true})).Warnings, 2)

	// The part is a new item, which inherits the ruling.
	part := buyer.acceptAll(id).Lines[2].now()
	buyer.do(buyer.PlanOffer(ctx, Target{Item: part}, Sending{OfferTerms: client.OfferTerms{To: shop.Book.Party, Mode: custodyv1.Mode_MODE_SALE}}))
	warned("receiving a part of a disputed lot", must(shop.fresh().PlanReceipt(ctx, Target{Item: part}, Receipt{})).Warnings, 1)
}

func TestLaterRulingReplacesTheNotice(t *testing.T) {
	t.Parallel()
	m, ctx := newMarket(t), t.Context()
	vendor, shop := m.trader("Vendor"), m.trader("Shop")
	lines := m.stones(vendor, 2, "100 USD")
	shop.acceptAll(vendor.fresh().ship(SaleShipment, shop, lines...))
	dispute := func(by *Service, item ledger.ItemID, event []byte) ledger.EventID {
		m.Backend.Advance(time.Minute)
		plan := must(by.fresh().PlanDispute(ctx, Target{Item: item}, Dispute{Ground: custodyv1.DisputeGround_DISPUTE_GROUND_TITLE, Event: event}))
		return must(by.commit(ctx, "", plan))[0].Receipt.Event
	}
	settled, appealed := lines[0].Item, lines[1].Item
	m.Rule(settled, dispute(vendor, settled, nil), custodyv1.RulingOutcome_RULING_OUTCOME_UPHELD)
	first := dispute(vendor, appealed, nil)
	m.Rule(appealed, first, custodyv1.RulingOutcome_RULING_OUTCOME_UPHELD)
	wantEqual(t, "rulings", strings.Count(shop.attention(), "upheld a dispute"), 2)

	again := dispute(vendor, settled, nil)
	vendor.do(vendor.PlanRuling(ctx, Target{Item: settled}, Ruling{Dispute: again[:], Outcome: custodyv1.RulingOutcome_RULING_OUTCOME_SETTLED}))
	ruling := must(shop.disputeNotes())[first].Ruling
	m.Rule(appealed, dispute(shop, appealed, ruling), custodyv1.RulingOutcome_RULING_OUTCOME_UPHELD)
	text := shop.attention()
	wantText(t, text, "was settled", "upheld your appeal", "no longer counts")
	wantEqual(t, "stale rulings", strings.Count(text, "upheld a dispute"), 0)
}

func TestRecordTellsAnOutageFromARefusal(t *testing.T) {
	t.Parallel()
	m := newMarket(t)
	shop, rival := m.open(m.Dealer()), m.open(m.Dealer())
	item := shop.stone("A-1").Item
	if g, unavailable := Record(t.Context(), rival.Client, item); g != nil || unavailable {
		t.Errorf("a rival gets %v, unavailable: %t", g, unavailable)
	}
	late, cancel := context.WithDeadline(t.Context(), time.Time{}.Add(1))
	defer cancel()
	if g, unavailable := Record(late, shop.Client, item); g != nil || !unavailable {
		t.Errorf("without an answer, the owner gets %v, unavailable: %t", g, unavailable)
	}
}
