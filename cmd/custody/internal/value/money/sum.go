package money

import (
	"maps"
	"math"
	"math/big"
	"math/bits"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/telling"
)

// Sum adds up totals by currency, without overflow. The zero value is empty.
type Sum struct {
	// Omitted counts the prices that are in no sum: free text, and rates.
	Omitted int
	cents   map[string]*big.Int
}

// Add adds a price, and reports whether it is a total.
func (s *Sum) Add(p Price) bool {
	if !p.Is(Total) {
		if !p.IsZero() {
			s.Omitted++
		}
		return false
	}
	s.AddCents(p.Currency(), new(big.Int).SetUint64(p.cents))
	return true
}

// Cents returns the sum in a currency, to compare with a price or a limit. It stops at the largest uint64.
func (s Sum) Cents(currency string) uint64 {
	switch sum := s.cents[currency]; {
	case sum == nil:
		return 0
	case sum.IsUint64():
		return sum.Uint64()
	}
	return math.MaxUint64
}

// HasOther reports whether there is a sum in another currency.
func (s Sum) HasOther(currency string) bool {
	return len(s.cents) > 1 || len(s.cents) == 1 && s.cents[currency] == nil
}

// Texts returns the sum of each currency, such as "4500 EUR", in the order of the codes. The result is never nil.
func (s Sum) Texts() []string {
	texts := []string{}
	for _, currency := range slices.Sorted(maps.Keys(s.cents)) {
		amount := new(big.Rat).SetFrac(s.cents[currency], big.NewInt(100)).FloatString(2)
		texts = append(texts, strings.TrimSuffix(amount, ".00")+" "+currency)
	}
	return texts
}

// AddCents returns a + b, or the largest uint64 if that is less.
func AddCents(a, b uint64) uint64 { return a + min(b, math.MaxUint64-a) }

// NotInTotal says how many prices a sum leaves out, or returns "".
func NotInTotal(sum Sum) string {
	if sum.Omitted == 0 {
		return ""
	}
	return telling.Count(sum.Omitted, "unclear price") + " not added up"
}

// Prorate returns total × part / whole, rounded to the nearest. The part is at most the whole.
func Prorate(total, part, whole uint64) uint64 {
	high, low := bits.Mul64(total, part)
	quotient, rest := bits.Div64(high, low, whole)
	if rest >= whole-rest {
		quotient++
	}
	return quotient
}

// AddCents adds an amount in a currency.
func (s *Sum) AddCents(currency string, cents *big.Int) {
	if s.cents == nil {
		s.cents = map[string]*big.Int{}
	}
	amount := new(big.Int).Set(cents)
	if before := s.cents[currency]; before != nil {
		amount.Add(amount, before)
	}
	s.cents[currency] = amount
}
