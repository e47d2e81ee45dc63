package features

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/watchlist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/screening"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/screen"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// flagsOf returns the code and the ground of each warning that screening has put on an item.
func (b *bench) flagsOf(item ledger.ItemID) string {
	var flags []string
	for _, c := range Must(b.Fresh().Stock.Item(item)).Concerns.Filter(records.IsFlag) {
		flags = append(flags, strings.TrimSpace(string(c.Code)+" "+c.Ground))
	}
	return strings.Join(flags, ", ")
}

func TestRulesKeepTheWarningOfALateCountry(t *testing.T) {
	suitetest.NeedLong(t)
	cutter := newBench(t)
	shop := cutter.join("Corner Shop")
	cutter.buy("LOT", Castings, unknownLot)
	stones := cutter.sellPart(shop, "LOT", "5ct/50")
	made := Must(shop.Commit(t.Context(), "", Must(shop.Workshop.PlanTransform(t.Context(), RingOf(stones, "R-1")))))
	ring := made[0].Made()[0]
	shop.Do(shop.Retail.PlanSale(t.Context(), stock.Target{Item: ring}, Order))
	cutter.RecordAnswer(cutter.planAnswer(Castings, inquiry.Reply{Countries: "Russia"}))
	for _, rules := range []string{watchlist.NoRules, "eu", "uk", "us-russian-diamonds", "us"} {
		Must(0, shop.Watchlists.SetRules(watchlist.Rules{Name: rules}))
		var kinds []stock.Kind
		for _, n := range Must(shop.Fresh().Stock.Inbox()) {
			if n.Concerns.Has(summary.CountryListed) {
				kinds = append(kinds, n.Kind)
			}
		}
		WantEqual(t, "notices of Russia under "+rules, fmt.Sprint(kinds), "[contested to-call]")
	}
}

func TestScreeningWarningAgreesWithTheVerdict(t *testing.T) {
	suitetest.NeedLong(t)
	cutter := newBench(t)
	shop := cutter.join("Corner Shop")
	Must(0, shop.Watchlists.SetRules(watchlist.Rules{Name: "us"}))
	cutter.buy("LOT", Castings, unknownLot)
	stones := cutter.sellPart(shop, "LOT", "5ct/50")
	WantEqual(t, "warnings of an unknown origin", shop.flagsOf(stones), "")
	check := func(when string) {
		with := Must(shop.Fresh().Screening.Screener(screening.ScreenOptions{}))
		WantEqual(t, "verdict "+when, Must(shop.Screening.ScreenItem(t.Context(), with, stones, false)).Verdict, screen.Undetermined)
		WantEqual(t, "first warning "+when, strings.Split(shop.flagsOf(stones), ", ")[0], "screening-flagged undetermined")
		for _, c := range Must(shop.Stock.Item(stones)).Concerns {
			WantEqual(t, "called flagged "+when, strings.Contains(telling.Label(c)+telling.Clause(c), "flag"), false)
		}
	}
	cutter.RecordAnswer(cutter.planAnswer(Castings, inquiry.Reply{Countries: "Russia"}))
	check("while the answer stands")
	cutter.undoLast()
	check("after the undo")
}

func TestRulesWarnOfAllThatACertificateDoes(t *testing.T) {
	shop := newBench(t)
	Must(0, shop.Watchlists.SetRules(watchlist.Rules{Name: "us-russian-diamonds"}))
	for i, c := range []struct{ goods, want string }{
		{diamond + "mass=2ct origin=RU", "screening-flagged"},
		{diamond + "mass=0.1ct origin=CA", ""},
		{"gold 24k 10g origin=RU", "country-listed"},
		{"gold 24k 10g origin=recycled refiner=Krastsvetmet", "country-listed name"},
	} {
		WantEqual(t, c.goods, shop.flagsOf(shop.buy(fmt.Sprint("A-", i), Castings, c.goods).Item), c.want)
	}
	materials := Must(shop.Supplier.OriginShares()).Materials
	materials = slices.DeleteFunc(materials, func(m *origin.MaterialShares) bool { return m.Russian == 0 })
	WantEqual(t, "materials from Russia in the chart", len(materials), 2)
}

// A command that divides goods reads no summary of the new goods, so the book has none to compare the news with.
func TestOriginArrivesForGoodsThatWereJustDivided(t *testing.T) {
	suitetest.NeedLong(t)
	cutter := newBench(t)
	ctx, shop := t.Context(), cutter.join("Corner Shop")
	cutter.buy("LOT", Castings, unknownLot)
	rest := cutter.sellPart(shop, "LOT", "5ct/50")
	divide := func(number string) {
		plan := Must(shop.Workshop.PlanTake(ctx, rest, &custodyv1.Portion{Count: 5}, business.Label{Stock: number}))
		made := Must(shop.Commit(ctx, "", plan))[0].Made()
		Must(0, shop.SyncCopy(ctx))
		rest = slices.MaxFunc(made, func(a, b ledger.ItemID) int {
			return int(Must(shop.Stock.Item(a)).Raw().View.Matter.Count) - int(Must(shop.Stock.Item(b)).Raw().View.Matter.Count)
		})
	}
	arrivals := func() string {
		var all []string
		for _, a := range Must(shop.Fresh().Stock.Arrivals()) {
			all = append(all, fmt.Sprint(a.Origin.Countries, len(a.Items)))
		}
		return strings.Join(all, ", ")
	}
	divide("A")
	cutter.RecordAnswer(cutter.planAnswer(Castings, inquiry.Reply{Countries: "Canada"}))
	WantEqual(t, "after the answer", arrivals(), "[CA] 2")
	divide("B")
	WantEqual(t, "after another division", arrivals(), "[CA] 3")
	divide("C")
	cutter.undoLast()
	WantEqual(t, "after the undo", arrivals(), "[] 4")

	cutter.RecordAnswer(cutter.planAnswer(Castings, inquiry.Reply{Countries: "Canada"}))
	buyer := cutter.join("Later Shop")
	cutter.sellPart(buyer, "LOT", "1ct/10")
	WantEqual(t, "arrivals of a later buyer", len(Must(buyer.Fresh().Stock.Arrivals())), 0)
}
