package till

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/holding"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/till/orderfile"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// singlesMax is the largest quantity that is sold piece by piece. The ledger takes back only whole items, so that is
// what lets a customer return one of three.
const singlesMax = 20

// orderRecord says that pieces of an order's line were imported.
type orderRecord struct {
	Kind   orderfile.Kind `json:"kind"`
	Order  string         `json:"order"`
	SKU    string         `json:"sku"`
	Day    string         `json:"day"`
	Before uint32         `json:"before"` // pieces of the line before these
	Count  uint32         `json:"count"`
	Of     string         `json:"of,omitzero"`    // the order whose sale a return undoes
	Round  int            `json:"round,omitzero"` // how often it was undone
	// Invoice is the invoice number of a sale, if that is not the order's.
	Invoice string `json:"invoice,omitzero"`
	// Receipt tells apart the orders of one number and day. Releases up to 0.8.0 did not write it.
	Receipt orderfile.Receipt `json:"receipt,omitzero"`
	Answer  Answer            `json:"answer,omitzero"` // of the kind answered

	item    ledger.ItemID
	event   ledger.EventID
	booking *booking
}

func (l *OrderLine) record(kind orderfile.Kind, before, count uint32) orderRecord {
	return orderRecord{Kind: kind, Order: l.Order, SKU: l.SKU, Day: l.Day, Receipt: l.from.Receipt, Before: before, Count: count}
}

// id is the same on every computer. It is also the id of the request.
func (r orderRecord) id() string {
	line := fmt.Appendf(nil, "%s %q %q %s %d%s", r.Kind, orderKey(r.Order), r.SKU, r.Day, r.Before, r.Answer)
	if on := r.Receipt; on != (orderfile.Receipt{}) {
		line = fmt.Appendf(line, " %q %q %q %q", on.Store, on.Register, on.Time, on.Customer)
	}
	return fmt.Sprintf("order-%x", sha256.Sum256(line)) + strings.Repeat("+", r.Round)
}

func (r orderRecord) note() book.Note {
	return importedOrder.Note(r.id(), r)
}

var formattedNumber = lazyregexp.New(`^(\d+|\d{1,3}(?:[ ,.]\d{3})+)(?:[.,]00?)?$`)

// orderKey is the same for #1001 and 1001, and for 01001, 1,001 and 1001.0 as spreadsheets save them.
func orderKey(order string) string {
	if m := formattedNumber.FindStringSubmatch(order); m != nil {
		order = strings.NewReplacer(" ", "", ",", "", ".", "").Replace(m[1])
	}
	if key := strings.TrimLeft(order, "#0"); key != "" {
		return strings.ToUpper(key)
	}
	return order
}

// orderLot is an item in stock that a SKU stands for.
type orderLot struct {
	item    ledger.ItemID // zero until the step that makes it is recorded
	stock   string
	count   uint32
	several bool // it had more than one piece
	arrival
}

// orderSale is a sale of a SKU, imported or by hand.
type orderSale struct {
	*booking      // An imported sale shares it with its record.
	item          ledger.ItemID
	stock         string
	invoice       string // empty while it is planned
	customer, day string
	count         uint32
	planned       bool
	back          string // the day on which it came back
	backByHand    bool
	event         ledger.EventID
	price         money.Price
	payments      []book.Payment
}

// skuState is what the book has on one SKU, with the lines so far applied.
type skuState struct {
	lots     []*orderLot
	sales    []*orderSale
	records  []orderRecord
	bookings []*booking
	waits    bool // a line waits for an answer
	known    bool
	absent   string // why nothing can be sold, or a number that was perhaps meant
}

// orderMatcher decides on lines in the order in which they happened.
type orderMatcher struct {
	*Service
	records    map[string][]orderRecord // by SKU
	trades     map[ledger.ItemID][]book.Trade
	soldAs     map[string][]ledger.ItemID // by stock number, and by that of the pieces that it is a part of
	returned   map[string]bool            // orders of which a piece came back
	skus       map[string]*skuState
	lines      map[string][]*OrderLine // of the file, by orderKey
	answers    []Answer
	notes      []book.Note
	noted      map[string]bool // the ids of the answers among notes
	deliveries *holding.Deliveries
	arrivals   *arrivals
	// installments are those of earlier files.
	installments map[orderSKU][]installment
	// ahead counts the pieces that the file sells in lines that are not matched yet.
	ahead map[orderSKU]uint32
}

