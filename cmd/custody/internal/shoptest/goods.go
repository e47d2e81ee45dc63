package shoptest

import (
	"context"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Lot registers a made-up parcel of diamonds of 0.01 ct each.
func Lot(s *Shop, number string, count uint32) (*planning.Plan, error) {
	g := apitest.Stone()
	g.Form = custodyv1.Form_FORM_COUNTED_PARCEL
	g.Count = count
	g.CountBasis = custodyv1.CountBasis_COUNT_BASIS_COUNTED
	g.Mass.Micrograms = 2_000 * uint64(count)
	g.Origin[0].Micrograms = g.Mass.Micrograms
	return s.Registry.PlanRegistration(context.Background(), registry.Registration{Goods: g, Label: business.Label{Stock: number}})
}

// RingOf is the assembly of a ring with five stones of a parcel.
func RingOf(parcel ledger.ItemID, number string) workshop.Transformation {
	return workshop.Transformation{
		Process: custodyv1.Process_PROCESS_ASSEMBLE, Items: []ledger.ItemID{parcel}, Add: []string{"gold 18k 4g"},
		Take: map[ledger.ItemID]*custodyv1.Portion{parcel: {Count: 5}}, Label: business.Label{Stock: number},
	}
}

// Melee registers a parcel of 200 stones.
func (s *Shop) Melee(t *testing.T, number string) stock.Target {
	goods := apitest.Stone()
	goods.CountBasis = custodyv1.CountBasis_COUNT_BASIS_COUNTED
	goods.Form, goods.Count = custodyv1.Form_FORM_COUNTED_PARCEL, 200
	return s.Do(s.Registry.PlanRegistration(t.Context(), registry.Registration{Goods: goods, Label: business.Label{Stock: number}}))
}

// Take takes stones out of the parcel with a code.
func (s *Shop) Take(t *testing.T, code string, count uint32) {
	parcel := Must(s.Fresh().Stock.ResolveItem(t.Context(), code))
	s.Do(s.Workshop.PlanTake(t.Context(), parcel, &custodyv1.Portion{Count: count}, business.Label{}))
}

// UnweighedGold and HeatedRuby are goods for PlanGoods.
const (
	UnweighedGold = "gold 18k"
	HeatedRuby    = "material=gem species=ruby nature=natural stage=polished mass=1ct origin=MZ treatments=H@2020"
)

// PlanGoods plans the registration of typed goods.
func (s *Shop) PlanGoods(is string, bill ...string) (*planning.Plan, error) {
	return s.Registry.PlanRegistration(context.Background(),
		Must(registry.ParseRegistration(typedgoods.Fields{"is": is, "acquired": "produced"}, bill...)))
}

// Matter syncs, and returns what an item is.
func (s *Shop) Matter(t stock.Target) *custodyv1.MatterView {
	return Must(s.Fresh().Stock.Item(t.Item)).Raw().View.Matter
}

// SetInPiece assembles a piece of a stone and typed material.
func (s *Shop) SetInPiece(stone stock.Target, add string) stock.Target {
	ctx := context.Background()
	p := Must(s.Workshop.PlanTransform(ctx, workshop.Transformation{
		Process: custodyv1.Process_PROCESS_ASSEMBLE, Items: []ledger.ItemID{stone.Item}, Add: []string{add},
	}))
	return stock.Target{Item: Must(s.Commit(ctx, "", p))[0].Made()[0]}
}

// Jointly drafts a plan, and has the others countersign and record it.
func (s *Shop) Jointly(p *planning.Plan, others ...*Shop) (recorded ledger.EventID) {
	ctx := context.Background()
	draft := Must(s.Outbox.Execute(ctx, outbox.Operation{
		Plan: planning.Planned(p), Decide: outbox.AcceptAll, Cosign: &outbox.Cosigning{ByFile: true},
	})).Draft
	for _, other := range others {
		received := Must(other.Outbox.Drafts.ReadDraft(Must(business.EncodeDraft(draft))))
		if last := Must(other.Outbox.Drafts.Countersign(received)); last != nil {
			recorded = Must(other.Commit(ctx, "", last))[0].Receipt.Event
		}
		draft = received.Draft
	}
	return recorded
}

// OriginDocument returns a made-up document about origin.
func OriginDocument(kind custodyv1.DocumentKind, issuer, countries string) origin.Document {
	return origin.Document{
		Kind: kind, SHA256: make([]byte, 32), Claims: []string{"origin"}, Issuer: issuer, Number: "no. 7/a", Countries: countries,
	}
}
