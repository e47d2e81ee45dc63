package till

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/finality"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/till/orderfile"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/meter"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// OrderOutcome is what becomes of a line of an order file.
type OrderOutcome string

// The outcomes.
const (
	OrderToSell     OrderOutcome = "to-sell"
	OrderToTakeBack OrderOutcome = "to-take-back"
	OrderSold       OrderOutcome = "sold"
	OrderTakenBack  OrderOutcome = "taken-back"
	OrderToPay      OrderOutcome = "payment-to-add"
	OrderPaid       OrderOutcome = "payment-added"
	OrderDone       OrderOutcome = "already-recorded"
	OrderSkipped    OrderOutcome = "skipped"
	OrderUnknownSKU OrderOutcome = "unknown-sku"
	OrderUnclear    OrderOutcome = "needs-person"
)

// Orders is the import of a till's or web shop's export: a preview after PlanOrders, a report after CommitOrders.
type Orders struct {
	Source  string            `json:"source"`
	Notes   []string          `json:"notes"`
	Lines   []*OrderLine      `json:"lines"`
	Columns orderfile.Columns `json:"columns"`
	// Questions are those for which lines wait.
	Questions []Question `json:"questions,omitempty"`

	notes []book.Note // answers, cancellations and installments, which another export may lack
}

// OrderLine is one SKU of one order.
type OrderLine struct {
	Row        int                 `json:"row"`
	Order      string              `json:"order"`
	Day        string              `json:"day"`
	SKU        string              `json:"sku"`
	Quantity   uint32              `json:"quantity"`
	Price      string              `json:"price,omitempty"` // of the whole quantity
	FileStatus string              `json:"status,omitempty"`
	PaidBy     []string            `json:"paid_by,omitempty"`    // the means of payment
	OnAccount  bool                `json:"on_account,omitempty"` // the customer has not paid yet
	Country    string              `json:"country,omitempty"`    // of delivery
	Outcome    OrderOutcome        `json:"outcome"`
	Reason     string              `json:"reason,omitempty"`
	Check      string              `json:"check,omitempty"`   // for a person, though the line is recorded
	Items      []string            `json:"items,omitempty"`   // that this import sold or took back
	Concerns   []stock.ItemConcern `json:"concerns,omitzero"` // of the goods that it sells
	Code       fault.Code          `json:"code,omitempty"`    // why it is not recorded

	strict   bool
	waitsFor []*Question
	told     summary.Concerns // in Check
	mixed    []string         // the warnings of mixed deliveries in Check

	cashReminder string // of the last recorded step that had one
	from         orderfile.Line
	steps        []orderStep
	payments     []retail.PaymentRequest

	loweredBy   int    // the row of its receipt that gives credit for an unknown SKU, or 0
	mayBeBooked bool   // the book has its number and SKU, and the file does not show whether that is its receipt
	bookedTo    string // the customer of another receipt, to whom an earlier import booked it
}

// showMoney sets the price and the means of payment, as far as no question about them is open.
func (l *OrderLine) showMoney() {
	isPriceOpen := slices.ContainsFunc(l.from.Asks, func(q orderfile.Question) bool { return q.Topic != orderfile.AskPayment })
	if l.from.Currency != "" && !isPriceOpen {
		l.Price = money.New(l.from.Cents, l.from.Currency).String()
	}
	if l.from.Kind != orderfile.Sale || len(l.from.Asks) > 0 {
		return
	}
	l.OnAccount = l.from.OnAccount && !l.covers(l.tenders().total())
	for _, p := range l.from.Payments {
		l.PaidBy = words.AppendOnce(l.PaidBy, p.Means)
	}
}

// NeedsPerson reports whether somebody has to look at the line.
func (l *OrderLine) NeedsPerson() bool {
	return l.Outcome == OrderUnknownSKU || l.Outcome == OrderUnclear || l.Check != ""
}

// What describes the goods and their price.
func (l *OrderLine) What() string {
	if l.SKU == "" || l.Quantity == 0 {
		return l.SKU
	}
	return words.Join(" for ", fmt.Sprintf("%d × %s", l.Quantity, l.SKU), l.Price)
}

