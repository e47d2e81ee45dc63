package shipping_test

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/api/apitest"
)

const outsider = "Harbor Jewelers"

func planOutside(s *Shop, kind shipping.ShipmentKind, lines ...shipping.LineRequest) (*shipping.ShipmentPlan, error) {
	r := shipping.ShipmentRequest{Kind: kind, Lines: lines, NonMember: &shipping.NonMember{Name: outsider, Country: "CA"}}
	if kind == shipping.MemoShipment {
		r.Until = s.Now().AddDate(0, 0, 9)
	}
	return s.Shipping.PlanShipment(context.Background(), r)
}

func TestShipmentsToNonMembers(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	for kind, sales := range map[shipping.ShipmentKind]int{"sale": 3, "memo": 0, "return": 0, "scrap": 3} {
		t.Run(string(kind), func(t *testing.T) {
			m, ctx := NewMarket(t), t.Context()
			s := m.Trader("North Gems")
			melee, chains := s.Lots(t)
			lines := append(m.Stones(s, 1, ""), PartOf(melee, "2ct/100"), PartOf(chains, "2"))
			for i, price := range []string{"100 USD", "300 USD/ct", "50 USD each"} {
				lines[i].Price = Must(money.Parse(price))
			}
			id := Must(s.Outbox.Execute(ctx, outbox.Operation{
				Key: planning.RequestKey{ID: "1"}, Plan: Planned(Must(planOutside(s, kind, lines...))), Decide: outbox.AcceptAll,
			})).Shipment
			other := m.OtherComputer(s)
			sh := other.SyncedShipment(id)
			WantEqual(t, "total", fmt.Sprint(sh.Total, sh.Lines[1].Label), "[800 USD]M.1")
			WantEqual(t, "sales", len(Must(other.Lineage.Trades(book.Sales))), sales)
			WantEqual(t, "number is free", Must(other.Shipments.NextShipmentNumber(kind)) == sh.Number, false)
			for _, l := range sh.Lines {
				goods := Must(other.Stock.Item(l.Item))
				WantEqual(t, "reason", goods.Raw().View.Custody.GetOutside().Reason, retail.Reasons[book.Purpose(kind)])
				WantEqual(t, "due", !goods.Due.IsZero(), kind == "memo")
				WantText(t, goods.Status(), outsider)
			}
			var paper bytes.Buffer
			Must(s.Papers.PrintShipment(t.Context(), &paper, id, false))
			WantText(t, &paper, outsider, sh.Number, "600")
			requests := []papers.DeclareRequest{{Shipment: sh.Number}, {Shipment: sh.Number, For: "customer"}}
			if kind == "sale" {
				requests = append(requests, papers.DeclareRequest{Sale: sh.Number, For: "customer"})
			}
			for _, r := range requests {
				WantEqual(t, "declared", len(Must(s.Papers.Declare(ctx, r)).Items), 3)
			}

			Must(0, s.Undo.Commit(ctx, Must(s.Undo.Plan(ctx, sh.Number)), true))
			WantEqual(t, "withdrawn", len(other.SyncedShipment(id).In(shipping.LineWithdrawn)), 3)
			WantEqual(t, "sales after undo", len(Must(s.Lineage.Trades(book.Sales))), 0)
			WantEqual(t, "logged as undone", Must(s.Undo.Recent(1))[0].Undone, true)
			Must(0, s.Book.Forget(Must(s.Book.Mentions(outsider))))
			WantEqual(t, "name kept", bytes.Contains(Must(os.ReadFile(s.Book.Path)), []byte(outsider)), false)
		})
	}
}

func TestLargeMemoToANonMember(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	s := m.Trader("North Gems")
	lines := m.Stones(s, 201, "100 USD")
	stale := Must(planOutside(s, "memo", lines...))
	s.Do(s.Retail.PlanSale(ctx, stock.Target{Item: lines[200].Item}, Order))
	_, err := s.Outbox.Execute(ctx, outbox.Operation{Plan: Planned(stale), Decide: outbox.AcceptAll})
	WantEqual(t, "all or none", fmt.Sprint(err != nil, len(Must(s.Fresh().Stock.Items(book.In(book.Shelf))))), "true 200")

	id := s.CarryOut(planOutside(s, "memo", lines[:200]...)).Shipment
	WantEqual(t, "open", Must(s.Shipments.OpenShipments(Must(s.Fresh().Stock.Inbox())))[0].ID, id)
	s.CarryOut(s.Memos.PlanSettlement(ctx, shipping.Settlement{
		Shipment: id, Keep: []ledger.ItemID{lines[0].Item, lines[1].Item}, Return: []ledger.ItemID{lines[2].Item},
	}))
	s.Fresh().Do(s.Retail.PlanSaleToHolder(ctx, stock.Target{Item: lines[3].Item}, retail.Sale{}))
	WantEqual(t, "memo", s.SyncedShipment(id).Status(), "196 held, 3 sold, 1 returned")
	WantEqual(t, "sales", fmt.Sprint(Must(s.Trades.Sales(retail.SalesQuery{Text: outsider})).Customers[0].Total), "[300 USD]")
}

func TestReturnToVendorCreditsThePurchase(t *testing.T) {
	t.Parallel()
	s, ctx := NewMarket(t).Trader("North Gems"), t.Context()
	stone := s.Do(s.Registry.PlanRegistration(ctx, registry.Registration{
		Goods: apitest.Stone(), Purchase: registry.Purchase{Supplier: outsider, Cost: money.Stored("700 USD")},
	}))
	cost := func() string { return Must(s.Fresh().Trades.Purchases(retail.SalesQuery{}))[0].Cost }
	WantWarnings(t, Must(s.Retail.PlanOutgoing(ctx, stone, retail.Sale{Purpose: book.ForReturn, Customer: "Another"})),
		planning.Irreversible, retail.NoPurchase)
	s.Do(s.Retail.PlanOutgoing(ctx, stone, retail.Sale{Purpose: book.ForReturn, Customer: outsider}))
	WantEqual(t, "credited", cost(), "0 USD")
	Must(0, s.Undo.Commit(ctx, Must(s.Undo.Plan(ctx, Must(s.Undo.Recent(1))[0].ID)), true))
	WantEqual(t, "undone", cost(), "700 USD")
}
