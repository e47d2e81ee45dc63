package registry

import (
	"context"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Fewer stones of the same weight are larger stones, so a restatement of the count would end the parcel's origin.
// A count that was only estimated may be replaced by a weighing, though, which keeps the origin. A recount therefore
// restates the old count as an estimate, and then records the new count.

// beforeRecount returns the goods of the first step of a recount, or nil if the fix is no recount or gains nothing by
// being one. Only the holder of a loose parcel can record the second step.
func (s *Service) beforeRecount(x *itemFix) *custodyv1.ItemRegister {
	const parcel, estimated = custodyv1.Form_FORM_COUNTED_PARCEL, custodyv1.CountBasis_COUNT_BASIS_ESTIMATED
	isAtHand := x.pieces == nil && s.core.Holds(x.Goods.Raw().View)
	countsFewer := x.public.Form == parcel && x.signed.Form == parcel && x.signed.Count < x.public.Count && x.signed.CountBasis != estimated
	if !isAtHand || !countsFewer || provenance.PreviewRevision(x.public, x.signed, nil).KeepsOriginOf(0) {
		return nil
	}
	goods := proto.CloneOf(x.signed)
	goods.Count = x.public.Count
	goods.CountBasis = estimated
	goods.EqualPieces = false
	if !provenance.PreviewRevision(x.public, goods, nil).KeepsOriginOf(0) {
		return nil
	}
	return goods
}

// recount plans both steps as one group. present is the item's record, and estimate is from beforeRecount.
func (s *Service) recount(ctx context.Context, x *itemFix, present, estimate *custodyv1.ItemRegister, lot *Lot) error {
	counting := &custodyv1.Reweigh{Item: proto.CloneOf(x.Ref()), Mass: x.signed.Mass, Count: x.signed.Count}
	x.remarks = append(x.remarks, "This is a recount, so the goods keep their origin.")
	if sameGoods(present, estimate) { // the count is an estimate already
		x.SetBody(counting)
		x.harmless = true
		return nil
	}

	// Buyers see only what the restatement changes.
	x.signed = estimate
	wanted := proto.CloneOf(x.wanted)
	wanted.Count = estimate.Count
	x.changes = summary.ChangesOf(provenance.PreviewRevision(x.goods, wanted, nil))
	if err := s.restate(ctx, x, nil, lot); err != nil {
		return err
	}
	x.Then(x.Step(counting, x.Item))
	x.undoable = false
	return nil
}
