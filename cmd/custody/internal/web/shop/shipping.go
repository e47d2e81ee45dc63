package shop

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling/look"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var (
	shipmentID  = site.Field{Name: "shipment", Type: "hidden", Required: true}
	tickedLines = site.Field{Name: "line", Type: "lines", Long: true}
	shipKinds   = []string{
		string(shipping.SaleShipment), string(shipping.MemoShipment), string(shipping.ServiceShipment), string(shipping.ReturnShipment),
		string(shipping.ScrapShipment),
	}
	shipFields = []site.Field{
		{Name: "kind", Label: "As", Choices: shipKinds, Required: true},
		{Name: "number", Label: "Own number", Example: "INV-0042"},
		{Name: "to", Label: "Dealer", Type: "party", Wide: true},
		{Name: "until", Label: "Due back, for memo or service", Type: "date", Wide: true},
	}
)

var shipmentForms = []*form{
	{Name: "ship", Title: "Send to a dealer", Button: "Continue", run: sendShipment, fit: fitReceiver, complete: completeShipping,
		Note: "For a return to a vendor or for scrap, replace the asking price with the credit or amount. Otherwise a whole purchase is credited at cost.",
		Fields: slices.Concat(shipFields, []site.Field{
			tickedLines, {Name: "part", Type: "lines", Long: true}, {Name: "price", Type: "lines", Long: true},
		})},
	{Name: "ship-list", Title: "Send from a list", Button: "Continue", run: sendShipment, fit: fitReceiver,
		Note: "The list needs a column with your stock numbers. It may have columns for price, price per carat, and a part or quantity.",
		Fields: slices.Concat([]site.Field{
			{Name: "list", Label: "The list, as CSV or Excel file", Type: "file", Required: true, Wide: true},
		}, shipFields)},
	{Name: "open-shipment", Title: "Open a shipment file", Button: "Open it", run: importShipment,
		Note:   "Prices and documents normally arrive by themselves. Use this if a dealer has sent them to you as a file.",
		Fields: []site.Field{{Name: "file", Label: "The file", Type: "file", Required: true, Wide: true}}},
	{Name: "answer-shipment", Title: "Receive goods", run: answerShipment, fromShipment: true,
		Fields: []site.Field{
			shipmentID, tickedLines, {Name: "seen", Type: "lines", Long: true}, {Name: "unpriced", Type: "hidden"},
			{Name: "do", Label: "Answer", Type: "hidden"}, {Name: "reason", Choices: words.All[custodyv1.DeclineReason]()},
		}},
	{Name: "settle", Title: "Settle a memo", run: settleShipment, fromShipment: true,
		Fields: []site.Field{shipmentID, tickedLines, {Name: "do", Label: "Action", Type: "hidden"}, {Name: "number", Label: "Number"}}},
	{Name: "credit", Title: "Return for credit", run: returnForCredit, fromShipment: true,
		Fields: []site.Field{
			shipmentID, tickedLines, {Name: "returnable", Type: "lines", Long: true}, {Name: "part", Type: "lines", Long: true},
			{Name: "do", Label: "Lines", Type: "hidden"},
		}},
	{Name: "pay-invoice", Title: "Note a payment for an invoice", Button: "Save", run: payInvoice, Note: ownBook,
		Fields: []site.Field{
			{Name: "invoice", Label: "Invoice", Type: "hidden", Required: true},
			{Name: "means", Label: "Paid by", Choices: append([]string{""}, retail.Means...), Required: true},
			{Name: "amount", Label: "Amount, if a part", Example: "500"}, {Name: "on", Label: "Day, if not today", Type: "date"}, note,
		}},
	{Name: "withdraw-shipment", Title: "Undo sending", run: withdrawShipment, fromShipment: true, Fields: []site.Field{shipmentID}},
	{Name: "sell-memo", Title: "Sell", Button: "Continue", run: sellMemoGoods, scope: anItem, Fields: saleFields,
		Note: "You buy it from its owner at the memo's price. The sale waits in your book until they have invoiced it."},
	{Name: "record-sale", Title: "Record the sale", Button: "Continue", read: readRecording, scope: anItem,
		Note:   "For a sale that was made while the ledger could not be reached. It keeps its day and payments. You see any warning before you sign.",
		Fields: []site.Field{{Name: "waiting", Type: "hidden"}}},
	{Name: "cancel-sale", Title: "Cancel the sale", Button: "Cancel it", run: cancelMemoSale, scope: anItem,
		Note: "This changes nothing on the ledger. The sale's payments are removed. Unless the piece has another sale, it is for sale again. The owner of memo goods is told.",
		Fields: []site.Field{
			{Name: "waiting", Type: "hidden"}, {Name: "shown", Label: "Sold to", Type: "hidden"},
			{Name: "sale", Label: "Buyer or invoice", Wide: true, OnRequest: true},
		}},
}

