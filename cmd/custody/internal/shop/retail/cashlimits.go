package retail

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/holding"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// Thresholds of Regulation (EU) 2024/1624, which applies from 10 July 2027, in euro cents.
const (
	diligenceFrom    = 10_000_00
	cashIdentifyFrom = 3_000_00
	cashMax          = 10_000_00
)

// transactionOf returns a key that the lines of one invoice share, or else the parts of one divided sale.
func transactionOf(sale book.Trade) string {
	switch {
	case sale.Invoice != "":
		return "#invoice " + sale.Invoice
	case holding.MarkOf(sale).Sale != "":
		return "#parts " + holding.MarkOf(sale).Sale
	}
	return "#event " + sale.Event.String()
}

// link groups sales by the customer's name; a sale without a name goes with the rest of its transaction. The
// sales are given oldest first, and stay so within a group.
func link(all []book.Trade) (groups [][]book.Trade) {
	customers := map[string]string{} // by transaction
	for _, sale := range all {
		if sale.Invoice != "" || holding.MarkOf(sale).Sale != "" {
			transaction := transactionOf(sale)
			customers[transaction] = cmp.Or(NameKey(sale.Name), customers[transaction])
		}
	}
	places := map[string]int{}
	for _, sale := range slices.Backward(all) {
		transaction := transactionOf(sale)
		key := cmp.Or(NameKey(sale.Name), customers[transaction], transaction)
		if _, seen := places[key]; !seen {
			places[key] = len(groups)
			groups = append(groups, nil)
		}
		groups[places[key]] = slices.Insert(groups[places[key]], 0, sale)
	}
	return groups
}

// NameKey is the same for a name whatever its case, accents, punctuation and order of words.
func NameKey(name string) string {
	parts := strings.Fields(strings.Map(func(r rune) rune {
		switch {
		case r >= 0x300 && r <= 0x36f: // accents; the vowel marks of Indian scripts stay
			return -1
		case unicode.In(r, unicode.Letter, unicode.Mark, unicode.Digit):
			return unicode.ToLower(r)
		}
		return ' '
	}, norm.NFKD.String(name)))
	slices.Sort(parts)
	return strings.Join(parts, " ")
}

func inCash(sale book.Trade) []book.Payment {
	return slices.DeleteFunc(slices.Clone(sale.Payments), func(p book.Payment) bool { return p.Means != "cash" })
}

// flags returns the remarks on one customer's sales for a shop in a country.
func flags(linked []book.Trade, country string, signs format.Locale) []string {
	if telling.InUnitedStates(country) {
		return append(form8300Flags(signs, linked), unclearFlags(linked)...)
	}
	return append(euroFlags(linked), unclearFlags(linked)...)
}

// unclearFlags says that prices or payments have no amount that could be compared with a limit.
func unclearFlags(linked []book.Trade) []string {
	var all money.Sum
	for _, sale := range linked {
		all.Add(sale.Price)
		for _, p := range sale.Payments {
			all.Add(p.Amount)
		}
	}
	if all.Omitted == 0 {
		return nil
	}
	return []string{"The totals leave out " + telling.Count(all.Omitted, "unclear amount") + ": check the limits yourself."}
}

// euroFlags says which thresholds one customer's sales reach. It adds up the sales of any twelve
// months, each with all its payments however late; that period is our choice. Sales that were
// taken back count: buying and returning is a way to launder money.
func euroFlags(linked []book.Trade) []string {
	var most, mostCash uint64
	foreign := false
	for i, first := range linked {
		var prices, paid, cash money.Sum
		for _, sale := range linked[i:] {
			if sale.At.After(first.At.AddDate(1, 0, 0)) {
				break
			}
			prices.Add(sale.Price)
			for _, p := range sale.Payments {
				paid.Add(p.Amount)
			}
			for _, p := range inCash(sale) {
				cash.Add(p.Amount)
			}
		}
		most = max(most, prices.Cents("EUR"), paid.Cents("EUR"))
		mostCash = max(mostCash, cash.Cents("EUR"))
		foreign = foreign || cash.HasOther("EUR")
	}
	found := []string{}
	if mostCash > cashMax {
		found = append(found, "More than 10,000 EUR in cash: above the EU's limit if these payments belong together.")
	} else if mostCash >= cashIdentifyFrom {
		found = append(found, "3,000 EUR or more in cash: check the customer's identity.")
	}
	if most >= diligenceFrom {
		found = append(found, "10,000 EUR or more within twelve months: carry out customer due diligence.")
	}
	if foreign {
		found = append(found, "Amounts in other currencies are not compared with the limits in euros.")
	}
	return found
}
