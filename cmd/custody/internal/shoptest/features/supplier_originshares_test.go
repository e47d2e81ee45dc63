package features

import (
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/oversight"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestOriginSharesFollowTheRecord(t *testing.T) {
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	s, lab := m.Open(m.Dealer()), m.Open(m.Dealer())
	first, second := m.Open(m.Association(0)), m.Open(m.Association(1))
	const report = custodyv1.DocumentKind_DOCUMENT_KIND_ORIGIN_REPORT
	first.Jointly(Must(first.Oversight.PlanAccreditation(ctx, oversight.Accreditation{
		Party: lab.Book.Party, Name: "Example Lab", Kinds: []custodyv1.DocumentKind{report}, Second: second.Book.Party,
	})), lab, second)
	want := func(known declaration.Knowledge, toAsk int) {
		t.Helper()
		shares := Must(s.Fresh().Supplier.OriginShares())
		declared := Must(s.Papers.Declare(ctx, papers.DeclareRequest{})).Totals[0]
		if len(shares.Materials) != 1 {
			t.Fatalf("materials: %v", shares.Materials)
		}
		got := shares.Materials[0]
		if got.Material != declared.Material || got.Shares[known] != got.Total() ||
			got.Total().Micrograms != declared.Mass.Micrograms || got.ToAsk != toAsk {
			t.Errorf("%+v, expected all of %+v in share %d, and %d to ask about", got, declared, known, toAsk)
		}
	}
	ruby := s.Do(s.PlanGoods("material=gem species=ruby nature=natural stage=polished mass=1ct"))
	want(declaration.NotKnown, 1)
	s.Do(s.Documents.PlanDocument(ctx, ruby, OriginDocument(report, "Another Lab", "MZ")))
	want(declaration.Stated, 0)

	s.Do(s.Shipping.PlanOffer(ctx, ruby, MemoTo(lab, 5)))
	lab.Do(lab.Fresh().Receiving.PlanReceipt(ctx, ruby, shipping.Receipt{}))
	if held := Must(lab.Fresh().Supplier.OriginShares()); held.Items != 0 {
		t.Errorf("goods on memo count as the holder's: %+v", held)
	}
	own := OriginDocument(report, "", "MZ")
	own.Own, own.SHA256 = true, append([]byte{1}, own.SHA256[1:]...)
	lab.Do(lab.Documents.PlanDocument(ctx, ruby, own))
	want(declaration.Confirmed, 0)
}
