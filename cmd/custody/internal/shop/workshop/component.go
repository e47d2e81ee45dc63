package workshop

import (
	"fmt"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Component is a line of a piece's bill, an item that is set in it, or a line of metal in a mounting that is set in it.
type Component struct {
	Key  string // names it in a request: the line's number, the item's id, or both with a colon between
	Name string

	line uint32
	item ledger.ItemID
	mass uint64
}

// IsMetal selects components, as telling.IsStone does.
func IsMetal(m custodyv1.Material) bool { return m == metal }

// Components lists those of one of the pieces of an item whose material fits.
func (s *Service) Components(piece *records.Record, fits func(custodyv1.Material) bool) (all []Component) {
	for i, line := range BillOfOne(piece.View.GetMatter()) {
		if fits(line.Material) {
			all = append(all, Component{Key: fmt.Sprint(i + 1), Name: format.Name(line), line: uint32(i + 1), mass: line.Mass.GetMicrograms()})
		}
	}
	for _, part := range piece.Parts {
		m, label := part.View.GetMatter(), s.core.ItemName(part.ID)
		if fits(m.GetMaterial()) {
			all = append(all, Component{Key: part.ID.String(), Name: part.Stone + " (" + label + ")", item: part.ID, mass: m.GetMicrograms()})
			continue
		}
		for i, line := range m.GetBill() {
			if line.Material == metal && fits(metal) {
				all = append(all, Component{
					Key: fmt.Sprint(part.ID, ":", i+1), Name: format.Name(line) + " (" + label + ")",
					item: part.ID, line: uint32(i + 1), mass: line.Mass.GetMicrograms(),
				})
			}
		}
	}
	return all
}

// BillOfOne returns the bill of a piece, or of one of several equal pieces.
func BillOfOne(m *custodyv1.MatterView) []*custodyv1.BillLine {
	if m.GetCount() > 1 {
		return billOfSome(m, 1)
	}
	return m.GetBill()
}

// component returns the one that has a key or stock number. An empty key stands for the only one that fits.
func (j *job) component(field, key string, fits func(custodyv1.Material) bool) (Component, error) {
	all := j.Components(j.plan.Record(), fits)
	if len(all) == 0 {
		return Component{}, fault.New(fault.Invalid, "", "the record of %s lists no %s; name another part, or correct the record first", j.plan.Goods.Title(), field)
	}
	var found []Component
	var choices []string
	for _, c := range all {
		name := c.Key
		if c.line == 0 {
			name = j.core.ItemName(c.item)
		} else if c.item != (ledger.ItemID{}) {
			name = fmt.Sprint(j.core.ItemName(c.item), ":", c.line)
		}
		if key == "" || key == c.Key || strings.EqualFold(key, name) {
			found = append(found, c)
		}
		choices = append(choices, name+" for "+c.Name)
	}
	if len(found) != 1 {
		return Component{}, fault.New(fault.Missing, field, "say which %s: %s", field, strings.Join(choices, "; "))
	}
	return found[0], nil
}

// ComponentsOf is Components for a form that asks which part of a piece to work on.
func (s *Service) ComponentsOf(piece *stock.Item, fits func(custodyv1.Material) bool) []Component {
	whole, _ := s.core.Records.WithParts(piece.Raw().Copy, 0) // the plan reads the parts again, and reports the error
	return s.Components(whole, fits)
}

// RecordedBill returns BillOfOne for a form. Its lines have the record's numbers and values, since an event names them.
func RecordedBill(piece *stock.Item) []*custodyv1.BillLine {
	return BillOfOne(piece.Raw().View.GetMatter())
}
