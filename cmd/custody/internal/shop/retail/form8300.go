package retail

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
)

// A US business reports cash above 10,000 USD, from one transaction or related ones, within 15 days.
const (
	form8300Above = 10_000_00
	form8300Days  = 15
)

// cashReport is cash that went above the limit on a day.
type cashReport struct {
	at    time.Time
	cents uint64
	sales int
}

func (r cashReport) text(signs format.Locale) string {
	const us = format.Locale("US")
	condition := ""
	if r.sales > 1 {
		condition = "if these sales are related, "
	}
	return fmt.Sprintf("%s in cash by %s is more than 10,000 USD: %sfile Form 8300 with the IRS by %s.",
		signs.Price(money.New(r.cents, "USD")), us.Day(r.at), condition, us.Day(r.at.AddDate(0, 0, form8300Days)))
}

// cashReports adds up one customer's dollars in cash over any twelve months. After the day of a report the count
// starts again. Sales that were taken back count.
func cashReports(linked []book.Trade) (reports []cashReport) {
	type receipt struct {
		at    time.Time
		cents uint64
		sale  string
	}
	var all []receipt
	for _, sale := range linked {
		for _, p := range inCash(sale) {
			if cents, ok := p.Amount.CentsIn("USD"); ok {
				all = append(all, receipt{p.At, cents, transactionOf(sale)})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b receipt) int { return a.at.Compare(b.at) })
	var total uint64
	first := 0
	for i, r := range all {
		for total = money.AddCents(total, r.cents); format.ISODay(all[first].at.AddDate(1, 0, 0)) < format.ISODay(r.at); first++ {
			total -= all[first].cents
		}
		if total <= form8300Above || i+1 < len(all) && format.ISODay(all[i+1].at) == format.ISODay(r.at) {
			continue
		}
		bySale, most := map[string]uint64{}, uint64(0)
		for _, counted := range all[first : i+1] {
			bySale[counted.sale] = money.AddCents(bySale[counted.sale], counted.cents)
			most = max(most, bySale[counted.sale])
		}
		report := cashReport{r.at, total, len(bySale)}
		if most > form8300Above { // one sale is enough
			report.sales = 1
		}
		reports, total, first = append(reports, report), 0, i+1
	}
	return reports
}

func form8300Flags(signs format.Locale, linked []book.Trade) []string {
	found := []string{}
	for _, r := range cashReports(linked) {
		found = append(found, r.text(signs))
	}
	foreign := func(p book.Payment) bool {
		_, counted := p.Amount.CentsIn("USD")
		return !counted
	}
	if slices.ContainsFunc(linked, func(sale book.Trade) bool { return slices.ContainsFunc(inCash(sale), foreign) }) {
		found = append(found, "Cash in other currencies counts for Form 8300 too, but is not added up here.")
	}
	return found
}

// CashReminder returns what a US shop must be told about a new sale or a sale's new payment, or "".
func (s *Trades) CashReminder(sale book.Trade) string {
	if len(inCash(sale)) == 0 {
		return ""
	}
	country, err := s.OwnCountry()
	if err != nil {
		return "Check yourself whether this cash must be reported, because your country could not be read: " + err.Error() + "."
	}
	if !telling.InUnitedStates(country) {
		return ""
	}
	all, err := s.core.Lineage.Trades(book.Sales)
	if err == nil {
		all, err = s.WithWaitingSales(all)
	}
	if err != nil {
		return "Check yourself whether this cash needs Form 8300, because your earlier sales could not be read: " + err.Error() + "."
	}
	isSale := func(t book.Trade) bool { return t.Event == sale.Event }
	with := append(slices.DeleteFunc(slices.Clone(all), isSale), sale)
	groups := link(with)
	linked := groups[slices.IndexFunc(groups, func(g []book.Trade) bool { return slices.ContainsFunc(g, isSale) })]
	before := slices.DeleteFunc(all, func(t book.Trade) bool {
		return !slices.ContainsFunc(linked, func(l book.Trade) bool { return l.Event == t.Event })
	})
	known := form8300Flags(s.core.Signs(), before)
	for _, text := range form8300Flags(s.core.Signs(), linked) {
		if !slices.Contains(known, text) {
			return text
		}
	}
	return ""
}

// OwnCountry returns the country of the business; "" if neither the book nor, within a second, a node has it.
func (s *Trades) OwnCountry() (string, error) {
	if own, err := s.book.Business(); own.Country != "" || err != nil {
		return own.Country, err
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	own, _ := s.core.Client.GetParty(ctx, s.book.Party, client.Stale)
	return own.GetParty().GetCountry(), nil
}
