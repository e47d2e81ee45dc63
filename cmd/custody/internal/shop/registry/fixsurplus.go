package registry

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// This file plans the two ways to record more goods than their earlier owners had.

// GoodsAdded is the code of the warning that a fix adds to goods which others have owned before.
const GoodsAdded fault.Code = "goods-added"

// division is the wanted goods of a fix as two items.
type division struct {
	kept    *draft                  // the item, with every fixed value but its greater amount
	surplus *custodyv1.ItemRegister // of unknown origin
}

// settleSurplus returns what the item itself is to become. If the draft adds to bought goods, it plans the way that the
// fix names, or else asks for one.
func (s *Service) settleSurplus(ctx context.Context, r *record, d *draft, f Fix) (*draft, error) {
	added, err := s.addedToBoughtGoods(ctx, r, d)
	if err != nil || added == "" {
		return d, err
	}
	parts := s.divide(r, d)
	if f.Surplus == SurplusAsOwn {
		if parts == nil {
			return nil, fault.New(NotFixable, "surplus",
				"what this fix adds to %s cannot be an item of its own; fix the record instead, or fix one value at a time", r.Goods.Label)
		}
		r.surplus, err = s.planSurplus(ctx, r, parts.surplus, f.SurplusOrigin)
		return parts.kept, err
	}

	mark, err := s.markSentence(r)
	if err != nil {
		return nil, err
	}
	clause := "this adds to goods that others have owned before you (" + added + "). " + mark
	if f.Surplus == "" {
		question := &SurplusQuestion{
			Question: "This fix adds to " + r.Goods.Label + ", which others have owned before you: " + added + ". How should that be recorded?",
		}
		if parts != nil {
			clause += " You can instead fix this item by itself, and register the surplus as your own goods."
			question.TakesOrigin = originName(parts.surplus) != ""
			question.Ways = append(question.Ways, Choice{
				Value: string(SurplusAsOwn), Label: "Register the surplus as my own goods",
				Detail: r.Goods.Label + " keeps its origin and its earlier owners. A new item of your own stock gets the surplus: " +
					r.nameOf(parts.surplus) + ". Its origin is unknown unless you state one.",
			})
		}
		question.Ways = append(question.Ways, Choice{Value: string(SurplusOnRecord), Label: "Fix the record", Detail: mark})
		r.questions.Surplus = question
	}
	r.isMarked = true
	r.Warn(business.Warning{Code: GoodsAdded, Field: "surplus", Routine: true}.About(r.Goods.Label, clause))
	return d, nil
}

// divide returns nil if the surplus of a draft cannot be an item of its own. That is so for goods that are sold or set,
// and for other shares of the origins within metal or within a piece.
func (s *Service) divide(r *record, d *draft) *division {
	if r.pieces != nil || !s.core.Owns(r.outermost()) {
		return nil
	}
	kept, err := r.withoutSurplus(d)
	if err != nil || r.growth(r.goods, kept, 0) != "" {
		return nil
	}

	// The surplus is like the wanted goods, without anything that the earlier owners have said of their past.
	like := proto.CloneOf(d.goods)
	like.Origin, like.OutsideIds, like.Model = nil, nil, 0
	like.ProcessedIn, like.CustomsOrigin, like.ExportedFrom = "", "", ""
	for _, line := range like.Bill {
		line.Origin = nil
	}
	if like.Description != nil {
		like.Description.PhotoSha256 = nil
	}
	amounts := typedgoods.Values{"count": ""}
	if more := int64(max(d.goods.Count, 1)) - int64(max(kept.goods.Count, 1)); more > 0 && kept.goods.Form != custodyv1.Form_FORM_BULK {
		amounts["count"] = fmt.Sprint(more)
		if d.goods.CountBasis == custodyv1.CountBasis_COUNT_BASIS_ESTIMATED && more > 1 {
			amounts["count"] = fmt.Sprint("~", more)
		}
	}
	if like.Form != custodyv1.Form_FORM_PIECE {
		if d.goods.Mass.GetMicrograms() <= kept.goods.Mass.GetMicrograms() {
			return nil
		}
		amounts["weight"] = typedgoods.ExactWeight(d.goods.Mass.Micrograms-kept.goods.Mass.Micrograms, like.Material)
	}
	surplus, _, err := typedgoods.Restate(like, amounts, nil)
	if err != nil || checkWanted(surplus) != nil {
		return nil
	}
	return &division{kept: kept, surplus: surplus}
}