type orderSKU struct{ order, sku string }

func (s *Service) newOrderMatcher(file *orderfile.File, answers []Answer) (*orderMatcher, error) {
	m := &orderMatcher{
		Service: s, records: map[string][]orderRecord{}, trades: map[ledger.ItemID][]book.Trade{},
		soldAs: map[string][]ledger.ItemID{}, returned: map[string]bool{}, skus: map[string]*skuState{},
		lines: map[string][]*OrderLine{}, answers: answers, noted: map[string]bool{},
	}
	notes, err := importedOrder.Texts(s.book)
	if err != nil {
		return nil, err
	}
	for _, value := range notes {
		var r orderRecord
		if err := json.Unmarshal([]byte(value), &r); err != nil {
			return nil, fmt.Errorf("an imported order in the private book: %w", err)
		}
		if value != undoneRecord {
			m.records[r.SKU] = append(m.records[r.SKU], r)
		}
	}
	installments, err := seenInstallment.All(s.book)
	if err != nil {
		return nil, err
	}
	m.installments = map[orderSKU][]installment{}
	for _, i := range installments {
		key := orderSKU{i.Order, i.SKU}
		m.installments[key] = append(m.installments[key], i)
	}
	file.KeepNumbers(func(order, sku string) bool {
		key := orderKey(order)
		return slices.ContainsFunc(m.records[sku], func(r orderRecord) bool { return orderKey(r.Order) == key })
	})
	m.ahead = map[orderSKU]uint32{}
	for _, l := range file.Lines {
		if l.Kind == orderfile.Sale {
			m.ahead[orderSKU{orderKey(l.Order), l.SKU}] += l.Quantity
		}
	}
	trades, err := s.book.Trades(book.CustomerSales)
	if err != nil {
		return nil, err
	}
	for _, t := range trades {
		m.trades[t.Item] = append(m.trades[t.Item], t)
		m.returned[orderOf(t)] = m.returned[orderOf(t)] || !t.TakenBack.IsZero()
	}
	voided, err := s.book.VoidedSales()
	if err != nil {
		return nil, err
	}
	for _, t := range voided { // a piece that was taken out of its lot still has the lot's SKU
		m.trades[t.Item] = append([]book.Trade{}, m.trades[t.Item]...)
	}
	splits, err := s.book.Splits()
	if err != nil {
		return nil, err
	}
	if m.deliveries, err = s.core.Holdings.Deliveries(); err != nil {
		return nil, err
	}
	if m.arrivals, err = s.loadArrivals(); err != nil {
		return nil, err
	}
	return m, s.book.ItemsAmong(slices.Collect(maps.Keys(m.trades)), func(i book.Item) error {
		m.soldAs[i.Stock] = append(m.soldAs[i.Stock], i.ID)
		_, isSplitOff := splits[i.ID]
		isPart := isSplitOff || m.deliveries.IsRestocked(i.ID)
		if whole, suffix := book.CutPartSuffix(i.Stock); suffix != "" && isPart {
			m.soldAs[whole] = append(m.soldAs[whole], i.ID)
		}
		return nil
	})
}