// shippingRow is a line of the form that sends goods.
type shippingRow struct {
	*stock.Item
	Part, Rate string
	Divisible  bool
	Problem    string // with what was typed
	ByNumber   bool   // a stock number has named the item, so another delivery may be meant

	request shipping.LineRequest
}

func newShippingRow(l *stock.Item) shippingRow {
	m := l.Goods
	return shippingRow{Item: l, Rate: l.Price.String(), Divisible: m.GetCount() > 1 || m.GetForm() == custodyv1.Form_FORM_BULK}
}

// byNumberMark follows the id of a line that a stock number has named.
const byNumberMark = " by number"

// Line is the value of the form's field for the row.
func (row shippingRow) Line() string {
	if row.ByNumber {
		return row.ID.String() + byNumberMark
	}
	return row.ID.String()
}

// sendShippingLine answers a scan with a row for the form, or with a plain sentence that says why there is none.
func (v *visit) sendShippingLine() error {
	v.Sync(site.PagePatience)
	l, err := v.Shop.Holdings.Scanned(v.R.FormValue("code"))
	if err == nil && (l.State == stock.Gone || l.State == stock.Sent || l.State == stock.Waiting) {
		err = fmt.Errorf("%s cannot be sent: %s", l.Title(), l.Status())
	}
	if err != nil {
		http.Error(v.W, look.Plain(site.Sentence(err.Error())), http.StatusUnprocessableEntity)
		return nil
	}
	row := newShippingRow(l)
	row.ByNumber = book.IsNumberOf(l.Stock, stock.NumberIn(v.R.FormValue("code")))
	return look.Render(v.W, templates(v.Shop.Locale()), "shipping-row", row)
}

// read parses what was typed. An amount per carat without a currency takes the given one.
func (row *shippingRow) read(kind shipping.ShipmentKind, currency string, locale format.Locale) (err error) {
	row.request.Item = row.ID
	if row.ByNumber {
		row.request.Typed = row.Stock
	}
	if row.Part != "" {
		if row.request.Part, err = typedgoods.PortionOrCount(row.Part); err != nil {
			return fmt.Errorf("the part: %w", err)
		}
	}
	switch amount, perCarat := strings.CutSuffix(row.Rate, "/ct"); {
	case row.Rate == row.Price.String() || kind == shipping.ServiceShipment || kind == "": // the service knows whether the asking price fits
	case kind == shipping.ReturnShipment && row.State == stock.Borrowed:
	case row.Rate == "" && (kind == shipping.ReturnShipment || kind == shipping.ScrapShipment):
	case row.Rate == "":
		return fmt.Errorf("enter a price; your asking price is %s", row.Price)
	case perCarat && currency != "" && strings.Trim(amount, "0123456789., ") == "":
		row.request.Price, err = money.Parse(amount + " " + currency + "/ct")
	default:
		mayBePerCarat := row.Price.Is(money.PerCarat) && money.IsBare(row.Rate)
		if row.request.Price, err = money.ParseLike(row.Rate, row.Price); err != nil && !mayBePerCarat {
			row.request.Price, err = money.Parse(site.WithOwnCurrency(locale, row.Rate))
		}
	}
	return err
}

// onlyCurrency returns that of the rows' asking prices, or "" unless they have exactly one.
func onlyCurrency(rows []shippingRow) (currency string) {
	for _, row := range rows {
		own := money.Stored(strings.TrimSuffix(row.Price.String(), dialog.AsListed)).Currency()
		if own == "" {
			continue
		}
		if currency != "" && currency != own {
			return ""
		}
		currency = own
	}
	return currency
}

