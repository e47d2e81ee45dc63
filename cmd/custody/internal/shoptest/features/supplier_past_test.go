package features

import (
	"fmt"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// buyBrooch registers gold, mined diamonds, grown diamonds and pearls, in this order.
func buyBrooch(t *testing.T, s *Shop) ledger.ItemID {
	r := Must(registry.ParseRegistration(typedgoods.Fields{"is": "form=piece", "acquired": "produced"}, "gold 18k 4g", UnknownMelee,
		"material=diamond nature=lab-grown stage=polished count=2 mass=1ct", "material=pearl nature=cultured species=akoya count=2 mass=4ct"))
	item := s.Do(s.Registry.PlanRegistration(t.Context(), r)).Item
	Must(0, s.Fresh().Purchases.SetBought([]ledger.ItemID{item}, origin.Bought{Supplier: Castings}))
	return item
}

func pastOf(t *testing.T, s *Shop, item ledger.ItemID) string {
	found := Must(s.Records.FreshSummary(t.Context(), nil, item)).Summary
	WantEqual(t, "no warning", found.Concerns.Rank() <= summary.Note, true)
	var all []string
	for _, p := range found.Parts {
		all = append(all, fmt.Sprint(p.Origins[0].Countries, p.Chains[0].Earlier.Owners))
	}
	return fmt.Sprint(all)
}

func TestAnswerGivesThePast(t *testing.T) {
	t.Parallel()
	_, s := NewBuyer(t)
	ctx := t.Context()
	brooch := buyBrooch(t, s)
	const pearl, mined, gold, grown = 1, 3, 5, 7 // the rows for the whole invoice
	table := s.Ask(Castings).Set(pearl, "Farmed or grown in", "Japan").
		Set(mined, "Country of mining", "Botswana").Set(mined+1, "Earlier owners", inquiry.OwnersExample).
		Set(gold, "Earlier owners", "refiner in Switzerland").
		Set(grown, "Farmed or grown in", "India").Set(grown, "Earlier owners", "dealer in Belgium").Set(grown, "Also for later deliveries", "yes")
	a := s.RecordAnswer(s.PlanTable(table))
	WantEqual(t, "recorded, open, withheld", fmt.Sprint(a.Recorded, a.Open, len(a.Withheld)), "4 1 0")
	WantEqual(t, "past", pastOf(t, s, brooch), "[[{refiner CH}] BW[{miner BW} {cutter IN}] IN[{dealer BE}] JP[]]")
	first := Must(s.Undo.Answers())[0].ID
	WantEqual(t, "changes of a repeat", len(Must(s.PlanTable(table)).Changes), 0)
	d := Must(s.Papers.Declare(ctx, papers.DeclareRequest{}))
	WantEqual(t, "answered of asked", fmt.Sprint(d.Suppliers[0].Answered, d.Suppliers[0].Materials), "3 4")

	later := buyBrooch(t, s)
	s.RecordAnswer(s.Fresh().Supplier.PlanStanding(t.Context(), Castings))
	s.RecordAnswer(s.Supplier.PlanTypedAnswer(t.Context(), origin.TypedAnswer{
		Supplier: Castings, Material: "diamond", Reply: inquiry.Reply{Owners: "cutter in Israel"}, File: Letter,
	}))
	WantEqual(t, "later delivery", pastOf(t, s, later), "[[] [{cutter IL}] IN[{dealer BE}] []]")
	Must(0, s.Undo.Commit(ctx, Must(s.Undo.Plan(ctx, first)), false))
	WantEqual(t, "withdrawn", pastOf(t, s, brooch), "[[] [] [] []]")
}

func TestTableOfAnEarlierReleaseIsRead(t *testing.T) {
	t.Parallel()
	_, s := NewBuyer(t)
	brooch := buyBrooch(t, s)
	table := s.Ask(Castings).Set(3, "Country of mining", "Peru")
	added := slices.Index(table[0], "Farmed or grown in")
	for i := range table { // as released
		table[i] = slices.Delete(table[i], added, added+2)
	}
	s.RecordAnswer(s.PlanTable(table))
	WantEqual(t, "past", pastOf(t, s, brooch), "[[] PE[] [] []]")
}

func TestPurchaseOfAPartAffectsItsWholeLot(t *testing.T) {
	t.Parallel()
	s := NewMarket(t).Trader("Example Shop")
	s.Melee(t, "OTHER")
	lot := []ledger.ItemID{s.Melee(t, "M").Item}
	s.Take(t, "M", 50)
	s.Take(t, "M", 20)
	edit := origin.Bought{Supplier: Castings}
	parts := Must(s.Fresh().Purchases.Affected(lot, edit))
	WantEqual(t, "parts of the lot", len(parts), 3)
	WantEqual(t, "a part without a purchase", len(Must(s.Purchases.Affected(parts[:1], edit))), 1)

	Must(0, s.Purchases.SetBought(lot, edit))
	WantEqual(t, "a part with the lot's purchase", len(Must(s.Purchases.Affected(parts[:1], edit))), 3)
	WantEqual(t, "a file of a part", len(Must(s.Purchases.Affected(parts[:1], origin.Bought{Files: []book.File{Letter}}))), 1)
}
