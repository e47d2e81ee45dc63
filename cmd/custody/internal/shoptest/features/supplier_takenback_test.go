package features

import (
	"fmt"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/oversight"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func (b *bench) undoLast() {
	Must(0, b.Undo.Commit(b.t.Context(), Must(b.Undo.Plan(b.t.Context(), Must(b.Undo.Recent(1))[0].ID)), true))
}

func (b *bench) association(n int) *Shop { return b.market.Open(b.market.Association(n)) }

// advisedRanks returns the ranks of all that 'custody advisories ITEM' prints.
func advisedRanks(t *testing.T, s *Shop, item ledger.ItemID) string {
	var ranks []summary.Rank
	for _, advised := range Must(s.Stock.Advisories(t.Context(), item, ledger.PartyID{})) {
		for _, a := range advised.Advisories {
			ranks = append(ranks, a.Rank)
		}
		for _, c := range advised.Others() {
			ranks = append(ranks, c.Rank)
		}
	}
	return fmt.Sprint(slices.Compact(ranks))
}

func TestCountryNamedAfterTheSaleStays(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	for name, say := range map[string]func(cutter *bench){
		"corrected twice": func(cutter *bench) {
			for _, country := range []string{"RU", "CA"} {
				fix := Must(cutter.Registry.PlanFix(t.Context(), cutter.item("LOT"), registry.Fix{Values: typedgoods.Values{"origin": country}}))
				Must(cutter.Commit(t.Context(), "", fix.Plans...))
			}
		},
		"answered anew": func(cutter *bench) {
			cutter.RecordAnswer(cutter.planAnswer(Castings, inquiry.Reply{Countries: "Russia"}))
			cutter.undoLast()
			cutter.RecordAnswer(cutter.planAnswer(Castings, inquiry.Reply{Countries: "Canada"}))
		},
	} {
		t.Run(name, func(t *testing.T) {
			cutter := newBench(t)
			shop := cutter.join("Corner Shop")
			cutter.buy("LOT", Castings, unknownLot)
			stones := cutter.sellPart(shop, "LOT", "5ct/50")
			shop.Do(shop.Retail.PlanSale(t.Context(), stock.Target{Item: stones}, Order))
			say(cutter)
			WantEqual(t, "Russia is on papers", slices.Contains(shop.summaryOf(stones).Parts[0].Origins[0].AlsoNamed().Countries, "RU"), true)
			isCall := func(n stock.Notice) bool { return n.Kind == stock.ToCall }
			WantEqual(t, "the customer is to be called", slices.ContainsFunc(Must(shop.Stock.Inbox()), isCall), true)
			advised := Must(shop.Stock.Advisories(t.Context(), stones, ledger.PartyID{}))[0]
			WantEqual(t, "advice", advised.Others()[0].Code, summary.CountryListed)
		})
	}
}

func TestWithdrawnAnswerIsANoteForAll(t *testing.T) {
	suitetest.NeedLong(t)
	onOpenAndConfidential(t, func(cutter *bench) {
		t, shop := cutter.t, cutter.join("Corner Shop")
		cutter.buy("LOT", Castings, unknownLot)
		cutter.Do(cutter.Workshop.PlanTake(t.Context(), cutter.item("LOT").Item, &custodyv1.Portion{Count: 20}, business.Label{Stock: "SOME"}))
		stones := cutter.item("SOME").Item
		cutter.sell(shop, stones)
		cutter.RecordAnswer(cutter.planAnswer(Castings, inquiry.Reply{Countries: "Canada"}))
		cutter.undoLast()
		WantEqual(t, "for the buyer", advisedRanks(t, shop.Fresh(), stones), "[note]")
		WantEqual(t, "for an association", advisedRanks(t, cutter.association(0), stones), "[note]")
	})
}

func TestOwnLateAnswerIsNoStrangers(t *testing.T) {
	shop := newBench(t)
	lot := shop.buy("LOT", Castings, unknownLot)
	shop.Do(shop.Retail.PlanSale(t.Context(), lot, Order))
	shop.RecordAnswer(shop.planAnswer(Castings, inquiry.Reply{Countries: "Canada"}))
	shop.undoLast()
	concerns := shop.summaryOf(lot.Item).Concerns
	WantEqual(t, "concerns", len(concerns) == 1 && concerns[0].Code == summary.AnswerWithdrawn, true)
}

func TestAssociationsFindAndDismissLateNews(t *testing.T) {
	suitetest.NeedLong(t)
	cutter := newBench(t)
	ctx, shop, first, second := t.Context(), cutter.join("Corner Shop"), cutter.association(0), cutter.association(1)
	lot := cutter.buy("LOT", Castings, unknownLot).Item
	stones := cutter.sellPart(shop, "LOT", "5ct/50")
	cutter.RecordAnswer(cutter.planAnswer(Castings, inquiry.Reply{Countries: "Russia"}))
	WantEqual(t, "events that the owner gets", len(Must(shop.Fresh().Stock.Advisories(ctx, stones, ledger.PartyID{}))[0].Late), 0)
	late := Must(first.Stock.Advisories(ctx, stones, ledger.PartyID{}))[0].Late
	WantEqual(t, "the filer", late[0].Party, cutter.Book.Party.String())
	_, silenced := cutter.Records.SilencedOn(ctx, lot)
	WantEqual(t, "silenced before", silenced, false)

	d := oversight.Dismissal{Event: Must(ledger.ParseEventID(late[0].Event)), Item: Must(ledger.ParseItemID(late[0].EventItem)), Second: second.Book.Party}
	WantEqual(t, "the second association sees it", second.Records.LateStatementText(ctx, d.Event, d.Item) != "", true)
	first.Jointly(Must(first.Oversight.PlanDismissal(ctx, d)), second)
	WantEqual(t, "origin", originsOf(shop.summaryOf(stones)), "[unknown]")
	WantEqual(t, "left to dismiss", len(Must(first.Stock.Advisories(ctx, stones, ledger.PartyID{}))), 0)
	_, silenced = cutter.Records.SilencedOn(ctx, lot)
	WantEqual(t, "the cutter is told", silenced, true)
	_, silenced = shop.Records.SilencedOn(ctx, stones)
	WantEqual(t, "the shop is not", silenced, false)
}

func TestOtherComputersKnowOfAnswersOnSoldGoods(t *testing.T) {
	suitetest.NeedLong(t)
	onOpenAndConfidential(t, func(cutter *bench) {
		t, shop := cutter.t, cutter.join("Corner Shop")
		cutter.sell(shop, cutter.buy("LOT", Castings, unknownLot).Item)
		other := cutter.market.OtherComputer(cutter.Shop)
		withdrawn := func() (all []bool) {
			cutter.market.SyncBooks(cutter.Shop, other)
			for _, f := range Must(other.Fresh().Book.FiledAnswers()) {
				all = append(all, f.Withdrawn)
			}
			return all
		}
		cutter.RecordAnswer(cutter.planAnswer(Castings, inquiry.Reply{Countries: "Canada"}))
		WantEqual(t, "filed", fmt.Sprint(withdrawn()), "[false]")
		cutter.undoLast()
		WantEqual(t, "withdrawn", fmt.Sprint(withdrawn()), "[true]")
		Must(0, other.Book.UpdateCopy(func(tx *book.Tx) error { tx.ReadAllAgain(); return nil }))
		WantEqual(t, "read again", fmt.Sprint(withdrawn()), "[true]")
		WantEqual(t, "left to copy", len(Must(other.Book.UncopiedFilings())), 0)
	})
}
