package shop

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/stock"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// InUnit returns the wording that has weights in the shop's unit.
func (v *visit) InUnit() telling.Tag {
	if v.unit == "" {
		v.unit = v.Dealer.MetalUnit()
	}
	return v.unit.Tag()
}

// SpecsOf returns a line's Specs in the shop's unit.
func (v *visit) SpecsOf(l *stock.Item) string { return l.SpecsIn(v.InUnit()) }
