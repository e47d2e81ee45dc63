package till

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/till/orderfile"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// Each payment of an order file is in the book once, or its line is listed for checking.

// tender identifies a payment within a line.
type tender struct {
	Day   string `json:"day"`
	Means string `json:"means"`
}

// installment is a line's share of a deposit or a later payment.
type installment struct {
	Order string `json:"order"` // as orderKey returns it
	SKU   string `json:"sku"`
	tender
	Cents   uint64 `json:"cents"`
	Deposit bool   `json:"deposit,omitzero"` // the receipt was open
}

func (i installment) id() string {
	return fmt.Sprintf("installment-%x", sha256.Sum256(fmt.Appendf(nil, "%q %q %s %s %t", i.Order, i.SKU, i.Day, i.Means, i.Deposit)))
}

// tenders has amounts in cents.
type tenders map[tender]uint64

func (all tenders) total() (cents uint64) {
	for _, amount := range all {
		cents = money.AddCents(cents, amount)
	}
	return cents
}

func (all tenders) byMeans() tenders {
	totals := tenders{}
	for t, cents := range all {
		totals[tender{Means: t.Means}] += cents
	}
	return totals
}

func (all tenders) sorted() []tender {
	return slices.SortedFunc(maps.Keys(all), func(a, b tender) int { return strings.Compare(a.Day+a.Means, b.Day+b.Means) })
}

func (all tenders) text(currency string) string {
	var texts []string
	for _, t := range all.sorted() {
		texts = append(texts, fmt.Sprintf("%s (%s)", money.New(all[t], currency), words.Join(", ", t.Means, t.Day)))
	}
	return cmp.Or(strings.Join(texts, " and "), "no payment")
}

// roundingCents is how far a line's shares of several payments may be off in sum.
const roundingCents = 10

func (l *OrderLine) tenders() tenders {
	all := tenders{}
	for _, p := range l.from.Payments {
		all[tender{cmp.Or(p.Day, l.Day), p.Means}] += p.Cents
	}
	return all
}

func (l *OrderLine) covers(cents uint64) bool { return cents+roundingCents >= l.from.Cents }

func (l *OrderLine) exceeds(cents uint64) bool { return cents > l.from.Cents+l.from.Tax+roundingCents }

func (l *OrderLine) check(format string, args ...any) {
	l.Check = words.Join("; ", l.Check, fmt.Sprintf(format, args...))
}

// rememberInstallments notes the payments of a line that were not made together with its sale.
func (m *orderMatcher) rememberInstallments(l *OrderLine) {
	if len(l.from.Asks) > 0 || l.from.UnknownZone != "" {
		return
	}
	for t, cents := range l.tenders() {
		i := installment{orderKey(l.Order), l.SKU, t, cents, l.from.Open}
		if l.from.Itemized && (i.Deposit || t.Day != l.Day) && !slices.Contains(m.installments[orderSKU{i.Order, i.SKU}], i) {
			m.notes = append(m.notes, seenInstallment.Note(i.id(), i))
		}
	}
}

// checkSkippedPayments lists the money on a line that is not recorded.
func (l *OrderLine) checkSkippedPayments() {
	paid := l.tenders()
	cash := paid.byMeans()[tender{Means: "cash"}] > 0 && l.from.Kind != orderfile.Reversed
	switch {
	case l.from.Check != "" && l.from.Kind != orderfile.Reversed:
		l.check("%s", l.from.Check)
	case len(paid) == 0 || !l.from.Itemized && !cash:
	case l.from.Open:
		l.check("your book lacks %s until the sale is recorded", paid.text(l.from.Currency))
	default:
		l.check("the file has %s for it, which is not in your book", paid.text(l.from.Currency))
	}
	if cash {
		l.check("watch the limits on cash yourself")
	}
}

