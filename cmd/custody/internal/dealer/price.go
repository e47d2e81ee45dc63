package dealer

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/money"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// pricedWeight returns the micrograms that a price by weight applies to. Only loose stones go by the carat.
func pricedWeight(price money.Price, row *book.Row) uint64 {
	if price.Is(money.PerGram) {
		return row.View.GetMatter().GetMicrograms()
	}
	return row.Micrograms
}

// notInTotal says how many prices a sum leaves out, or returns "".
func notInTotal(sum money.Sum) string {
	if sum.Omitted == 0 {
		return ""
	}
	return telling.Count(sum.Omitted, "unclear price") + " not added up"
}