// Details has the status, the means of payment and the country of delivery, if the file states them.
func (l *OrderLine) Details() string {
	var means []string
	for _, stored := range l.PaidBy {
		means = append(means, retail.ShownMeans(stored))
	}
	payment := words.After("paid by ", telling.List(means, "and"))
	if l.OnAccount {
		payment = words.Join(", ", payment, "on account")
	}
	return words.Join(", ", words.After("status ", l.FileStatus), payment, words.After("to ", l.Country))
}

// Status words the outcome.
func (l *OrderLine) Status() string {
	outcome := map[OrderOutcome]string{OrderUnknownSKU: "unknown SKU", OrderUnclear: "not recorded"}[l.Outcome]
	outcome = cmp.Or(outcome, strings.ReplaceAll(string(l.Outcome), "-", " "))
	return words.Join("; ", words.Join(": ", outcome, l.Reason), l.Check)
}

func (l *OrderLine) set(outcome OrderOutcome, reason string, args ...any) {
	l.Outcome, l.Reason, l.steps = outcome, fmt.Sprintf(reason, args...), nil
}

func (l *OrderLine) refuse(s *Service, err error) {
	l.set(OrderUnclear, "%s", s.core.Named(err.Error()))
	l.Code = fault.CodeOf(err)
}

// Strict leaves out the sales that planning.Planner.Strict refuses, now or when they are signed, and the later lines of their SKUs.
func (o *Orders) Strict(s *Service) {
	refused := map[string]bool{}
	for _, l := range o.Lines {
		l.strict = true
		switch err := s.core.Planner.Strict(l.Concerns); {
		case len(l.steps) == 0:
		case err != nil:
			refused[l.SKU] = true
			l.refuse(s, err)
		case refused[l.SKU]:
			l.set(OrderUnclear, earlierLineFailed)
		}
	}
}

const earlierLineFailed = "an earlier line of this SKU was not recorded; import the file again"

// Count returns the number of lines with one of the outcomes.
func (o *Orders) Count(outcomes ...OrderOutcome) (count int) {
	for _, l := range o.Lines {
		if slices.Contains(outcomes, l.Outcome) {
			count++
		}
	}
	return count
}

// ToSign returns the number of lines that CommitOrders would sign.
func (o *Orders) ToSign() int { return o.Count(OrderToSell, OrderToTakeBack) }

// Select returns the lines that need a person, or else the others that are new.
func (o *Orders) Select(needPerson bool) []*OrderLine {
	return slices.DeleteFunc(slices.Clone(o.Lines), func(l *OrderLine) bool {
		return l.NeedsPerson() != needPerson || !needPerson && l.Outcome == OrderDone
	})
}

// Summary counts the lines by outcome, as a sentence.
func (o *Orders) Summary() string {
	var parts []string
	for _, outcome := range []OrderOutcome{
		OrderToSell, OrderToTakeBack, OrderToPay, OrderSold, OrderTakenBack, OrderPaid,
		OrderDone, OrderSkipped, OrderUnknownSKU, OrderUnclear,
	} {
		if count := o.Count(outcome); count > 0 {
			parts = append(parts, fmt.Sprint(count, " ", (&OrderLine{Outcome: outcome}).Status()))
		}
	}
	return words.Join(": ", telling.Count(len(o.Lines), "line")+" from "+o.Source, strings.Join(parts, ", ")) + "."
}

