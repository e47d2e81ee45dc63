package features

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/tradeform"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestReplyOfUnknownIsDeclared(t *testing.T) {
	t.Parallel()
	_, s := NewBuyer(t)
	s.BuyRings(Castings, "R", 1)
	s.BuyRings("Example Stones", "S", 1)
	s.RecordAnswer(s.PlanTable(s.Ask(Castings).Set(1, "Source", "unknown")))
	answers := map[string]string{}
	for _, supplier := range Must(s.Fresh().Papers.Declare(t.Context(), papers.DeclareRequest{NameSuppliers: true})).Suppliers {
		answers[supplier.Name] = supplier.Answer
	}
	if want := map[string]string{Castings: "unknown", "Example Stones": "none"}; !maps.Equal(answers, want) {
		t.Errorf("answers %v, expected %v", answers, want)
	}
}

func TestEUNoteGoesBySingleStones(t *testing.T) {
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	s := m.Open(m.Dealer())
	warnings := func(item stock.Target) int {
		all := Must(s.Fresh().Papers.Declare(ctx, papers.DeclareRequest{Items: []ledger.ItemID{item.Item}})).Statements
		at := slices.IndexFunc(all, func(s *declaration.Statement) bool { return s.Kind == string(tradeform.EUOrigin) })
		return len(all[at].Warnings)
	}
	large := warnings(s.Stone("A-1"))
	WantEqual(t, "notes on 10 stones of 0.01 ct", warnings(s.Do(Lot(s, "M-1", 10))), large+1)
	WantEqual(t, "notes on 500 of them", warnings(s.Do(Lot(s, "M-2", 500))), large+1)
}

func TestDeclarationOfAPurchaseNamesWhatWasRecut(t *testing.T) {
	t.Parallel()
	_, s := NewBuyer(t)
	ctx := t.Context()
	recut, parcel := s.Stone("A-1").Item, s.Do(Lot(s, "MEL", 100)).Item
	Must(0, s.Fresh().Purchases.SetBought([]ledger.ItemID{recut, parcel}, origin.Bought{Supplier: Castings}))
	s.Do(s.Workshop.PlanTake(ctx, parcel, &custodyv1.Portion{Count: 5}, business.Label{}))
	s.Do(s.Workshop.PlanTransform(ctx, workshop.Transformation{
		Process: custodyv1.Process_PROCESS_CUT, Items: []ledger.ItemID{recut}, Out: []string{"mass=0.9ct"},
	}))
	d := Must(s.Fresh().Papers.Declare(ctx, papers.DeclareRequest{Supplier: Castings}))
	WantEqual(t, "declared, omitted and the error", fmt.Sprint(d.Counts.Items, d.Declarant.Omitted, d.Omitted.Err()), "2 [A-1 (cut)] <nil>")
}
