package dealer

import (
	"slices"
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/node/api/apitest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestCorrectedNumberWarns(t *testing.T) {
	t.Parallel()
	m := newMarket(t)
	goods := apitest.Stone()
	goods.OutsideIds = []*custodyv1.OutsideId{
		{Kind: custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_LABORATORY_REPORT, Issuer: "GIA", Number: "2300000017"},
	}
	for _, contested := range []bool{false, true} {
		s := m.open(m.Dealer())
		item := s.do(s.PlanRegistration(t.Context(), Registration{Goods: proto.CloneOf(goods)})).Item
		p := must(s.PlanCorrection(t.Context(), Target{Item: item}, Correction{Is: "report=GIA:2300000018"}))
		wantEqual(t, "warned", slices.ContainsFunc(p.Warnings, func(w Warning) bool { return w.Code == OldNumberStays }), contested)
		wantEqual(t, "can void", s.canVoid(p.item), true)
	}
}