// PlanOrders reads an export and works out what is new in it. It signs nothing.
func (s *Service) PlanOrders(ctx context.Context, content []byte, options orderfile.Options, answers ...Answer) (*Orders, error) {
	if err := checkAnswers(answers); err != nil {
		return nil, err
	}
	defer s.book.HoldReads()()
	country, err := s.trades.OwnCountry()
	if err != nil {
		return nil, err
	}
	options.Country = country
	syncErr := s.core.SyncBook(ctx) // another computer may have answered a question
	known, err := s.newFileAnswers(answers)
	if err != nil {
		return nil, err
	}
	options.Answer = known.answer
	file, err := orderfile.Read(content, options)
	if err != nil {
		return nil, err
	}
	if err := known.checkColumns(file.Columns); err != nil {
		return nil, err
	}
	o := &Orders{Source: file.Source, Columns: file.Columns, Lines: []*OrderLine{}}
	o.Notes = append(file.Columns.Sentences(), file.Assumptions...)
	if syncErr != nil {
		if err := s.core.Sync(ctx); err != nil {
			return nil, err
		}
		o.Notes = append(o.Notes, "Your book could not be synced, so what another of your computers imported may be missing.")
	}
	m, err := s.newOrderMatcher(file, answers)
	if err != nil {
		return nil, err
	}
	for _, from := range file.Lines {
		l := &OrderLine{Row: from.Row, Order: from.Order, Day: from.Day, SKU: from.SKU, Quantity: from.Quantity, from: from}
		l.FileStatus = fmt.Sprintf("%.60s", from.Status)
		l.Country = from.Country
		l.showMoney()
		o.Lines = append(o.Lines, l)
		m.lines[orderKey(l.Order)] = append(m.lines[orderKey(l.Order)], l)
	}
	if err := m.markLoweredBills(o.Lines); err != nil {
		return nil, err
	}
	for _, l := range o.Lines {
		m.rememberInstallments(l)
		if err := m.match(ctx, l); err != nil {
			return nil, err
		}
		if l.Outcome == OrderSkipped {
			l.checkSkippedPayments()
		}
	}
	o.notes, o.Questions = append(known.notes, m.notes...), openQuestions(o.Lines, file.Unread)
	if err := m.checkVanished(); err != nil {
		return nil, err
	}
	return o, m.nameInvoices()
}

// CommitOrders signs what PlanOrders found, piece by piece, and updates the outcomes. A refusal holds back only the
// lines of its SKU. After an error, importing the file again goes on with the rest.
func (s *Service) CommitOrders(ctx context.Context, o *Orders) error {
	finality.Of(ctx).NoteResumable()
	if s.core.DryRun {
		return nil
	}
	ctx, action := s.core.Planner.BeginAction(ctx, book.OrdersAction, o.Source)
	if err := s.logNotes(action, o.notes); err != nil {
		return err
	}
	defer s.core.Syncer.BackUp(ctx)
	if o.ToSign() > 0 {
		if _, err := s.core.Signer(); err != nil {
			return err
		}
	}
	defer s.book.HoldReads()()
	failed, uncopied := map[string]bool{}, map[string]bool{}
	progress := meter.Begin(ctx, "Recording sales and refunds", o.ToSign())
	defer progress.End()
	for _, l := range o.Lines {
		if len(l.steps) > 0 && failed[l.SKU] {
			l.set(OrderUnclear, earlierLineFailed)
		}
		if l.Outcome == OrderToPay {
			if err := l.commitPayments(ctx, s, action); err != nil {
				return err
			}
		}
		for _, step := range l.steps {
			result, err := s.commitOrderStep(ctx, l, step, uncopied)
			if err != nil && !concernsOneLine(err) {
				return err
			}
			if err != nil {
				failed[l.SKU] = true
				l.refuse(s, err)
				break
			}
			l.Items = append(l.Items, result.Item.String())
		}
		l.Check = words.Join("; ", l.Check, l.cashReminder)
		if len(l.steps) > 0 {
			progress.Add(1)
			l.Outcome, l.steps = map[OrderOutcome]OrderOutcome{OrderToSell: OrderSold, OrderToTakeBack: OrderTakenBack}[l.Outcome], nil
		}
	}
	return s.copyOrders(ctx, uncopied)
}

// copyOrders brings the book's copy of the ledger up to date, if it lacks a step of some SKUs.
func (s *Service) copyOrders(ctx context.Context, uncopied map[string]bool) error {
	if len(uncopied) == 0 {
		return nil
	}
	clear(uncopied)
	return s.core.SyncLedger(ctx)
}