// withoutSurplus returns a draft in which the item has no more of anything than its record says today.
func (r *record) withoutSurplus(d *draft) (*draft, error) {
	values := maps.Clone(d.values)
	if d.goods.Count > r.goods.Count {
		delete(values, "count")
	}
	if r.goods.Form == custodyv1.Form_FORM_PIECE {
		return r.draftOf(values)
	}
	if r.goods.Form == custodyv1.Form_FORM_SINGLE { // a parcel can have no numbers, but the one stone keeps its own
		for _, name := range append([]string{"count"}, typedgoods.NumberNames...) {
			delete(values, name)
		}
	}
	was, now := r.goods.Origin, d.goods.Origin
	isNew := func(c *custodyv1.OriginComponent) bool { return weightOfSource(was, c) == 0 }
	if r.goods.Material == custodyv1.Material_MATERIAL_METAL || len(was) == 1 || slices.ContainsFunc(now, isNew) {
		delete(values, "weight")
		return r.draftOf(values)
	}

	// Stones of several origins keep the lower weight of each origin.
	kept, err := r.draftOf(values)
	if err != nil {
		return nil, err
	}
	kept.goods.Mass = &custodyv1.Mass{Basis: custodyv1.MassBasis_MASS_BASIS_CALCULATED}
	for _, c := range kept.goods.Origin {
		c.Micrograms = min(c.Micrograms, weightOfSource(was, c))
		kept.goods.Mass.Micrograms += c.Micrograms
	}
	kept.goods.EqualPieces = false
	if kept.goods.Mass.Micrograms == r.goods.Mass.Micrograms {
		kept.goods.Mass, kept.goods.EqualPieces = r.goods.Mass, r.goods.EqualPieces
	}
	return kept, nil
}

// originName returns the name of the value that is the only origin of some goods, or "" for a piece of several parts.
func originName(goods *custodyv1.ItemRegister) string {
	switch {
	case goods.Form != custodyv1.Form_FORM_PIECE:
		return "origin"
	case len(goods.Bill) == 1:
		return typedgoods.LinePrefix(1) + "origin"
	}
	return ""
}

// planSurplus plans the registration of a surplus, with the origin that its owner states.
func (s *Service) planSurplus(ctx context.Context, r *record, goods *custodyv1.ItemRegister, origin string) (_ *planning.Plan, err error) {
	if origin = strings.TrimSpace(origin); strings.EqualFold(origin, "unknown") {
		origin = ""
	}
	if origin != "" {
		name := originName(goods)
		if name == "" {
			return nil, fault.New(fault.Invalid, "surplus-origin",
				"these pieces have several parts; leave the origin out, and give each part of the new item its origin afterward")
		}
		if goods, _, err = typedgoods.Restate(goods, typedgoods.Values{name: origin}, nil); err == nil {
			err = checkWanted(goods)
		}
		if err != nil {
			return nil, fault.New(fault.Invalid, "surplus-origin", "%v", err)
		}
	}
	goods.Acquisition = custodyv1.Acquisition_ACQUISITION_STOCK_BEFORE_JOINING
	number, err := s.surplusNumber(r.Goods.Stock)
	if err != nil {
		return nil, err
	}
	p, err := s.PlanRegistration(ctx, Registration{Goods: goods, Label: business.Label{Stock: number}, Discreet: r.sealed})
	if err != nil {
		return nil, err
	}
	stated := "of unknown origin"
	if origin != "" {
		stated = "with the origin " + typedgoods.ValuesOf(goods)[originName(goods)]
	}
	r.surplusChange = "the surplus (" + r.nameOf(goods) + ") becomes " + words.Join(" ", "the new item", number) + ", your own stock " + stated
	return p, nil
}

// surplusNumber returns a stock number that no goods have had, such as D-7-EXTRA2. Goods without a number get none.
func (s *Service) surplusNumber(stock string) (string, error) {
	if stock == "" {
		return "", nil
	}
	number := stock + "-EXTRA"
	for n := 2; ; n++ {
		holders, err := s.book.ItemsNumbered(number)
		if err != nil || len(holders) == 0 {
			return number, err
		}
		number = fmt.Sprint(stock, "-EXTRA", n)
	}
}

// nameOf describes goods with the weights in the shop's unit.
func (r *record) nameOf(goods *custodyv1.ItemRegister) string {
	unregistered := &records.Record{Copy: records.Unregistered(goods)}
	if !r.weighsInPennyweights() {
		return unregistered.Stone
	}
	return unregistered.NameIn(r.unit().Tag())
}
