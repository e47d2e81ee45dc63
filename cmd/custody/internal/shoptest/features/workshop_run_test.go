package features

import (
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

func TestRunSplitsLotsInBatches(t *testing.T) {
	suitetest.NeedLong(t)
	b := newBench(t)
	b.enter("CAST", "gold 14k 66g form=part count=33")
	b.refuses(fault.Invalid)(b.run(34, "R-001", "CAST"))
	b.refuses(fault.Invalid)(b.run(33, "R-001", "G=7g"))
	b.do(b.run(33, "R-001", "CAST", "MEL=12", "G=0.1g"))
	for _, ring := range []string{"R-001", "R-032", "R-033"} {
		b.has(ring, "1 2000 unknown", "12 24 BW", "1 100 recycled")
	}
	b.has("MEL", "604 1208 BW")
	b.isCalculated("G.1.1")
	WantEqual(t, "splits", len(Must(b.Book.Splits()).Of(b.item("MEL.1.32").Item)), 2)
	WantEqual(t, "stock", Must(b.Stock.List(stock.Query{})).Totals.Count, 35)
	b.refuses(fault.Invalid)(b.run(2, "R-000", "MEL=1"))

	reversal := Must(b.Undo.Plan(t.Context(), Must(b.Undo.Recent(1))[0].ID))
	Must(0, b.Undo.Commit(t.Context(), reversal, false))
	b.has("MEL", "1000 2000 BW")
	b.has("G", "1 200000 recycled")
}

// killedRun ends a run after the first of its groups. Long bills make several groups of few pieces.
func (b *bench) killedRun() *planning.Plan {
	with := b.pick("MEL=5")
	with.Add = slices.Repeat([]string{"gold 18k 0.01g"}, 250)
	p := Must(b.Workshop.PlanRun(b.t.Context(), workshop.Run{Count: 60, Supplies: with, Label: business.Label{Stock: "R"}}))
	b.KillAfter(b.t, "group", func() { Must(b.Commit(b.t.Context(), "run", p)) })
	b.Shop = b.market.Restart(b.Shop)
	return p
}

func TestKilledRunIsCompletedOnce(t *testing.T) {
	suitetest.NeedLong(t)
	b := newBench(t)
	p := b.killedRun()
	for range 2 {
		rings := Must(b.Commit(t.Context(), "run", p))[0].Made()
		WantEqual(t, "last ring", Must(b.Book.PrivateOf(rings[59])).Stock, "R-60")
	}
	Must(0, b.SyncCopy(t.Context()))
	WantEqual(t, "stock", Must(b.Stock.List(stock.Query{})).Totals.Count, 62)
}

func TestPartlyRefusedRunKeepsWhatWasMade(t *testing.T) {
	suitetest.NeedLong(t)
	b := newBench(t)
	ctx := t.Context()
	b.killedRun()
	other := b.market.RestartEmpty(b.Shop)
	Must(0, other.SyncCopy(ctx))
	lines := Must(other.Stock.List(stock.Query{})).Items
	portion := lines[slices.IndexFunc(lines, func(l *stock.Item) bool { return l.Raw().View.Matter.Count == 5 })]
	other.Do(other.Retail.PlanSale(ctx, stock.Target{Item: portion.ID}, retail.Sale{}))

	Must(0, b.SyncCopy(ctx))
	WantEqual(t, "pending", len(Must(b.Outbox.PendingRequests())), 0)
	WantText(t, Must(b.Unsettled()), "R-1 to R-60")
	for stock, want := range map[string]int{"R-1": 1, "R-60": 0, "MEL.2.28": 1} {
		WantEqual(t, stock, len(Must(b.Book.Rows(book.WithStock(stock)))), want)
	}
}

func TestShipmentCrossesWithOpenOffers(t *testing.T) {
	b := newBench(t)
	buyer := b.market.Trader("Example Buyer")
	lines := append(b.market.Stones(b.Shop, 3, "900 USD"), PartOf(b.item("MEL").Item, "0.1ct/10"))
	id := b.Ship(shipping.SaleShipment, buyer, lines...)
	cross := func(s *Shop, from, to string) (*planning.Plan, error) {
		items, leftOut, err := s.Shipments.HeldGoods(s.SyncedShipment(id))
		return s.Reports.PlanBorders(t.Context(), registry.Consignment{Items: Must(items, err), LeftOut: leftOut}, registry.Crossing{From: from, To: to})
	}
	b.refuses(fault.Invalid)(cross(buyer, "IN", "AE"))
	p := Must(cross(b.Shop, "IN", "AE"))
	WantWarnings(t, p, registry.LinesLeftOut)
	b.do(p, nil)
	accepted := buyer.AcceptAll(id).In(shipping.LineAccepted)
	WantEqual(t, "accepted", len(accepted), 4)
	b.refuses(fault.Invalid)(cross(b.Shop, "AE", "JP"))
	buyer.Do(cross(buyer, "AE", "JP"))
	for _, l := range accepted {
		route := book.JSONText(Must(buyer.Fresh().Stock.Item(l.Received)).Route)
		WantText(t, route, "JP")
		WantEqual(t, "left India", strings.Contains(route, `"IN"`), l.Part == "")
	}
}