// matchPayments compares the payments of a new or recorded sale with the book.
func (m *orderMatcher) matchPayments(st *skuState, l *OrderLine) error {
	if l.Outcome != OrderToSell && l.Outcome != OrderDone {
		return nil
	}
	sales, count := piecesOf(st.sales, func(s *orderSale) bool {
		return l.owns(s.booking) && !s.planned && (s.day == l.Day || s.byHand)
	})
	if count == l.Quantity && l.hasOtherPrice(sales) {
		l.check("your book has it for %s; if this file is right, correct the price and the payments of that sale", priceOf(sales))
		return nil
	}
	booked := tenders{}
	for _, sale := range sales {
		for _, p := range sale.payments {
			if cents, ok := p.Amount.CentsIn(l.from.Currency); ok {
				t := tender{format.ISODay(p.At), p.Means}
				booked[t] = money.AddCents(booked[t], cents)
			} else if !p.Amount.Is(money.Total) {
				l.check("your book has the unclear payment %.40q; compare the payments yourself", p.Amount)
				return nil
			}
		}
	}
	paid := booked.total()
	switch missing := l.missingPayments(booked, count); {
	case count == 0 && l.Outcome == OrderToSell:
		m.carryDeposits(l)
		paid = l.tenders().total()
	case len(missing) == 0:
	default:
		if count == l.Quantity && m.areNew(l, missing, booked) {
			if err := m.planPayments(l, missing, sales); err != nil {
				return err
			}
		}
		if l.payments == nil {
			if !l.from.Itemized {
				missing = missing.byMeans()
			}
			l.check("the file has %s, but your book has %s; note or correct the payments yourself",
				missing.text(l.from.Currency), booked.text(l.from.Currency))
			return nil
		}
		l.set(OrderToPay, "%s", missing.text(l.from.Currency))
		paid += missing.total()
	}
	if !l.covers(paid) || l.Outcome == OrderToSell {
		l.check("%s", l.from.Check)
	}
	if l.from.PaidOff && !l.covers(paid) {
		l.check("the receipt is paid off, but payments of %s are missing; note them yourself",
			money.New(l.from.Cents-paid, l.from.Currency))
	}
	return nil
}

// hasOtherPrice reports whether the imported sales of a line differ from it in price or currency.
func (l *OrderLine) hasOtherPrice(sales []*orderSale) bool {
	var booked uint64
	for _, sale := range sales {
		if sale.byHand || sale.back != "" {
			return false
		}
		cents, _ := sale.price.CentsIn(l.from.Currency) // 0 in another currency
		booked += cents
	}
	isSame := l.covers(booked) && booked <= l.from.Cents+roundingCents
	return l.from.Currency != "" && !isSame
}

// priceOf returns the different prices of some sales.
func priceOf(sales []*orderSale) string {
	var prices []string
	for _, sale := range sales {
		prices = words.AppendOnce(prices, cmp.Or(sale.price.String(), "no price"))
	}
	if len(sales) > 1 {
		return strings.Join(prices, " or ") + " in each of " + telling.Count(len(sales), "sale")
	}
	return prices[0]
}

// carryDeposits adds to a new sale the deposits that only earlier files have, if they make up its price.
func (m *orderMatcher) carryDeposits(l *OrderLine) {
	paid := l.tenders()
	deposits := tenders{}
	for _, i := range m.installments[orderSKU{orderKey(l.Order), l.SKU}] {
		if i.Deposit && paid[i.tender] < i.Cents {
			deposits[i.tender] = i.Cents
		}
	}
	switch total := paid.total() + deposits.total(); {
	case len(deposits) == 0:
	case l.covers(total) && !l.exceeds(total):
		for _, t := range deposits.sorted() {
			l.from.Payments = append(l.from.Payments, orderfile.Payment{Means: t.Means, Cents: deposits[t], Day: t.Day})
		}
		l.Reason = "with " + deposits.text(l.from.Currency) + " from an earlier file"
	default:
		l.check("an earlier file had %s, which does not add up with this one; if it was paid, note it yourself",
			deposits.text(l.from.Currency))
	}
}

