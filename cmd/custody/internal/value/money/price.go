// Package money has prices and their sums. Amounts are exact hundredths of a currency.
package money

import (
	"cmp"
	"database/sql"
	"database/sql/driver"
	"fmt"
	"math/bits"
	"slices"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
)

// CentsMax is the largest amount of one price.
const CentsMax = 1<<50 - 1

// Unit is what a price is for. Its value ends the price's text.
type Unit string

// The units.
const (
	Total    Unit = ""
	Each     Unit = " each"
	PerCarat Unit = "/ct"
	PerGram  Unit = "/g"
)

// size returns the pieces or micrograms in a unit.
func (u Unit) size() uint64 {
	switch u {
	case PerCarat:
		return parse.MicrogramsPerCarat
	case PerGram:
		return 1_000_000
	}
	return 1
}

// CountIn returns how often the unit is in some goods. It is 0 for a unit of weight if the weight is not known.
func (u Unit) CountIn(pieces uint32, micrograms uint64) float64 {
	switch u {
	case PerCarat, PerGram:
		return float64(micrograms) / float64(u.size())
	case Each:
		return float64(max(pieces, 1))
	}
	return 1
}

// Price is an amount of a currency for a Unit, or free text from a book or a released script, which has no amount.
// The zero value is no price. A price keeps its text, whose hash may be on the ledger; == compares that text.
type Price struct {
	text  string
	cents uint64
	code  int // offset of the currency in text; 0 for free text
}

// New returns a total. Above CentsMax it is free text.
func New(cents uint64, currency string) Price { return Stored(Decimal(cents) + " " + currency) }

// Decimal writes an amount, with cents only if there are some.
func Decimal(cents uint64) string {
	return strings.TrimSuffix(fmt.Sprintf("%d.%02d", cents/100, cents%100), ".00")
}

// Stored returns the price whose String is text. Anything but the forms that Parse returns is free text.
func Stored(text string) Price {
	amount, rest, _ := strings.Cut(text, " ")
	whole, decimals, _ := strings.Cut(amount, ".")
	if whole == "" || len(decimals) > 2 || len(rest) < 3 || strings.Trim(rest[:3], "ABCDEFGHIJKLMNOPQRSTUVWXYZ") != "" {
		return Price{text: text}
	}
	cents, err := strconv.ParseUint(whole+(decimals + "00")[:2], 10, 64)
	if err != nil || cents > CentsMax || !slices.Contains([]Unit{Total, Each, PerCarat, PerGram}, Unit(rest[3:])) {
		return Price{text: text}
	}
	return Price{text, cents, len(amount) + 1}
}

func (p Price) String() string { return p.text }

// IsZero reports whether there is no price. "0 EUR" is one.
func (p Price) IsZero() bool { return p.text == "" }

// Is reports whether p is an amount for one of the units.
func (p Price) Is(units ...Unit) bool { return p.code > 0 && slices.Contains(units, p.unit()) }

func (p Price) unit() Unit { return Unit(p.text[p.code+3:]) }

// Currency returns the ISO 4217 code, or "" if p has no amount.
func (p Price) Currency() string {
	if p.code == 0 {
		return ""
	}
	return p.text[p.code : p.code+3]
}

// Number returns the amount as it is written, or "" if p has none.
func (p Price) Number() string { return p.text[:max(p.code-1, 0)] }

// CentsIn returns the amount, if p is a total in the currency.
func (p Price) CentsIn(currency string) (cents uint64, ok bool) {
	if !p.Is(Total) || p.Currency() != currency {
		return 0, false
	}
	return p.cents, true
}

// Cents returns the amount, if p is a total.
func (p Price) Cents() (cents uint64, ok bool) { return p.CentsIn(p.Currency()) }

// Equal reports whether two prices are the same, however their decimals are written.
func (p Price) Equal(q Price) bool { return p.WithCents() == q.WithCents() }

// WithCents returns p written with two decimals.
func (p Price) WithCents() Price {
	if p.code == 0 {
		return p
	}
	return Stored(fmt.Sprintf("%d.%02d %s", p.cents/100, p.cents%100, p.text[p.code:]))
}

// Per returns the amount of a total as a price for the unit. It returns any other price unchanged.
func (p Price) Per(u Unit) Price {
	if !p.Is(Total) {
		return p
	}
	return Stored(p.text + string(u))
}

// For returns the total for goods of a count and a weight. If there is none, because p is free text, the weight is
// missing or the total is too large, it returns p.
func (p Price) For(count uint32, micrograms uint64) Price {
	switch {
	case p.Is(Total):
		return p.scaled(1, 1)
	case p.Is(PerCarat, PerGram) && micrograms > 0:
		return cmp.Or(p.scaled(micrograms, p.unit().size()), p)
	}
	return p.Times(count)
}

// Times is For for a price of each piece. It returns any other price unchanged.
func (p Price) Times(count uint32) Price {
	if !p.Is(Each) {
		return p
	}
	return cmp.Or(p.scaled(uint64(max(count, 1)), 1), p)
}

// Share returns part/whole of a total, or no price if p is not one or the result is out of range.
func (p Price) Share(part, whole uint64) Price {
	if !p.Is(Total) {
		return Price{}
	}
	return p.scaled(part, whole)
}

// Rate is the Share of one unit in a total for so many pieces or micrograms.
func (p Price) Rate(u Unit, quantity uint64) Price { return p.Share(u.size(), quantity).Per(u) }

// scaled rounds half a cent up. It returns no price if the result is out of range.
func (p Price) scaled(times, by uint64) Price {
	high, low := bits.Mul64(p.cents, times)
	if high >= by {
		return Price{}
	}
	cents, rest := bits.Div64(high, low, by)
	if rest >= by-rest {
		cents = AddCents(cents, 1)
	}
	if cents > CentsMax {
		return Price{}
	}
	return New(cents, p.Currency())
}

// MarshalText returns the text.
func (p Price) MarshalText() ([]byte, error) { return []byte(p.text), nil }

// UnmarshalText is Stored.
func (p *Price) UnmarshalText(text []byte) error {
	*p = Stored(string(text))
	return nil
}

// Value returns the text for a database.
func (p Price) Value() (driver.Value, error) { return p.text, nil }

// Scan is Stored for a database column.
func (p *Price) Scan(value any) error {
	var text sql.NullString
	err := text.Scan(value)
	*p = Stored(text.String)
	return err
}
