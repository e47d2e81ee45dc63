package registry

import (
	"context"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Fixable is what a Fix can change of an item.
type Fixable struct {
	Values typedgoods.Values // the present ones
	// Limit says why only some values can change, and what to do about the others. It is empty if all can.
	Limit string

	// Hint says where to fix the items that are set in a piece, unless Limit does.
	Hint string
	// Revises says that rules version 5 is in force.
	Revises bool

	names map[string]bool
}

// Has reports whether a value can change.
func (f *Fixable) Has(name string) bool { return f.Limit == "" || f.names[name] }

// Fixable returns what a form should offer. With a Limit, those are the values that mildSteps and keepKarats can change.
func (s *Service) Fixable(ctx context.Context, t stock.Target, addedLines int) (*Fixable, error) {
	r, err := s.readRecord(ctx, t)
	if err != nil {
		return nil, err
	}
	f := &Fixable{Values: typedgoods.ValuesOf(r.told()), Revises: r.revises, names: map[string]bool{}}
	if r.revises {
		f.Hint = s.setItemsHint(r)
		if err := s.checkRevisable(r); err != nil {
			f.Limit = err.Error() + "."
		}
		return f, nil
	}
	if err := s.checkRestatable(r); fault.CodeOf(err) == NotFixable {
		f.Limit = err.Error() + "."
	}
	if f.Limit != "" {
		f.Limit = words.Join(" ", f.Limit, s.setItemsHint(r))
	}
	allow := func(can bool, prefix string, names ...string) {
		for _, name := range names {
			f.names[prefix+name] = f.names[prefix+name] || can
		}
	}
	g, v := r.goods, r.Goods.Raw().View
	isOwn := s.core.Owns(v) && len(v.Within) == 0
	allow(telling.IsStone(g.Material), "", "nature", "treatments")
	allow(isOwn && g.Mass == nil, "", "weight")
	allow(isOwn && g.BillIncomplete, "", "bill-incomplete")
	allow(isOwn && s.mayCorrect(v), "",
		slices.Concat(typedgoods.GradeNames, typedgoods.NumberNames, typedgoods.PlaceNames, []string{"hs", "origin"})...)
	for i, line := range g.Bill {
		prefix := typedgoods.LinePrefix(i + 1)
		allow(telling.IsStone(line.Material), prefix, "nature", "treatments")
		allow(isOwn && line.Mass == nil, prefix, "weight")
		allow(isOwn && line.Form == custodyv1.Form_FORM_BULK, prefix, "count")
		allow(isOwn && line.Metal != 0 && line.FinenessPermyriad == 0, prefix, "material")
	}
	for line := range metalsOf(r.goods) {
		allow(s.isFrozen(ctx, r), "", materialName(line))
	}
	for i := range addedLines {
		allow(isOwn && g.BillIncomplete, typedgoods.LinePrefix(len(g.Bill)+i+1), typedgoods.MatterNames...)
	}
	return f, nil
}

func (s *Service) setItemsHint(r *record) string {
	var parts []string
	for _, part := range r.Record().Parts {
		parts = append(parts, s.core.ItemName(part.ID))
	}
	if parts == nil {
		return ""
	}
	return "For " + words.Some(parts, labelsMax, "or") + ", which it is made of, search for that number and fix it there."
}
