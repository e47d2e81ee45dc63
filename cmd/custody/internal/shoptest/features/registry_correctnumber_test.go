package features

import (
	"slices"
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestCorrectedNumberWarns(t *testing.T) {
	t.Parallel()
	m := NewMarket(t)
	goods := apitest.Stone()
	goods.OutsideIds = []*custodyv1.OutsideId{
		{Kind: custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_LABORATORY_REPORT, Issuer: "GIA", Number: "2300000017"},
	}
	for _, contested := range []bool{false, true} {
		s := m.Open(m.Dealer())
		item := s.Do(s.Registry.PlanRegistration(t.Context(), registry.Registration{Goods: proto.CloneOf(goods)})).Item
		p := Must(s.Registry.PlanCorrection(t.Context(), stock.Target{Item: item}, registry.Correction{Is: "report=GIA:2300000018"}))
		WantEqual(t, "warned",
			slices.ContainsFunc(p.Warnings, func(w business.Warning) bool { return w.Code == registry.OldNumberStays }), contested)
		Must(s.Registry.PlanVoid(t.Context(), stock.Target{Item: item}, custodyv1.VoidReason_VOID_REASON_MISTAKE))
	}
}