// completeShipping gives the form a row for each item, with what was typed or else the asking price.
func completeShipping(v *visit, f *filled) error {
	if v.R.Method == http.MethodGet {
		f.Values["line"] = strings.Join(v.R.URL.Query()["item"], "\n")
	}
	parts, prices := f.Lines("part"), f.Lines("price")
	for i, text := range f.Lines("line") {
		id, isByNumber := strings.CutSuffix(text, byNumberMark)
		l, err := v.line(id)
		if err != nil {
			return err
		}
		row := newShippingRow(l)
		row.ByNumber = isByNumber
		if i < len(parts) {
			row.Part = parts[i]
		}
		if i < len(prices) {
			row.Rate = prices[i]
		} else if v.R.Method == http.MethodPost { // a single empty field
			row.Rate = ""
		}
		f.Shipping = append(f.Shipping, row)
	}
	if f.Values["kind"] == "" && len(f.Shipping) > 0 && f.Shipping[0].State == stock.Borrowed {
		f.Values["kind"] = string(shipping.ReturnShipment)
	}
	kind, currency := shipping.ShipmentKind(f.Values["kind"]), onlyCurrency(f.Shipping)
	locale := v.Shop.Locale()
	for i := range f.Shipping {
		if err := f.Shipping[i].read(kind, currency, locale); err != nil {
			f.Shipping[i].Problem = site.Sentence(err.Error())
		}
	}
	return nil
}

func (t *task) shipmentRequest() (r shipping.ShipmentRequest, err error) {
	r = shipping.ShipmentRequest{
		Kind: shipping.ShipmentKind(t.Values["kind"]), Number: t.Values["number"],
		Until: site.Parsed(t, "until", retail.ParseDue),
	}
	if r.To, r.NonMember, err = t.receiver(); err != nil {
		return r, err
	}
	t.Outgoing = r.NonMember != nil
	if t.Values["list"] != "" {
		t.noteEncoding()
		typed, err := shipping.ReadLineList(t.Upload, "")
		if err != nil {
			return r, fault.At("list", err)
		}
		if err := t.Shop.Sync(t.Ctx); err != nil {
			return r, err
		}
		r.Lines, err = t.Shop.Shipping.ResolveLines(t.Ctx, typed)
		return r, cmp.Or(t.Invalid, fault.At("list", err))
	}
	if len(t.Shipping) == 0 {
		return r, fault.New(fault.Missing, "", "no goods are chosen; scan them below, or select them in your stock first")
	}
	var bad []string
	for _, row := range t.Shipping {
		row.request.SplitOff = true
		if r.Lines = append(r.Lines, row.request); row.Problem != "" {
			bad = append(bad, row.Label)
		}
	}
	if len(bad) > 0 {
		return r, fault.New(fault.Invalid, "", "correct %s below", words.Some(bad, 8, "and"))
	}
	return r, t.Invalid
}

// sendShipment shows the shipment as it will go, with its documents to tick, and then signs it.
func sendShipment(t *task) error {
	var shown *shipping.ShipmentPlan
	read := func() (request.Request, error) {
		r, err := t.shipmentRequest()
		if err != nil {
			return request.Request{}, err
		}
		preview, err := request.Of(r).Preview(t.Ctx, t.Shop)
		if err != nil {
			return preview, err
		}
		shown = shipping.PlanOf(preview.Batch)
		review := *shown
		review.Warnings = append(t.resubmission(), shown.Warnings...)
		answer, err := t.ask(t.Ctx, prompt{Shipment: &review})
		if answer.Get("choice") != "yes" {
			return preview, cmp.Or(err, site.ErrDeclined)
		}
		r.Number, r.Documents = shown.Number, map[string]bool{}
		for _, l := range shown.Lines {
			for _, f := range l.Files {
				r.Documents[f.SHA256] = slices.Contains(answer["document"], f.SHA256)
			}
		}
		return request.Of(r), nil
	}
	return t.commitShipment(read, func(plan *shipping.ShipmentPlan) error {
		unseen := unseenWarnings(plan.Warnings, warningMarks(shown.Warnings))
		if plan.Question != shown.Question {
			unseen = append(unseen, business.Warning{
				Code: shipping.PriceChanged, Message: "The goods or their prices have changed since they were shown. Check them again before you go on.",
			})
		}
		return t.confirm(plan.Question, unseen...)
	})
}

// commitShipment performs a request about a shipment, and then shows the shipment.
func (t *task) commitShipment(read func() (request.Request, error), confirm func(*shipping.ShipmentPlan) error) error {
	done, err := t.submit(read, func(b *planning.Batch) error { return confirm(shipping.PlanOf(b)) })
	t.Text = done.Text
	t.Shipment = cmp.Or(done.Shipment, t.Values["shipment"])
	return err
}

