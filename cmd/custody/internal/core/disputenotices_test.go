package core_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/oversight"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestBothSidesAreToldOfARuling(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	vendor, shop, rival := m.Open(m.Dealer()), m.Open(m.Dealer()), m.Open(m.Dealer())
	for word, outcome := range map[string]custodyv1.RulingOutcome{
		"upheld":    custodyv1.RulingOutcome_RULING_OUTCOME_UPHELD,
		"dismissed": custodyv1.RulingOutcome_RULING_OUTCOME_DISMISSED,
	} {
		item := vendor.Stone("Z-" + word)
		vendor.Do(vendor.Shipping.PlanOffer(ctx, item, shipping.Sending{
			OfferTerms: client.OfferTerms{To: shop.Book.Party, Mode: custodyv1.Mode_MODE_SALE},
		}))
		shop.Fresh().Do(shop.Receiving.PlanReceipt(ctx, item, shipping.Receipt{}))
		plan := Must(vendor.Fresh().Oversight.PlanDispute(ctx, item,
			oversight.Dispute{Ground: custodyv1.DisputeGround_DISPUTE_GROUND_TITLE}))
		dispute := Must(vendor.Commit(ctx, "", plan))[0].Receipt.Event
		if text := vendor.Attention() + shop.Attention(); strings.Contains(text, word) {
			t.Errorf("before the ruling: %s", text)
		}
		m.Rule(item.Item, dispute, outcome)

		if text := vendor.Attention(); !strings.Contains(text, word+" your dispute about the title (ownership) of Z-"+word) {
			t.Errorf("the vendor reads %q", text)
		}
		if text := shop.Attention(); !strings.Contains(text, word+" a dispute about the title") {
			t.Errorf("the owner reads %q", text)
		}
		if end, recorded, err := rival.Client.DisputeEnd(ctx, dispute); end != nil || !errors.Is(err, &client.Refused{Reason: client.ReasonConfidential}) {
			t.Errorf("a third party learns %v, %v, %v", end, recorded, err)
		}
	}
}

func TestSellerAndBuyerAreWarnedOfAnUpheldDispute(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	vendor, shop, buyer := m.Trader("Vendor"), m.Trader("Shop"), m.Trader("Buyer")
	lines := append(m.Stones(vendor, 3, "100 USD"), shipping.LineRequest{Item: m.Melee(vendor, false)})
	shop.AcceptAll(vendor.Fresh().Ship(shipping.SaleShipment, shop, lines...))
	single, shipped, clean, lot := lines[0].Item, lines[1].Item, lines[2].Item, lines[3].Item
	for _, item := range []ledger.ItemID{single, shipped, lot} {
		plan := Must(vendor.Fresh().Oversight.PlanDispute(ctx, stock.Target{Item: item},
			oversight.Dispute{Ground: custodyv1.DisputeGround_DISPUTE_GROUND_TITLE}))
		m.Rule(item, Must(vendor.Commit(ctx, "", plan))[0].Receipt.Event, custodyv1.RulingOutcome_RULING_OUTCOME_UPHELD)
	}
	warned := func(step string, warnings []business.Warning, want int) {
		t.Helper()
		if text := fmt.Sprint(warnings); strings.Count(text, "upheld a dispute about") != want || strings.Contains(text, "could not be checked") {
			t.Errorf("%s: want %d upheld disputes, got %s", step, want, text)
		}
	}
	sale := shipping.Sending{OfferTerms: client.OfferTerms{To: buyer.Book.Party, Mode: custodyv1.Mode_MODE_SALE}}

	warned("selling other goods", Must(shop.Fresh().Retail.PlanSale(ctx, stock.Target{Item: clean}, retail.Sale{})).Warnings, 0)
	warned("selling", Must(shop.Retail.PlanSale(ctx, stock.Target{Item: single}, retail.Sale{})).Warnings, 1)
	offer := Must(shop.Shipping.PlanOffer(ctx, stock.Target{Item: single}, sale))
	warned("offering", offer.Warnings, 1)
	shop.Do(offer, nil)
	warned("receiving", Must(buyer.Fresh().Receiving.PlanReceipt(ctx, stock.Target{Item: single}, shipping.Receipt{})).Warnings, 1)

	invoice := Must(shop.Fresh().Shipping.PlanShipment(ctx, shipping.ShipmentRequest{
		Kind: shipping.SaleShipment, To: buyer.Book.Party,
		Lines: []shipping.LineRequest{{Item: shipped}, {Item: clean}, PartOf(lot, "2ct/100")},
	}))
	warned("sending an invoice", invoice.Warnings, 2)
	id := shop.CarryOut(invoice, nil).Shipment
	warned("accepting an invoice",
		Must(buyer.Fresh().Receiving.PlanAnswer(ctx, shipping.ShipmentAnswer{Shipment: id, All: true})).Warnings, 2)

	// The part is a new item, which inherits the ruling.
	part := buyer.AcceptAll(id).Lines[2].Received
	buyer.Do(buyer.Shipping.PlanOffer(ctx, stock.Target{Item: part}, shipping.Sending{
		OfferTerms: client.OfferTerms{To: shop.Book.Party, Mode: custodyv1.Mode_MODE_SALE},
	}))
	warned("receiving a part of a disputed lot",
		Must(shop.Fresh().Receiving.PlanReceipt(ctx, stock.Target{Item: part}, shipping.Receipt{})).Warnings, 1)
}

