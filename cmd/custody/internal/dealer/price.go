package dealer

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/money"
)

// Codes about prices.
const (
	BadPrice        fault.Code = "bad-price"         // an error
	PriceNotTotaled fault.Code = "price-not-totaled" // a warning
)

// WarnIfRate warns of a price that is still a rate after money.Price.For.
func (p *Plan) WarnIfRate(field string, price money.Price) {
	if price.Is(money.Each, money.PerCarat, money.PerGram) {
		p.Warn(Warning{
			Code: PriceNotTotaled, Field: field, Routine: true,
			Message: price.String() + " gives no total for " + p.Line.Title() + ", so your sums leave it out. A total price would count.",
		})
	}
}