func concernsOneLine(err error) bool {
	stops := errors.Is(err, client.ErrOutcomeUnknown) || errors.Is(err, client.ErrUnreachable) || errors.Is(err, client.ErrTampered)
	return !stops && (errors.Is(err, client.ErrRefused) || fault.CodeOf(err) != "")
}

// orderStep is one sale or return. Its lot and sale may be those that an earlier step makes.
type orderStep struct {
	record orderRecord
	lot    *orderLot
	sale   *orderSale
}

// commitOrderStep records a step, and adds its SKU to those that the book's copy lacks. Only a later step of the same
// SKU needs that copy.
func (s *Service) commitOrderStep(ctx context.Context, l *OrderLine, step orderStep, uncopied map[string]bool) (_ *outbox.Result, err error) {
	if uncopied[l.SKU] {
		if err := s.copyOrders(ctx, uncopied); err != nil {
			return nil, err
		}
	}
	if step.record, err = s.nextRound(step.record); err != nil {
		return nil, err
	}
	var reminder string
	op := l.operation(ctx, s, step)
	op.Decide = func(b *planning.Batch) error {
		reminder = b.Plans[0].CashReminder
		return l.decide(b)
	}
	done, err := s.core.Outbox.Execute(ctx, op)
	if err != nil {
		return nil, err
	}
	l.cashReminder = cmp.Or(reminder, l.cashReminder)
	uncopied[l.SKU] = true
	item := done.Results[0].Item
	if step.record.Kind == orderfile.Return {
		step.lot.item = item
		return done.Results[0], nil
	}
	step.sale.item = item
	if item != step.lot.item { // the rest is a new item
		if err := s.copyOrders(ctx, uncopied); err != nil {
			return nil, err
		}
		lot, lotErr := s.book.Rows(book.WithID(step.lot.item))
		rest, err := s.core.Stock.CurrentRows(lot)
		step.lot.item = ledger.ItemID{}
		if len(rest) == 1 {
			step.lot.item = rest[0].ID
		}
		err = cmp.Or(lotErr, err)
		return done.Results[0], err
	}
	return done.Results[0], nil
}

// operation returns that of one step. It has a request id, because another import may have run since the preview.
func (l *OrderLine) operation(ctx context.Context, s *Service, step orderStep) outbox.Operation {
	id := step.record.id()
	return outbox.Operation{
		Key: planning.RequestKey{ID: id, Digest: id}, Strict: l.strict, TakesPart: step.lot != nil && step.lot.several,
		Plan:   func() (*planning.Batch, error) { return planning.One(l.plan(ctx, s, step)) },
		Decide: l.decide,
	}
}

// preview returns the plan of a step, or the reason for which Execute would not sign it.
func (l *OrderLine) preview(ctx context.Context, s *Service, step orderStep) (*planning.Plan, error) {
	op := l.operation(ctx, s, step)
	b, err := op.Plan()
	if err != nil {
		return nil, err
	}
	return b.Plans[0], op.Approve(s.core.Outbox, b)
}

func (l *OrderLine) plan(ctx context.Context, s *Service, step orderStep) (p *planning.Plan, err error) {
	if step.record.Kind == orderfile.Return {
		p, err = s.returns.PlanTakeBack(ctx, stock.Target{Item: step.sale.item}, retail.TakingIn{Exactly: true})
		if err == nil {
			p.Concerns = nil // Strict refuses only sales; the warnings stay
		}
	} else {
		p, err = s.planOrderSale(ctx, l.from, step)
	}
	if err != nil {
		return nil, err
	}
	if p.Concerns != nil {
		l.Concerns = append(p.Goods.ItemConcerns(),
			slices.DeleteFunc(l.Concerns, func(c stock.ItemConcern) bool { return c.Item == p.Item.String() })...)
	}
	p.NoteUntilUndone(step.record.note(), undoneRecord)
	return p, nil
}

