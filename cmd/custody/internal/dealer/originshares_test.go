package dealer

import (
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/declaration"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestOriginSharesFollowTheRecord(t *testing.T) {
	t.Parallel()
	m, ctx := newMarket(t, ledgertest.OnVersion3), t.Context()
	s, lab := m.open(m.Dealer()), m.open(m.Dealer())
	first, second := m.open(m.Association(0)), m.open(m.Association(1))
	const report = custodyv1.DocumentKind_DOCUMENT_KIND_ORIGIN_REPORT
	first.jointly(must(first.PlanAccreditation(ctx, Accreditation{
		Party: lab.Book.Party, Name: "Example Lab", Kinds: []custodyv1.DocumentKind{report}, Second: second.Book.Party,
	})), lab, second)
	want := func(known declaration.Knowledge, toAsk int) {
		t.Helper()
		shares := must(s.fresh().OriginShares())
		declared := must(s.Declare(ctx, DeclareRequest{})).Totals[0]
		if len(shares.Materials) != 1 {
			t.Fatalf("materials: %v", shares.Materials)
		}
		got := shares.Materials[0]
		if got.Material != declared.Material || got.Shares[known] != got.Total() || got.Total().Micrograms != declared.Mass.Micrograms || got.ToAsk != toAsk {
			t.Errorf("%+v, expected all of %+v in share %d, and %d to ask about", got, declared, known, toAsk)
		}
	}
	ruby := s.do(s.planGoods("material=gem species=ruby nature=natural stage=polished mass=1ct"))
	want(declaration.NotKnown, 1)
	s.do(s.PlanDocument(ctx, ruby, originDocument(report, "Another Lab", "MZ")))
	want(declaration.Stated, 0)

	s.do(s.PlanOffer(ctx, ruby, memoTo(lab, 5)))
	lab.do(lab.fresh().PlanReceipt(ctx, ruby, Receipt{}))
	if held := must(lab.fresh().OriginShares()); held.Items != 0 {
		t.Errorf("goods on memo count as the holder's: %+v", held)
	}
	own := originDocument(report, "", "MZ")
	own.Own, own.SHA256 = true, append([]byte{1}, own.SHA256[1:]...)
	lab.do(lab.PlanDocument(ctx, ruby, own))
	want(declaration.Confirmed, 0)
}

func TestOriginSharesGuessNoWeight(t *testing.T) {
	of := func(item byte, share declaration.Share) cachedMaterial {
		return cachedMaterial{Material: &Material{Item: ledger.ItemID{item}, shares: []declaration.Share{share}}}
	}
	sum := sumShares([]cachedMaterial{
		of(1, declaration.Share{Material: "gold", Micrograms: 5, Knowledge: declaration.Stated}),
		of(1, declaration.Share{Knowledge: declaration.NotKnown}),
		of(2, declaration.Share{Material: "gold", Knowledge: declaration.NotKnown}),
	})
	gold := sum.Materials[0]
	if len(sum.Materials) != 1 || sum.Incomplete != 1 || gold.Total() != (OriginShare{5, 1}) || gold.Shares[declaration.NotKnown] != (OriginShare{0, 1}) {
		t.Errorf("%+v, %+v", sum, gold)
	}
}
