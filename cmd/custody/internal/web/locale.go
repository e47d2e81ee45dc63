package web

import (
	"cmp"
	"html/template"
	"strings"
	"sync"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/format"
)

var templateCache sync.Map // by format.Locale

// templates returns the pages with amounts and dates in the conventions of a country.
func templates(l format.Locale) *template.Template {
	t, ok := templateCache.Load(l)
	if !ok {
		t, _ = templateCache.LoadOrStore(l, parseTemplates(l))
	}
	return t.(*template.Template)
}

func localeFuncs(l format.Locale) template.FuncMap {
	return template.FuncMap{
		"money": l.Money, "day": l.DayOf, "localDay": l.Day, "moment": l.Moment, "date": l.Date, "local": l.Sentence,
		"totals": func(amounts []string) string {
			texts := make([]string, len(amounts))
			for i, amount := range amounts {
				texts[i] = l.Money(amount)
			}
			return strings.Join(texts, " and ")
		},
		"example": func(f field) string {
			if f.Money {
				return l.Money(f.Example + " " + cmp.Or(l.Currency(), "USD"))
			}
			return f.Example
		},
	}
}

// withOwnCurrency reads a sign such as $ as the shop's currency. A bare amount gets a currency only in a country
// that uses US dollars: elsewhere the trade prices in dollars and in its own currency alike.
func withOwnCurrency(l format.Locale, amount string) string {
	if resolved := l.ResolveSign(amount); resolved != amount {
		return resolved
	}
	if resolved := l.ResolveSign("$" + amount); l.Currency() == "USD" && !strings.HasPrefix(resolved, "$") {
		return resolved
	}
	return amount
}
