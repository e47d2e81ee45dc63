package holding

import (
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Like returns the lines with the same materials and natures as an item, or all if the item is not among them.
func Like(shelf []*stock.Item, item ledger.ItemID) []*stock.Item {
	at := slices.IndexFunc(shelf, func(l *stock.Item) bool { return l.ID == item })
	if at < 0 {
		return shelf
	}
	want := kinds(shelf[at])
	return slices.DeleteFunc(slices.Clone(shelf), func(l *stock.Item) bool { return !slices.Equal(kinds(l), want) })
}

func kinds(l *stock.Item) (all []string) {
	for _, p := range materials(l.Raw().Goods).Parts {
		if m := p.Matter; m.Material == custodyv1.Material_MATERIAL_METAL {
			all = append(all, telling.AlloyName(m))
		} else if !p.Unlisted {
			all = append(all, fmt.Sprint(m.Material, m.Species, m.Nature))
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// Registered returns a delivery's materials from the book, without origins. It works for a canceled delivery too.
func (x *Deliveries) Registered(delivery ledger.ItemID) (*summary.Summary, error) {
	lines, err := x.finder.stock.Items(book.WithID(delivery))
	if len(lines) == 0 {
		return materials(nil), err
	}
	return materials(lines[0].Raw().Goods), err
}

func materials(g *custodyv1.ItemRegister) *summary.Summary {
	if g == nil {
		return &summary.Summary{}
	}
	s := &summary.Summary{Matter: telling.MatterOf(g)}
	for _, line := range g.Bill {
		s.Parts = append(s.Parts, summary.Part{Matter: telling.MatterOf(line)})
	}
	if g.BillIncomplete {
		unlisted := summary.Part{Unlisted: true}
		unlisted.Matter.Material = custodyv1.Material_MATERIAL_OTHER
		s.Parts = append(s.Parts, unlisted)
	} else if s.Parts == nil {
		s.Parts = []summary.Part{{Matter: s.Matter}}
	}
	return s
}
