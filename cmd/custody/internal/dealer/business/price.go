package business

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
)

// Codes about prices.
const (
	BadPrice        fault.Code = "bad-price"         // an error
	PriceNotTotaled fault.Code = "price-not-totaled" // a warning
)

// DayIn words a date of the form 2027-01-31 for a locale that Signs has returned.
func DayIn(signs format.Locale, date string) string {
	if signs == "" {
		return date
	}
	return signs.DayText(date)
}

// Signs returns the locale that writes the prices in a sentence: $1,500 on the page, and 1500 USD elsewhere.
func (s *Business) Signs() format.Locale {
	if s.WithSigns {
		return s.Locale()
	}
	return ""
}

const MomentLayout = "2006-01-02 15:04"
