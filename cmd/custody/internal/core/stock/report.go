package stock

import (
	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// ItemReport returns what list and show print of a described item.
func (item *Item) ItemReport() *format.ItemReport {
	goods := item.Goods.ItemRegister
	if goods.GetForm() == 0 && item.Summary.Current { // a final statement has only the weight and the count
		goods = withKind(goods, item.Summary.Matter)
	}
	r := format.NewItemReport(item.row.View, goods)
	r.Treated = item.Treatments()
	r.Route = item.Route
	r.AddConcerns(item.Concerns)
	if item.Summary.Current {
		r.AddSummary(item.Summary.Summary)
		r.SetChecked(string(item.Summary.Basis), item.Summary.Basis.Text())
	}
	return r
}

// AddEvidence adds to the item's report the gradings and amendments of its record, if that was verified.
func (item *Item) AddEvidence(r *format.ItemReport) {
	if item.Summary.Basis != "" {
		r.AddEvidence(item.Summary.Summary, item.entries)
		r.LacksLateNews = item.Summary.LacksLateNews()
	}
}

// LedgerState says in a few words what is special about the item on the ledger, such as "sent (memo)".
func (item *Item) LedgerState() string {
	return format.NewItemReport(item.row.View, item.row.Goods).StateText()
}

// withKind returns a copy of goods that says what kind of goods they are.
func withKind(goods *custodyv1.ItemRegister, m rules.Matter) *custodyv1.ItemRegister {
	g := proto.CloneOf(goods)
	g.Material = m.Material
	g.Form = m.Form
	g.Nature = m.Nature
	g.Stage = m.Stage
	g.Mass.Basis = m.Basis
	g.CountBasis = m.CountBasis
	if m.Mass == g.Mass.Micrograms {
		for _, c := range m.Composition {
			g.Composition = append(g.Composition, &custodyv1.Constituent{Metal: c.Metal, Micrograms: c.Micrograms})
		}
	}
	return g
}

// GoodsWithSetItems returns the Goods of a piece with the items that are set in it as further lines of its bill of
// materials. The bill is incomplete if the book lacks one of those items.
func (item *Item) GoodsWithSetItems() Goods {
	setCount := len(item.row.View.GetMatter().GetChildren())
	if setCount == 0 {
		return item.Goods
	}
	whole := item.recordedParts()
	goods := proto.CloneOf(whole.Goods)
	goods.BillIncomplete = goods.BillIncomplete || len(whole.Parts) < setCount
	for _, part := range whole.Parts {
		g := part.Goods
		if g.Form == custodyv1.Form_FORM_PIECE {
			hasSetItems := len(part.View.GetMatter().GetChildren()) > 0
			goods.Bill = append(goods.Bill, g.Bill...)
			goods.BillIncomplete = goods.BillIncomplete || g.BillIncomplete || hasSetItems
			continue
		}
		goods.Bill = append(goods.Bill, &custodyv1.BillLine{
			Material: g.Material, Form: g.Form, Nature: g.Nature, Stage: g.Stage, Mass: g.Mass, Count: g.Count,
			Description: g.Description, Composition: g.Composition, Treatments: g.Treatments, Origin: g.Origin,
		})
	}
	return Goods{goods}
}

// OriginNotes returns what the fixes in the record mean for the origin. It returns nil unless the item is described.
func (item *Item) OriginNotes() telling.OriginNotes {
	if item == nil || item.recorded == nil {
		return nil
	}
	return telling.OriginNotesOf(item.recorded.Summary)
}