func (m *orderMatcher) state(sku string) (*skuState, error) {
	if st := m.skus[sku]; st != nil {
		return st, nil
	}
	st := &skuState{records: m.records[sku], known: len(m.records[sku]) > 0}
	m.skus[sku] = st
	sold := slices.Clone(m.soldAs[sku])
	for i, r := range st.records {
		st.records[i].booking = &booking{
			kind: r.Kind, order: orderKey(r.Order), day: r.Day, count: r.Count, receipt: r.Receipt, unmarked: r.Receipt == orderfile.Receipt{},
		}
		if r.Kind != answered {
			st.bookings = append(st.bookings, st.records[i].booking)
		}
		_, encoded, err := m.book.Results(r.id())
		if err != nil {
			return nil, err
		}
		var results []*outbox.Result
		if json.Unmarshal(encoded, &results) == nil && len(results) > 0 { // a reversal has none
			st.records[i].item, st.records[i].event = results[0].Item, results[0].Receipt.Event
			sold = append(sold, results[0].Item)
		}
	}
	selection := book.WithStock(sku)
	if len(sold) > 0 {
		selection = selection.Or(book.WithID(sold...))
	}
	lines, err := m.core.Stock.Items(selection)
	slices.SortFunc(lines, stock.ByNumber)
	if slices.ContainsFunc(lines, func(l *stock.Item) bool { return m.deliveries.IsRestocked(l.ID) }) {
		slices.SortFunc(lines, m.deliveries.SaleOrder)
	}
	for _, l := range lines {
		if l.Stock != sku && !slices.Contains(sold, l.ID) {
			if !st.known {
				st.absent = "your stock has " + l.Stock + ", but a SKU must match exactly"
			}
			continue
		}
		if !st.known {
			st.known, st.absent = true, ""
		}
		since, err := m.arrivals.of(l)
		if err != nil {
			return nil, err
		}
		st.add(sku, l, m.trades[l.ID], since)
	}
	m.assignBookings(sku, st.bookings)
	return st, err
}

// listed counts the pieces that the file sells on a line's receipt.
func (m *orderMatcher) listed(of *OrderLine) (count uint32) {
	for _, l := range m.lines[orderKey(of.Order)] {
		if l.from.Kind == orderfile.Sale && l.SKU == of.SKU && l.from.Receipt == of.from.Receipt {
			count += l.Quantity
		}
	}
	return count
}

// bookingOf returns the booking of an item's sale.
func (st *skuState) bookingOf(t book.Trade, count uint32) (b *booking) {
	for _, r := range st.records {
		// The event decides if a piece came back and was sold again under the same number.
		isOfSale := r.Kind == orderfile.Sale && r.item == t.Item && r.booking.order == orderOf(t)
		if isOfSale && (b == nil || r.event == t.Event) {
			b = r.booking
		}
	}
	if b == nil {
		b = &booking{kind: orderfile.Sale, order: orderOf(t), day: format.ISODay(t.At), count: count, byHand: true, unmarked: true}
		st.bookings = append(st.bookings, b)
	}
	if b.unmarked {
		b.receipt.Customer, b.name = orderfile.CustomerMark(t.Name), t.Name
	}
	return b
}

// add takes in an item that has the SKU as its number, or was sold under it.
func (st *skuState) add(sku string, l *stock.Item, trades []book.Trade, since arrival) {
	matter := l.Raw().View.GetMatter()
	count, pieces := uint32(1), matter.GetForm() == custodyv1.Form_FORM_PIECE
	if pieces {
		count = max(matter.GetCount(), 1)
	}
	for _, t := range trades {
		sale := &orderSale{
			booking: st.bookingOf(t, count), item: l.ID, stock: l.Stock, invoice: t.Invoice, customer: retail.NameKey(t.Name),
			day: format.ISODay(t.At), count: count, event: t.Event, price: t.Price, payments: t.Payments,
		}
		if !t.TakenBack.IsZero() {
			sale.back = format.ISODay(t.TakenBack)
			sale.backByHand = !slices.ContainsFunc(st.records, func(r orderRecord) bool {
				return r.Kind == orderfile.Return && r.item == l.ID && r.Of == sale.order
			})
		}
		st.sales = append(st.sales, sale)
	}
	whole, _ := book.CutPartSuffix(l.Stock)
	isPieceOfLot := pieces && whole == sku
	switch {
	case l.Stock != sku && !isPieceOfLot: // it has a new number
	case l.State == stock.Gone:
	case l.State != stock.InStock:
		st.absent = "it is " + l.Status()
	case !pieces && (matter.GetCount() > 1 || matter.GetForm() == custodyv1.Form_FORM_BULK):
		st.absent = "it is a parcel, and the file does not say what was taken out"
	default:
		st.lots = append(st.lots, &orderLot{item: l.ID, stock: l.Stock, count: count, several: count > 1, arrival: since})
	}
}

