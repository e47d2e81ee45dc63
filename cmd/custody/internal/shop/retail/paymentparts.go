package retail

import (
	"cmp"
	"crypto/rand"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/holding"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// payWholeSale is AddPayment for a person's payment, which is for the sale as the customer knows it. If that sale has
// several parts, the payment is compared with their total, and is shared out among them.
func (s *Payments) payWholeSale(r PaymentRequest, sales []book.Trade) (*outbox.Result, error) {
	// Choose the sale by what is open for all of its parts.
	var totals []book.Trade
	partsByEvent := map[string][]book.Trade{}
	for _, sale := range sales {
		parts, err := s.payableParts(sale)
		if err != nil {
			return nil, err
		}
		partsByEvent[sale.Event.String()] = parts
		totals = append(totals, totalOf(parts))
	}
	if r.Sale == "" && len(openSales(totals)) == 0 {
		if err := s.checkNothingOffered(r.number()); err != nil {
			return nil, err
		}
	}
	total, remark, err := saleToPayUnder(r, totals)
	if err != nil {
		return nil, err
	}
	parts := partsByEvent[total.Event.String()]
	named := parts[0]
	if len(parts) == 1 {
		return s.payOne(r, named, remark)
	}

	// Whoever names one part and gives no amount pays the rest of that part.
	if open := Unpaid(total); r.Amount.IsZero() && !holding.IsSoldAs(named, r.number()) && !open.IsZero() {
		if r.Amount = Unpaid(named); r.Amount.IsZero() {
			return nil, fault.New(fault.Missing, "amount", "%s is paid, but %s is open for the other parts of its sale; say how much was paid",
				s.core.ItemName(named.Item), s.core.Signs().Price(open))
		}
	}
	payment, err := s.acceptPayment(&total, r)
	if err != nil {
		return nil, err
	}

	// The limits on cash apply to the payment as a whole.
	named.Payments = append(slices.Clone(named.Payments), payment)
	text := words.Join(" ", s.paymentText(total, "the sale of "+goodsOfSales(parts)), s.trades.CashReminder(named), remark)
	result := &outbox.Result{Summary: planning.Summary{Text: text, Item: named.Item}}
	share := book.Payment{At: payment.At, Means: payment.Means, Note: payment.Note, ShareOf: cmp.Or(payment.ID, rand.Text())}
	return result, s.storePayments(r, result, func(t *book.Tx) {
		for i, amount := range shareOut(payment.Amount, parts) {
			if share.Amount = amount; !amount.IsZero() {
				t.AddPayment(parts[i].Event, share)
				t.UpholdSale(parts[i].Event)
			}
		}
	})
}

// checkNothingOffered refuses a payment under a stock number if a member has yet to accept some of its pieces. The
// payment is then more likely that member's than a second one for a sale that is paid.
func (s *Payments) checkNothingOffered(number string) error {
	h, err := s.core.Holdings.Of(number)
	if err != nil {
		return err
	}
	if offered := h.Offered(); len(offered) > 0 {
		return fault.New(SeveralSales, "sale", "the recorded sales of %.60q are paid, and %s is %s; wait until that shipment is "+
			"accepted, or name the buyer of a recorded sale", number, offered[0].Label, offered[0].Status())
	}
	return nil
}

// saleToPayUnder is saleToPay for the sales under a stock number. The item that has the number goes before sales that
// were made earlier, whose goods have other numbers. If such sales are open too, the remark names their goods.
func saleToPayUnder(r PaymentRequest, sales []book.Trade) (sale book.Trade, remark string, err error) {
	earlier, rest := splitAtItem(sales, r.Item)
	if len(openSales(rest)) == 0 {
		sale, err = saleToPay(sales)
		return sale, "", err
	}
	if open := openSales(earlier); len(open) > 0 {
		remark = "An earlier sale under this number is open too: " + goodsOfSales(open) +
			". If the payment was for that sale, remove the payment, and note it again with the buyer's name."
	}
	sale, err = saleToPay(rest)
	return sale, remark, err
}

// payableParts returns a sale, followed by its other parts. It returns the sale alone if the goods came back, or if the
// amounts of the parts cannot be added up.
func (s *Payments) payableParts(sale book.Trade) ([]book.Trade, error) {
	others, err := s.trades.OtherParts(sale)
	if err != nil {
		return nil, err
	}
	parts := append([]book.Trade{sale}, others...)
	lacksTotal := func(part book.Trade) bool {
		_, isTotal := part.Price.CentsIn(sale.Price.Currency())
		return !isTotal
	}
	if !sale.TakenBack.IsZero() || slices.ContainsFunc(parts, lacksTotal) {
		return parts[:1], nil
	}
	return parts, nil
}

// totalOf returns the first part of a sale, with the price and the payments of all parts.
func totalOf(parts []book.Trade) book.Trade {
	total := parts[0]
	if len(parts) == 1 {
		return total
	}
	var price money.Sum
	total.Payments = nil
	for _, part := range parts {
		price.Add(part.Price)
		total.Payments = append(total.Payments, part.Payments...)
	}
	if currency := total.Price.Currency(); total.Price.Is(money.Total) {
		total.Price = money.New(price.Cents(currency), currency)
	}
	return total
}

// shareOut divides an amount among sales, paying each in full before the next. It returns one share for each sale,
// which may be the zero Price. The first sale also gets what fits nowhere, such as an overpayment.
func shareOut(amount money.Price, sales []book.Trade) []money.Price {
	shares := make([]money.Price, len(sales))
	currency := sales[0].Price.Currency()
	left, isInCurrency := amount.CentsIn(currency)
	if !isInCurrency || left == 0 {
		shares[0] = amount
		return shares
	}
	cents := make([]uint64, len(sales))
	for i, sale := range sales {
		open, _ := Unpaid(sale).Cents() // 0 if nothing is open
		cents[i] = min(open, left)
		left -= cents[i]
	}
	cents[0] += left
	for i := range cents {
		if cents[i] > 0 {
			shares[i] = money.New(cents[i], currency)
		}
	}
	return shares
}
