package registry

import (
	"context"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// Fixable is what a Fix can change of an item.
type Fixable struct {
	Values typedgoods.Values // the present ones
	// Limit says why no value can change, and what to do. It is empty if all can.
	Limit string
	// Hint says where to fix the items that are set in a piece.
	Hint string
}

// Fixable returns what a form should offer.
func (s *Service) Fixable(ctx context.Context, t stock.Target) (*Fixable, error) {
	r, err := s.readRecord(ctx, t)
	if err != nil {
		return nil, err
	}
	f := &Fixable{Values: typedgoods.ValuesOf(r.told()), Hint: s.setItemsHint(r)}
	if err := s.checkRevisable(r); err != nil {
		f.Limit = err.Error() + "."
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