// imported counts the pieces of a line that earlier imports recorded, and returns another day that has its order.
func (st *skuState) imported(kind orderfile.Kind, l *OrderLine) (count uint32, otherDay string) {
	for _, r := range st.records {
		switch {
		case r.Kind != kind || !l.owns(r.booking):
		case r.Day == l.Day:
			count += r.Count
		case r.Of != orderKey(l.Order): // one receipt may have returns on several days
			otherDay = max(otherDay, r.Day)
		}
	}
	return count, otherDay
}

func piecesOf(sales []*orderSale, keep func(*orderSale) bool) (kept []*orderSale, count uint32) {
	for _, sale := range sales {
		if keep(sale) {
			kept, count = append(kept, sale), count+sale.count
		}
	}
	return kept, count
}

// match sets a line's outcome and steps.
func (m *orderMatcher) match(ctx context.Context, l *OrderLine) error {
	switch l.from.Kind {
	case orderfile.Ignored:
		l.set(OrderSkipped, "%s", l.from.Reason)
		return m.checkLeftOut(l)
	case orderfile.Unclear:
		l.set(OrderUnclear, "%s", l.from.Reason)
		err := m.checkLeftOut(l)
		if l.Outcome == OrderUnclear && l.from.Flag != "" {
			l.waitsFor = []*Question{flagQuestion(l.from.Flag)}
		}
		return err
	}
	st, err := m.state(l.SKU)
	switch {
	case err != nil:
		return err
	case st.known && l.from.UnknownZone != "": // without its day, the line cannot even be compared with the book
		st.ask(l, questionsOf(l.from)...)
	case l.from.Kind == orderfile.Reversed && l.from.UnknownZone == "":
		m.matchReversal(st, l)
	case !st.known:
		l.set(OrderUnknownSKU, "%s", st.absent)
	case l.from.Kind == orderfile.Return:
		m.matchReturn(st, l)
	default:
		m.ahead[orderSKU{orderKey(l.Order), l.SKU}] -= l.Quantity
		m.matchSale(st, l)
		if st.askAboutMoney(l) {
			break
		}
		if err := m.matchPayments(st, l); err != nil {
			return err
		}
	}
	if err := m.try(ctx, l); err != nil {
		return err
	}
	for _, step := range l.steps {
		if step.record.Kind == orderfile.Return {
			step.sale.back, st.lots = l.Day, append(st.lots, step.lot)
		} else {
			step.lot.count, st.sales = step.lot.count-step.record.Count, append(st.sales, step.sale)
		}
	}
	if l.bookedTo != "" {
		l.check("an earlier import booked it to %s, whose receipt has the same number; correct the customer of that sale", l.bookedTo)
	}
	if l.from.PartlyRefunded && !m.returned[orderKey(l.Order)] &&
		slices.Contains([]OrderOutcome{OrderToSell, OrderToPay, OrderDone}, l.Outcome) {
		l.Check = words.Join("; ", l.Check,
			"a part of the order was refunded, and the file does not say which; if this piece came back, take it back yourself")
	}
	return nil
}

// try plans a line's first step on each item for the preview, unless the item depends on an earlier line.
func (m *orderMatcher) try(ctx context.Context, l *OrderLine) error {
	tried := map[ledger.ItemID]bool{{}: true}
	for _, step := range l.steps {
		item := step.lot.item
		if step.record.Kind == orderfile.Return {
			item = step.sale.item
		}
		if tried[item] {
			continue
		}
		tried[item] = true
		if _, err := l.preview(ctx, m.Service, step); err != nil && concernsOneLine(err) {
			l.refuse(m.Service, err)
			return nil
		} else if err != nil {
			return err
		}
	}
	return nil
}

