package retail

import (
	"cmp"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// GoodsText describes a part of a row's goods, and says nothing of the rest. A nil part is all of them.
func GoodsText(row *book.Row, part *custodyv1.Portion) string {
	if part == nil || row.Goods == nil {
		return row.Stone
	}
	g := proto.CloneOf(stock.CorrectedGoods(row))
	g.Mass, g.Count = &custodyv1.Mass{Micrograms: part.Micrograms}, part.Count
	if g.Form == custodyv1.Form_FORM_PIECE && g.Count > 1 && part.Micrograms > 0 {
		return telling.Goods(telling.MatterOf(g)) + ", " + telling.TagWeight(part.Micrograms, g.Material) + " in all"
	}
	if g.Form == custodyv1.Form_FORM_COUNTED_PARCEL && g.Count == 1 {
		g.Form = custodyv1.Form_FORM_SINGLE
	}
	if g.Material != custodyv1.Material_MATERIAL_METAL {
		return words.OneLine(format.Name(g))
	}
	name := telling.AlloyName(telling.MatterOf(stock.CorrectedGoods(row))) + " " + telling.TagWeight(part.Micrograms, g.Material)
	if g.Count > 1 {
		return telling.Count(int(g.Count), "piece") + ", " + name + " in all"
	}
	return name
}

// LinePrice returns the total of a line, and the price itself if that is by weight or each. A total is rounded
// once for each line, half a cent up. It is empty if the price cannot be read or does not fit the goods.
func LinePrice(price money.Price, part *custodyv1.Portion, row *book.Row) (rate, total money.Price) {
	count, micrograms := row.View.GetMatter().GetCount(), book.PricedWeight(price, row)
	if part != nil {
		if count = part.Count; micrograms > 0 {
			micrograms = part.Micrograms
		}
		if count == 0 && price.Is(money.Each) {
			return money.Price{}, money.Price{}
		}
	}
	if total = price.For(count, micrograms); !total.Is(money.Total) {
		return money.Price{}, money.Price{}
	}
	if !price.Is(money.Total) {
		rate = price
	}
	return rate, total
}

// IsWhole reports whether a part is all of the goods, as in a list that gives a quantity for every row.
func IsWhole(part *custodyv1.Portion, m *custodyv1.MatterView) bool {
	count := m.GetCount()
	if m.GetForm() == custodyv1.Form_FORM_PIECE || m.GetForm() == custodyv1.Form_FORM_SINGLE {
		count = max(count, 1)
	}
	return cmp.Or(part.GetMicrograms(), m.GetMicrograms()) == m.GetMicrograms() && cmp.Or(part.GetCount(), count) == count
}
