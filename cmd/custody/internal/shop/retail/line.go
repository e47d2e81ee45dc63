package retail

import (
	"cmp"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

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

// IsAllOf is IsWhole for an item.
func IsAllOf(part *custodyv1.Portion, item *stock.Item) bool {
	return IsWhole(part, item.Raw().View.GetMatter())
}