func (m *orderMatcher) matchSale(st *skuState, l *OrderLine) {
	order := orderKey(l.Order)
	done, otherDay := st.imported(orderfile.Sale, l)
	_, byHand := piecesOf(st.sales, func(s *orderSale) bool { return l.owns(s.booking) && s.byHand })
	reversed, _ := st.imported(orderfile.Reversed, l)
	_, out := piecesOf(st.sales, func(s *orderSale) bool { return l.owns(s.booking) && s.day == l.Day && s.back == "" })
	mayBeThis := func(s *orderSale) bool {
		customer := retail.NameKey(l.from.Customer)
		return s.byHand && s.day == l.Day && s.order != order && (s.order == "" || s.back != "") &&
			(customer == "" || s.customer == "" || s.customer == customer)
	}
	var inStock uint32
	for _, lot := range st.lots {
		inStock += lot.count
	}
	later, bought := st.boughtAfter(l.Day)
	switch have := done + byHand; {
	case done > l.Quantity && out > l.Quantity:
		l.set(OrderDone, "")
		l.Check = fmt.Sprintf("an earlier file had %d of it; if a piece came back, take it back yourself", done)
	case have >= l.Quantity && reversed > 0 && out == 0 && l.from.Completed:
		l.set(OrderDone, "another export had it taken back")
		l.Check = "if this export is the newer one, record the sale yourself"
	case have >= l.Quantity:
		l.set(OrderDone, "")
	case m.settledByNumber(st, l):
	case reversed > 0:
		l.set(OrderSkipped, "another export had it as cancelled or refunded")
		if l.from.Completed {
			l.Check = "if this export is the newer one, record the sale yourself"
		}
	case otherDay != "" && done == 0:
		l.set(OrderUnclear, "this order and SKU were imported with the date %s; if this is another sale, record it yourself", otherDay)
	case slices.ContainsFunc(st.sales, mayBeThis):
		l.set(OrderUnclear, "a sale of it was entered by hand for that day, and may be this one; if it is another, record it yourself")
	case inStock == 0 && st.absent != "":
		l.set(OrderUnclear, "%s", st.absent)
	case inStock == 0:
		l.set(OrderUnclear, "it is no longer in your stock")
	case inStock < l.Quantity-have:
		l.set(OrderUnclear, "your stock has only %d", inStock)
	case inStock-later < l.Quantity-have:
		l.set(OrderUnclear, "the order is older than your purchase of these goods on %s; if it did sell them, record the sale yourself", bought)
		l.Code = BeforePurchase
	case l.loweredBy != 0:
		l.set(OrderUnclear, "%s", orderfile.LoweredBill(l.loweredBy))
	default:
		l.Outcome, l.steps = OrderToSell, st.saleSteps(l, have)
		if have > 0 {
			l.Reason = fmt.Sprintf("%d more than recorded", l.Quantity-have)
		}
		m.checkEarly(st, l)
	}
}

// saleSteps sells the pieces of a line after the first ones. Returned pieces go last.
func (st *skuState) saleSteps(l *OrderLine, before uint32) (steps []orderStep) {
	for _, lot := range st.lots {
		for left := lot.count; left > 0 && before < l.Quantity && lot.bought <= l.Day; {
			count := uint32(1)
			if l.Quantity > singlesMax {
				count = min(left, l.Quantity-before)
			}
			sale := &orderSale{
				booking: &booking{kind: orderfile.Sale, order: orderKey(l.Order), day: l.Day, count: count, receipt: l.from.Receipt},
				stock:   lot.stock, customer: retail.NameKey(l.from.Customer), day: l.Day, count: count, planned: true,
			}
			steps = append(steps, orderStep{l.record(orderfile.Sale, before, count), lot, sale})
			left, before = left-count, before+count
		}
	}
	return steps
}