// ready is the reader of a request that is complete.
func ready[T request.Typed](what T) func() (request.Request, error) {
	return func() (request.Request, error) { return request.Of(what), nil }
}

// warningMarks identify warnings in a form, so that those which the person has read are not asked again.
func warningMarks(warnings []business.Warning) (marks []string) {
	for _, w := range warnings {
		marks = append(marks, fmt.Sprintf("%.8x", sha256.Sum256([]byte(w.Message))))
	}
	return marks
}

func unseenWarnings(warnings []business.Warning, seen []string) (unseen []business.Warning) {
	for i, mark := range warningMarks(warnings) {
		if !slices.Contains(seen, mark) {
			unseen = append(unseen, warnings[i])
		}
	}
	return unseen
}

func (t *task) ticked() (items []ledger.ItemID, err error) {
	for _, text := range t.Lines("line") {
		item, err := ledger.ParseItemID(text)
		if err != nil {
			return nil, site.ErrNoPage
		}
		items = append(items, item)
	}
	return items, nil
}

func answerShipment(t *task) (err error) {
	t.Shipment = t.Values["shipment"]
	a := shipping.ShipmentAnswer{
		Shipment: t.Shipment, Unpriced: t.Values["unpriced"] != "", Reason: site.Parsed(t, "reason", words.Parse[custodyv1.DeclineReason]),
	}
	if t.Values["do"] == "accept" {
		if a.Accept, err = t.ticked(); len(a.Accept) == 0 {
			return cmp.Or[error](err, fault.New(fault.Missing, "", "no line is selected; select what you accept, or decline all"))
		}
	}
	return t.commitShipment(ready(a), func(plan *shipping.ShipmentPlan) error {
		unseen := unseenWarnings(plan.Warnings, t.Lines("seen"))
		if len(a.Accept) == 0 {
			unseen = append(unseen, business.Warning{Routine: true, Message: "The sender will have to send it anew if you change your mind."})
		} else if plan.IsInvoice() {
			unseen = append(unseen, business.Warning{Routine: true, Message: "You buy these goods."})
		} else if plan.Credit {
			unseen = append(unseen, business.Warning{Routine: true, Message: "You take these goods back, and credit their price."})
		}
		return t.confirm(plan.Question, unseen...)
	})
}

func settleShipment(t *task) error {
	return t.commitShipment(t.readSettlement, func(plan *shipping.ShipmentPlan) error {
		return t.confirm(plan.Question, append(plan.Warnings, permanent)...)
	})
}

func (t *task) readSettlement() (request.Request, error) {
	sh, err := t.Shop.Shipments.Shipment(t.Values["shipment"])
	ticked, tickedErr := t.ticked()
	if err := cmp.Or(err, tickedErr); err != nil {
		return request.Request{}, err
	}
	r := shipping.Settlement{Shipment: sh.ID, Keep: ticked}
	switch t.Values["do"] {
	case "agree":
		r = sh.Proposed()
	case "return":
		r.Keep, r.Return = nil, ticked
	case "keep-and-return":
		for _, l := range sh.In(shipping.LineHeld) {
			if !slices.Contains(ticked, l.Received) {
				r.Return = append(r.Return, l.Received)
			}
		}
	}
	r.Number = t.Values["number"]
	return request.Of(r), nil
}

func withdrawShipment(t *task) error {
	return t.commitShipment(ready(request.ShipmentWithdrawal(t.Values["shipment"])), func(plan *shipping.ShipmentPlan) error {
		return t.confirm(plan.Question, business.Warning{Routine: true, Message: "You sign that the goods are with you."})
	})
}

func importShipment(t *task) error {
	sh, err := t.Shop.ShipmentSync.ImportShipment(t.Ctx, bytes.NewReader(t.Upload), int64(len(t.Upload)))
	if err == nil {
		t.Text, t.Shipment = "The prices and documents of "+sh.Title()+" are in your book.", sh.ID
	}
	return err
}

func cancelMemoSale(t *task) (err error) {
	t.Text, err = t.Shop.Memos.CancelMemoSale(t.Ctx, t.Line.ID, cmp.Or(t.Values["waiting"], t.Values["sale"]))
	return err
}