// decide fails for a sale that may be a mistake. The sale has taken place, so the concerns of its goods are reported
// without holding it back. Payments include tax, and so need not fit the price.
func (l *OrderLine) decide(b *planning.Batch) error {
	if err := business.ConsentTo(planning.GoodsInDoubt, stock.GoodsListed, planning.PaymentMismatch).Check(b.Warnings); err != nil {
		return errors.Unwrap(err) // no flag accepts it here
	}
	if err := blocked(b.Plans[0]); err != nil {
		return err
	}
	for _, w := range b.Warnings {
		if w.Code == retail.Mixed && !slices.Contains(l.mixed, w.Message) {
			l.mixed = append(l.mixed, w.Message)
			l.Check = words.Join("; ", l.Check, w.Message)
		}
		if w.Concern != nil && len(l.told.With(*w.Concern)) > len(l.told) {
			l.told = l.told.With(*w.Concern)
			l.Check = words.Join("; ", l.Check, w.Message)
		}
	}
	return nil
}

// causes are the concerns behind the ledger's refusals.
var causes = map[ledger.Reason]summary.Code{
	ledger.ItemStolen: summary.Stolen, ledger.ItemLost: summary.Lost, ledger.ItemHeld: summary.Held,
	ledger.ItemDisputed: summary.DisputeOpen,
}

// blocked returns the refusal to expect for a sale or return.
func blocked(p *planning.Plan) error {
	reason := records.Blocked(p.Goods.Raw().View, p.Use())
	cause, ok := causes[reason]
	if !ok {
		return nil
	}
	text := telling.Clause(summary.Concern{Code: cause})
	if p.Goods.IsReported() {
		text += "; if it has turned up, report it found and import the file again"
	}
	return business.NewRefusal(&client.Refused{Reason: reason, Message: text}, business.ItemBlocked, p.Goods.Title()+" is "+text)
}

func (s *Service) planOrderSale(ctx context.Context, from orderfile.Line, step orderStep) (*planning.Plan, error) {
	sale := retail.Sale{
		Customer: from.Customer, Address: from.Address, Invoice: cmp.Or(step.record.Invoice, from.Order), Country: from.Country, Number: from.SKU,
	}
	var err error
	if sale.Day, err = retail.ParseDay(from.Day); err != nil {
		return nil, fault.At("date", err)
	}
	if step.lot.several {
		sale.Count = step.record.Count
	}
	if from.Currency != "" {
		part := func(cents uint64) uint64 {
			before, all := uint64(step.record.Before), uint64(from.Quantity)
			return money.Prorate(cents, before+uint64(step.record.Count), all) - money.Prorate(cents, before, all)
		}
		sale.Price = money.New(part(from.Cents), from.Currency)
		for _, p := range from.Payments {
			at, err := retail.ParseDay(p.Day)
			if err != nil || p.Day > format.ISODay(s.core.Now()) {
				return nil, fault.New(fault.Invalid, "date", "a payment is dated %s: expected today or an earlier day", p.Day)
			}
			sale.Payments = append(sale.Payments, book.Payment{At: at, Means: p.Means, Amount: money.New(part(p.Cents), from.Currency)})
		}
	}
	p, err := s.retail.PlanSale(ctx, stock.Target{Item: step.lot.item}, sale)
	if err != nil || p.Record() == nil {
		return p, err
	}
	// The piece may have been sold for this very order, by hand or on a computer whose book has not arrived.
	sales, err := s.book.TradesOf(p.Item, book.CustomerSales)
	for _, e := range p.Record().History {
		release, _ := e.Event.Body.(*custodyv1.Release)
		explained := slices.ContainsFunc(sales, func(t book.Trade) bool {
			return t.Event == e.Event.ID && (t.Invoice != "" || format.ISODay(t.At) < from.Day && !t.Price.IsZero())
		})
		if on := telling.Date(e.RecordedAt); release != nil && wire.IsSale(release.Reason) &&
			e.Event.Party == s.book.Party && on >= from.Day && !explained {
			_, voided, err := s.book.Sale(e.Event.ID)
			if err != nil {
				return nil, err
			}
			if voided {
				continue
			}
			return nil, fault.New(business.SoldBefore, "",
				"a sale of %s without an invoice number was recorded on %s, and may be this one", p.Goods.Label, on)
		}
	}
	return p, err
}
