package registry

import (
	"context"
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// This file finds out whether a fix adds to goods that others have owned before.

// growthPercentMax is how much a fix may add to bought goods without a question. Two scales can differ by that much.
const growthPercentMax = 2

// addedToBoughtGoods says in a clause what a draft adds to goods with an earlier owner, or returns "". A raise below the
// limit counts together with the business's earlier fixes of the item.
func (s *Service) addedToBoughtGoods(ctx context.Context, r *record, d *draft) (string, error) {
	if r.Goods.Raw().View.Amendable || r.growth(r.goods, d, 0) == "" {
		return "", nil
	}
	beforeFixes, err := s.book.WrongGoods()
	if err != nil {
		return "", err
	}
	added := r.growth(r.goods, d, growthPercentMax)
	for _, earlier := range beforeFixes[r.Item] {
		if inAll := r.growth(earlier, d, growthPercentMax); added == "" && inAll != "" {
			added = "with your earlier fixes, " + inAll
		}
	}
	if added == "" {
		return "", nil
	}
	isBought, err := s.hasEarlierOwner(ctx, r)
	if err != nil || !isBought {
		return "", err
	}
	return added, nil
}

// growth says in a clause what a draft has more of than some goods, by more than a percentage. It returns "" if the
// draft costs no part its origin, since then nothing is added that readers would be told of.
//
// It leaves out the weight of one stone, and that of the parts of a piece. Readers see both values of such a fix.
func (r *record) growth(was *custodyv1.ItemRegister, d *draft, percent uint64) string {
	const single, piece = custodyv1.Form_FORM_SINGLE, custodyv1.Form_FORM_PIECE
	now := d.goods
	preview := provenance.PreviewRevision(r.goods, now, d.dropped)
	if preview.KeepsOriginOf(0) {
		return ""
	}
	wasMass, nowMass := was.Mass.GetMicrograms(), now.Mass.GetMicrograms()
	wasCount, nowCount := uint64(max(was.Count, 1)), uint64(max(now.Count, 1))
	switch {
	case now.Form == piece && exceeds(nowCount, wasCount, percent):
		return fmt.Sprintf("the count goes from %d to %d", wasCount, nowCount)
	case now.Form == piece:
		for i, line := range was.Bill {
			after := preview.LineAfter(i + 1)
			if after == 0 || after > len(now.Bill) || preview.KeepsOriginOf(i+1) {
				continue
			}
			if shifted := r.grownShare(line, now.Bill[after-1], percent); shifted != "" {
				return shifted
			}
		}
		return ""
	case was.Form == single && now.Form != single && r.goods.Form == single:
		return "one stone becomes a parcel"
	case now.Form != single && exceeds(nowMass, wasMass, percent):
		from, to := r.weights(wasMass, nowMass, now.Material)
		return "the weight goes from " + from + " to " + to
	}
	return r.grownShare(typedgoods.AsLine(was), typedgoods.AsLine(now), percent)
}

// grownShare names a known origin of mixed goods that has gained in both weight and share, or returns "".
func (r *record) grownShare(was, now *custodyv1.BillLine, percent uint64) string {
	before, after := typedgoods.MainSources(was), typedgoods.MainSources(now)
	for _, c := range after {
		old := weightOfSource(before, c)
		if c.Kind == unknownOrigin || old == 0 || !exceeds(c.Micrograms, old, percent) {
			continue
		}
		// Rounding moves a share by some millionths.
		const rounding = 1e-5
		oldShare, newShare := float64(old)/float64(totalWeight(before)), float64(c.Micrograms)/float64(totalWeight(after))
		if newShare > oldShare*(1+rounding+float64(percent)/100) {
			from, to := r.weights(old, c.Micrograms, now.Material)
			return "the share of the origin " + typedgoods.OriginName(c) + " goes from " + from + " to " + to
		}
	}
	return ""
}

// exceeds reports whether an amount is more than a percentage above another. Masses are too small to overflow.
func exceeds(now, was, percent uint64) bool { return now*100 > was*(100+percent) }

// sameSource reports whether two components have the same origin, whatever their metals and weights.
func sameSource(a, b *custodyv1.OriginComponent) bool {
	a = proto.CloneOf(a)
	a.Metal, a.Micrograms = b.Metal, b.Micrograms
	return proto.Equal(a, b)
}

// weightOfSource returns how much of a component's metal, or of its stones, a list has from the same origin.
func weightOfSource(list []*custodyv1.OriginComponent, like *custodyv1.OriginComponent) (micrograms uint64) {
	for _, c := range list {
		if c.Metal == like.Metal && sameSource(c, like) {
			micrograms += c.Micrograms
		}
	}
	return micrograms
}

func totalWeight(list []*custodyv1.OriginComponent) (micrograms uint64) {
	for _, c := range list {
		micrograms += c.Micrograms
	}
	return micrograms
}

// hasEarlierOwner reports whether the ledger has an owner of the goods, or of what went into them, before the business.
func (s *Service) hasEarlierOwner(ctx context.Context, r *record) (bool, error) {
	// A chain ends with today's owners. For sold goods those are the business and its customer.
	present := max(len(r.outermost().GetTitle().GetShares()), 1)
	if s.core.SoldToCustomer(r.outermost()) {
		present++
	}
	isLonger := func(chain summary.Chain) bool { return len(chain.Owners) > present || len(chain.Pooled) > present }
	for _, part := range r.Goods.RawSummary().Parts {
		if slices.ContainsFunc(part.Chains, isLonger) {
			return true, nil
		}
	}

	// A chain does not tell apart owners of one role and country before a melt, but the book has the purchases.
	sources, err := s.core.Lineage.SourcesOf(ctx, r.Record())
	if err != nil {
		return false, err
	}
	trades, err := s.core.Lineage.TradesBehind(sources)
	return slices.ContainsFunc(trades, func(t book.Trade) bool { return t.Purchase && t.WithMember() }), err
}
