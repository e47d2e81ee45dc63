package shop

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/till"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/till/orderfile"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
)

var orderForms = []*form{
	{Name: "orders", Title: "Import sales", Button: "Look at it", run: importOrders,
		Note: "From Shopify, Square or Lightspeed, or a table with receipt, date, SKU, quantity, price and payment. A SKU is your stock number. " +
			"You see every new line before anything is signed. Nothing is sold twice.",
		Fields: []site.Field{
			{Name: "file", Label: "The export, as CSV or Excel file", Type: "file", Required: true, Wide: true},
			{Name: "currency", Label: "Currency, if not your own", Example: "USD"},
			{Name: "dates", Label: "Dates such as 3/4/2027", Choices: []string{"", "day-first", "month-first"}},
			{Name: "column", Label: "Columns with other headers", Example: "status=Stage; price=Charged", Wide: true},
			{Name: "completed", Label: "Your own statuses for a completed sale", Example: "Collected; Handed over", Wide: true},
		}},
	{Name: "origins", Title: "Origins for a web shop", Button: "Make it", run: exportOrigins,
		Note:    "For each piece in stock: what its certificate says of its origin, and a link. On a product page, everybody has that link.",
		hasLink: true,
		Fields: []site.Field{
			{Name: "as", Label: "Kind of file", Choices: []string{"Excel", "CSV", "JSON", "Shopify"}},
			{Name: "links", Label: "With links", Choices: []string{"true", "false"}},
			{Name: "file", Label: "For Shopify: its export of your products", Type: "file", Wide: true},
			{Name: "search", Label: "For all stock, or only what has these words", Example: "ring", Wide: true},
			{Name: "until", Label: "Last day of the links, if not in two years", Type: "date", Wide: true},
		}},
}

// ordersView is a copy of an import's lines, which change while it is signed.
type ordersView struct {
	Summary    string
	Notes      []string
	ToSign     int
	New, Check []till.OrderLine
	Questions  []till.Question
}

func newOrdersView(o *till.Orders) *ordersView {
	v := &ordersView{Summary: o.Summary(), Notes: o.Notes, ToSign: o.ToSign(), Questions: o.Questions}
	for _, l := range o.Select(false) {
		v.New = append(v.New, *l)
	}
	for _, l := range o.Select(true) {
		v.Check = append(v.Check, *l)
	}
	return v
}

func importOrders(t *task) error {
	options := orderfile.Options{Currency: t.Values["currency"], Dates: site.Parsed(t, "dates", orderfile.ParseDates)}
	isSemicolon := func(r rune) bool { return r == ';' }
	options.Columns = strings.FieldsFunc(t.Values["column"], isSemicolon)
	options.Completed = strings.FieldsFunc(t.Values["completed"], isSemicolon)
	if t.Invalid != nil {
		return t.Invalid
	}
	o, err := t.reviewOrders(options)
	if err != nil {
		return err
	}
	err = t.Shop.Till.CommitOrders(t.Ctx, o)
	begun := o.Count(till.OrderSold, till.OrderTakenBack, till.OrderPaid) > 0 || errors.Is(err, client.ErrOutcomeUnknown)
	if err != nil && !begun {
		return err
	}
	t.Orders = newOrdersView(o)
	if err != nil && !errors.Is(err, client.ErrTampered) { // not wrapped: an import is not sent again by itself
		return fmt.Errorf("the import stopped early (%v). Nothing is lost: import the same file again, and it goes on with the rest", err)
	}
	return err
}

// reviewOrders shows the preview, and again after each answer, until the person confirms it.
func (t *task) reviewOrders(options orderfile.Options) (*till.Orders, error) {
	var answers []till.Answer
	for {
		o, err := t.Shop.Till.PlanOrders(t.Ctx, t.Upload, options, answers...)
		if err != nil || o.ToSign() == 0 && o.Questions == nil {
			return o, err
		}
		reply, err := t.ask(t.Ctx, prompt{Orders: newOrdersView(o)})
		switch {
		case reply.Has("answer"):
			answers = append(answers, till.Answer(reply.Get("answer")))
		case reply.Get("choice") == "yes":
			return o, nil
		default:
			return nil, cmp.Or(err, site.ErrDeclined)
		}
	}
}

func exportOrigins(t *task) (err error) {
	r := papers.OriginListRequest{Search: t.Values["search"], NoLinks: t.Values["links"] == "false", LinkTerms: t.linkFor(papers.LabelDays)}
	if until := site.Parsed(t, "until", retail.ParseDue); t.Invalid != nil {
		return t.Invalid
	} else if !until.IsZero() {
		r.Until = until
	}
	as := cmp.Or(map[string]string{"Excel": "xlsx", "JSON": "json"}[t.Values["as"]], "csv")
	var products *orderfile.Products
	if t.Values["as"] == "Shopify" || len(t.Upload) > 0 {
		if len(t.Upload) == 0 {
			return fault.New(fault.Missing, "file", "export your products in Shopify, and choose that file here")
		}
		t.noteEncoding()
		if products, err = orderfile.ReadProducts(t.Upload, ""); err != nil {
			return err
		}
		as = "csv"
	}
	list, err := t.Shop.Papers.OriginList(t.Ctx, r)
	if err != nil {
		return err
	}
	file, err := t.Shop.Papers.OriginFile(list, r, as, products)
	if err != nil {
		return err
	}
	t.Text = "The origin of " + telling.Count(len(list.Products), "item") + " is ready."
	t.Unprinted = list.Private
	t.Download, t.Notices = &site.Download{Name: "origins." + as, Content: file}, append(t.Notices, list.Notes...)
	return nil
}

// noteEncoding tells the person if an uploaded table is in any encoding but Unicode.
func (t *task) noteEncoding() {
	if note := sheet.EncodingNote(t.Upload, ""); note != "" {
		t.Notices = words.AppendOnce(t.Notices, "The file was "+note+".")
	}
}
