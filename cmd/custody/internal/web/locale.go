package web

import (
	"cmp"
	"fmt"
	"html/template"
	"strings"
	"sync"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/format"
	"github.com/custodyledger/custodyledger/ledger"
)

var templateCache sync.Map // by locale and scopes

// templates returns the pages with amounts and dates in the conventions of a country.
func templates(l format.Locale) *template.Template { return templatesFor(l, 0) }

// templatesFor also leaves out what a key with the scopes cannot sign.
func templatesFor(l format.Locale, scopes ledger.Scopes) *template.Template {
	key := [2]any{l, scopes}
	t, ok := templateCache.Load(key)
	if !ok {
		t, _ = templateCache.LoadOrStore(key, parseTemplates(l, scopes))
	}
	return t.(*template.Template)
}

func localeFuncs(l format.Locale) template.FuncMap {
	return template.FuncMap{
		"money": func(price any) string { return l.Money(fmt.Sprint(price)) }, // a money.Price, or its text
		"day":   l.DayOf, "localDay": l.Day, "moment": l.Moment, "date": l.Date, "local": l.Sentence,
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