// missingPayments returns the payments for count pieces of a line that the book lacks, or has with another amount.
func (l *OrderLine) missingPayments(booked tenders, count uint32) tenders {
	paid := l.tenders()
	if count > 0 && count < l.Quantity {
		for t, cents := range paid {
			paid[t] = money.Prorate(cents, uint64(count), uint64(l.Quantity))
		}
	}
	differing := func(file, have tenders) tenders {
		maps.DeleteFunc(file, func(t tender, cents uint64) bool {
			onlyTax := l.covers(cents) && l.covers(have[t]) && (t.Means != "cash" || have[t] > cents)
			return have[t] == cents || onlyTax
		})
		return file
	}
	// Days do not matter once all is paid: a payment that was noted by hand may have another.
	if l.covers(paid.total()) && len(differing(paid.byMeans(), booked.byMeans())) == 0 {
		return nil
	}
	return differing(paid, booked)
}

// areNew reports whether payments fit the open balance, and none can be a corrected or hand-entered one of the book.
func (m *orderMatcher) areNew(l *OrderLine, missing, booked tenders) bool {
	paid := l.tenders()
	seen := m.installments[orderSKU{orderKey(l.Order), l.SKU}]
	for t := range missing {
		if t.Day <= l.Day || t.Day > format.ISODay(m.core.Now()) {
			return false
		}
		for b, cents := range booked {
			imported := b.Day == l.Day || slices.ContainsFunc(seen, func(i installment) bool { return i.tender == b })
			if paid[b] != cents && (!imported || b.Day >= t.Day) {
				return false
			}
		}
	}
	return !l.exceeds(booked.total() + missing.total())
}

// planPayments spreads payments over a line's sales. It plans none if a sale or a payment was changed by hand.
func (m *orderMatcher) planPayments(l *OrderLine, missing tenders, sales []*orderSale) error {
	var requests []retail.PaymentRequest
	for _, t := range missing.sorted() {
		at, err := retail.ParseDay(t.Day)
		if err != nil {
			return err
		}
		left := missing[t]
		pieces := uint64(l.Quantity)
		for _, sale := range sales {
			id, err := m.nextPaymentID(fmt.Sprintf("payment-%x", sha256.Sum256(fmt.Appendln(nil, sale.event, t.Day, t.Means))))
			if err != nil {
				return err
			}
			_, earlier, err := m.book.Results(id)
			if err != nil || len(earlier) > 0 || sale.byHand || sale.back != "" {
				return err
			}
			cents := money.Prorate(left, uint64(sale.count), pieces)
			left -= cents
			pieces -= uint64(sale.count)
			requests = append(requests, retail.PaymentRequest{
				Item: sale.item, Sale: sale.event.String(), Key: planning.RequestKey{ID: id, Digest: id},
				Payment:  book.Payment{At: at, Means: t.Means, Amount: money.New(cents, l.from.Currency)},
				Accepted: []fault.Code{planning.PaymentMismatch}, // payments include tax
			})
		}
	}
	l.payments = requests
	return nil
}

// commitPayments adds the planned payments to the book.
func (l *OrderLine) commitPayments(ctx context.Context, s *Service, action *book.Action) error {
	reminders := map[string]string{} // the last of each day has its whole amount
	for _, r := range l.payments {
		r.Action = action
		_, err := s.payments.ChangePayments(ctx, r, func(r retail.PaymentRequest, sales []book.Trade) (*outbox.Result, error) {
			paid := sales[0]
			paid.Payments = append(slices.Clip(paid.Payments), r.Payment)
			reminders[format.ISODay(r.At)] = cmp.Or(s.trades.CashReminder(paid), reminders[format.ISODay(r.At)])
			return s.payments.AddPayment(r, sales)
		})
		if err != nil && !concernsOneLine(err) {
			return err
		}
		if err != nil {
			l.set(OrderUnclear, "the payment of %s: %s", l.Reason, s.core.Named(err.Error()))
			return nil
		}
	}
	for _, on := range slices.Sorted(maps.Keys(reminders)) {
		l.check("%s", reminders[on])
	}
	l.Outcome = OrderPaid
	return nil
}
