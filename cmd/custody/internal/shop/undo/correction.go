package undo

import (
	"context"
	"maps"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
)

// correctBack plans the fix that gives an item the values that it had before a list corrected them.
func (r *planner) correctBack(ctx context.Context, l *Line) error {
	if l.step.Before == nil {
		return fault.New(NoReversal, "", "the list changed its description or weight on the ledger; import the right list, or correct the item")
	}
	item := stock.Target{Item: l.Item}
	now, err := r.registry.Values(ctx, item)
	if err != nil {
		return err
	}
	values := maps.Clone(l.step.Before)
	for name := range now {
		if _, had := values[name]; !had && strings.HasSuffix(name, ".material") {
			values[name] = ""
		}
	}
	b, err := r.registry.PlanFix(ctx, item, registry.Fix{Values: values, RecordOnly: true})
	switch {
	case fault.CodeOf(err) == registry.NothingToFix:
		return nil
	case err != nil:
		return err
	case b.Plans[0].Goods.Entry != l.step.Entry:
		return fault.New(UsedSince, "", "its record has changed since; correct the item instead")
	}
	p := b.Plans[0]
	p.Change().Notes = nil // the list's values are open again, not known to be wrong
	l.will("correct the record back", p)
	l.Caveat = "Its history keeps both corrections."
	for _, w := range b.Warnings {
		if w.Code != planning.Irreversible {
			l.Caveat += " " + w.Message
		}
	}
	return p.Obstacle
}