func TestLaterRulingReplacesTheNotice(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	vendor, shop := m.Trader("Vendor"), m.Trader("Shop")
	lines := m.Stones(vendor, 2, "100 USD")
	shop.AcceptAll(vendor.Fresh().Ship(shipping.SaleShipment, shop, lines...))
	dispute := func(by *Shop, item ledger.ItemID, event []byte) ledger.EventID {
		m.Backend.Advance(time.Minute)
		plan := Must(by.Fresh().Oversight.PlanDispute(ctx, stock.Target{Item: item}, oversight.Dispute{
			Ground: custodyv1.DisputeGround_DISPUTE_GROUND_TITLE, Event: event,
		}))
		return Must(by.Commit(ctx, "", plan))[0].Receipt.Event
	}
	settled, appealed := lines[0].Item, lines[1].Item
	m.Rule(settled, dispute(vendor, settled, nil), custodyv1.RulingOutcome_RULING_OUTCOME_UPHELD)
	first := dispute(vendor, appealed, nil)
	m.Rule(appealed, first, custodyv1.RulingOutcome_RULING_OUTCOME_UPHELD)
	WantEqual(t, "rulings", strings.Count(shop.Attention(), "upheld a dispute"), 2)

	again := dispute(vendor, settled, nil)
	vendor.Do(vendor.Oversight.PlanRuling(ctx, stock.Target{Item: settled}, oversight.Ruling{
		Dispute: again[:], Outcome: custodyv1.RulingOutcome_RULING_OUTCOME_SETTLED,
	}))
	var noted struct{ Ruling []byte }
	Must(book.Bind[struct{ Ruling []byte }](book.Dispute).Read(shop.Book, first, &noted))
	ruling := noted.Ruling
	m.Rule(appealed, dispute(shop, appealed, ruling), custodyv1.RulingOutcome_RULING_OUTCOME_UPHELD)
	text := shop.Attention()
	WantText(t, text, "was settled", "upheld your appeal", "no longer counts")
	WantEqual(t, "stale rulings", strings.Count(text, "upheld a dispute"), 0)
}

func TestRecordTellsAnOutageFromARefusal(t *testing.T) {
	t.Parallel()
	m := NewMarket(t)
	shop, rival := m.Open(m.Dealer()), m.Open(m.Dealer())
	item := shop.Stone("A-1").Item
	if g, unavailable := records.Entries(t.Context(), rival.Client, item); g != nil || unavailable {
		t.Errorf("a rival gets %v, unavailable: %t", g, unavailable)
	}
	late, cancel := context.WithDeadline(t.Context(), time.Time{}.Add(1))
	defer cancel()
	if g, unavailable := records.Entries(late, shop.Client, item); g != nil || !unavailable {
		t.Errorf("without an answer, the owner gets %v, unavailable: %t", g, unavailable)
	}
}
