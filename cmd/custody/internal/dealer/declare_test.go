package dealer

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/declaration"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/report/paper"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestReplyOfUnknownIsDeclared(t *testing.T) {
	t.Parallel()
	_, s := newShop(t)
	s.buyRings(castings, "R", 1)
	s.buyRings("Example Stones", "S", 1)
	s.record(s.planTable(s.ask(castings).set(1, "Source", "unknown")))
	answers := map[string]string{}
	for _, supplier := range must(s.fresh().Declare(t.Context(), DeclareRequest{NameSuppliers: true})).Suppliers {
		answers[supplier.Name] = supplier.Answer
	}
	if want := map[string]string{castings: "unknown", "Example Stones": "none"}; !maps.Equal(answers, want) {
		t.Errorf("answers %v, expected %v", answers, want)
	}
}

func TestEUNoteGoesBySingleStones(t *testing.T) {
	t.Parallel()
	m, ctx := newMarket(t), t.Context()
	s := m.open(m.Dealer())
	warnings := func(item Target) int {
		all := must(s.fresh().Declare(ctx, DeclareRequest{Items: []ledger.ItemID{item.Item}})).Statements
		at := slices.IndexFunc(all, func(s *declaration.Statement) bool { return s.Kind == string(paper.EUOrigin) })
		return len(all[at].Warnings)
	}
	large := warnings(s.stone("A-1"))
	wantEqual(t, "notes on 10 stones of 0.01 ct", warnings(s.do(lot(s, "M-1", 10))), large+1)
	wantEqual(t, "notes on 500 of them", warnings(s.do(lot(s, "M-2", 500))), large+1)
}

func TestDeclarationOfAPurchaseNamesWhatWasRecut(t *testing.T) {
	t.Parallel()
	_, s := newShop(t)
	ctx := t.Context()
	recut, parcel := s.stone("A-1").Item, s.do(lot(s, "MEL", 100)).Item
	must(0, s.fresh().SetBought([]ledger.ItemID{recut, parcel}, Bought{Supplier: castings}))
	s.do(s.PlanTake(ctx, parcel, &custodyv1.Portion{Count: 5}, Label{}))
	s.do(s.PlanTransform(ctx, Transformation{Process: custodyv1.Process_PROCESS_CUT, Items: []ledger.ItemID{recut}, Out: []string{"mass=0.9ct"}}))
	d := must(s.fresh().Declare(ctx, DeclareRequest{Supplier: castings}))
	wantEqual(t, "declared, omitted and the error", fmt.Sprint(d.Counts.Items, d.Declarant.Omitted, d.Omitted.Err()), "2 [A-1] <nil>")
}