// matchReturn finds the sale of a returned piece by its receipt, else by its customer, else as the only one.
func (m *orderMatcher) matchReturn(st *skuState, l *OrderLine) {
	done, otherDay := st.imported(orderfile.Return, l)
	sales := st.salesOfReturn(l)
	if customer := retail.NameKey(l.from.Customer); sales == nil {
		earlier, _ := piecesOf(st.sales, func(s *orderSale) bool { return s.day <= l.Day && m.ahead[orderSKU{s.order, l.SKU}] == 0 })
		if sales, _ = piecesOf(earlier, func(s *orderSale) bool { return customer != "" && s.customer == customer }); sales == nil {
			sales, _ = piecesOf(earlier, func(s *orderSale) bool { return customer == "" || s.customer == "" })
		}
	}
	_, byHand := piecesOf(sales, func(s *orderSale) bool { return s.backByHand && s.back >= l.Day })
	open, _ := piecesOf(sales, func(s *orderSale) bool { return s.back == "" })
	another := func(s *orderSale) bool {
		return s.order != open[0].order || s.order == "" && s != open[0] || s.receipt.Compare(open[0].receipt) != orderfile.Same
	}
	switch {
	case done >= l.Quantity:
		l.set(OrderDone, "")
	case done+byHand >= l.Quantity:
		l.set(OrderDone, "it was taken back by hand")
	case m.settledByNumber(st, l):
	case st.waits: // The sale that it undoes may be the one that waits.
		l.set(OrderUnclear, "an earlier line of this SKU waits for your answer")
	case otherDay != "" && done == 0:
		l.set(OrderUnclear, "this refund was imported with the date %s; if it is another one, take the piece back yourself", otherDay)
	case open == nil:
		l.set(OrderUnclear, "it is refunded, but your book has no sale of it that fits")
	case slices.ContainsFunc(open, another):
		l.set(OrderUnclear, "it is refunded, but was sold more than once, and the file does not say which sale is meant; take the piece back yourself")
	default:
		l.takeBack(open, done+byHand, l.Quantity)
	}
}

// matchReversal takes back the sales of an order's own line, if there are any.
func (m *orderMatcher) matchReversal(st *skuState, l *OrderLine) {
	if m.settledByNumber(st, l) {
		return
	}
	reversed, _ := st.imported(orderfile.Reversed, l)
	kept := m.listed(l) // on another row of the order
	sales, sold := piecesOf(st.sales, func(s *orderSale) bool {
		return l.owns(s.booking) && !s.planned && (s.day == l.Day || s.byHand && s.day > l.Day)
	})
	open, out := piecesOf(sales, func(s *orderSale) bool { return s.back == "" })
	due := min(sold-min(sold, kept), l.Quantity)

	// A refund does not say where the goods are. The book does if they were taken back, or an earlier file settled it.
	isSettled := sold-out >= due && (due > 0 || reversed > 0)
	if l.from.MayBeKept && st.known && !isSettled {
		switch m.answer(l, refundedQuestion) {
		case Kept:
			m.matchKept(st, l)
			return
		case "":
			st.ask(l, refundedQuestion)
			return
		}
	}
	if reversed == 0 && kept == 0 {
		m.notes = append(m.notes, l.record(orderfile.Reversed, 0, l.Quantity).note())
	}
	switch {
	case due == 0:
		l.set(OrderSkipped, "%s, and never recorded as sold", l.from.Reason)
	case sold-out >= due:
		l.set(OrderDone, "")
	default:
		l.Reason = l.from.Reason
		l.takeBack(open, sold-out, due)
	}
}

// matchKept takes the goods of a refunded line out of the stock, unless they are sold already. They bring no money.
func (m *orderMatcher) matchKept(st *skuState, l *OrderLine) {
	l.Price, l.from.Cents, l.from.Currency, l.from.Payments = "", 0, "", nil
	m.matchSale(st, l)
	if l.Outcome == OrderToSell {
		l.Reason = "without a price, since it was refunded and did not come back"
	}
}

// takeBack adds the steps that bring the number of returned pieces from before to total.
func (l *OrderLine) takeBack(open []*orderSale, before, total uint32) {
	l.Outcome = OrderToTakeBack
	for _, sale := range open {
		if before+sale.count <= total {
			record := l.record(orderfile.Return, before, sale.count)
			record.Of = sale.order
			l.steps = append(l.steps, orderStep{record, &orderLot{stock: sale.stock, count: sale.count, several: sale.count > 1}, sale})
			before += sale.count
		}
	}
	if before < total {
		l.set(OrderUnclear, "the refund is not of whole sales in your book; take back yourself what came back")
	}
}
