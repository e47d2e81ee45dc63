package shop

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// InUnit returns the wording that has weights in the shop's unit.
func (v *visit) InUnit() telling.Tag {
	if v.unit == "" {
		v.unit = v.Shop.MetalUnit()
	}
	return v.unit.Tag()
}

// SpecsOf returns a line's Subtitle in the shop's unit.
func (v *visit) SpecsOf(l *stock.Item) string { return l.Subtitle(v.InUnit()) }

// namedItem is an item with the words that a form has for it.
type namedItem struct {
	*stock.Item
	What string // the shop's own name, followed by the Subtitle
}

// namedIn names an item with its weights in a unit. It returns nil for nil.
func namedIn(unit telling.Tag, l *stock.Item) *namedItem {
	if l == nil {
		return nil
	}
	return &namedItem{Item: l, What: words.Join(", ", words.OneLine(l.Name), l.Subtitle(unit))}
}
