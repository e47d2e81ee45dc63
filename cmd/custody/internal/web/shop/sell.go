package shop

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/holding"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var tagField = site.Field{
	Name: "tag", Label: "Scan its tag, if it has one. Without it, the oldest delivery of these materials is sold",
	Wide: true, Linked: true,
}

// fitSale asks for the tag of a restocked product, and proposes one piece of several.
func fitSale(v *visit, f *filled) error {
	h, err := v.Dealer.Holdings.Of(f.Line.Stock)
	if err != nil {
		return err
	}
	shelf := h.Shelf()
	if shelf != nil && f.Line.State == stock.InStock {
		f.Fields = slices.Concat(f.Fields, []site.Field{tagField})
	}
	m := f.Line.Goods
	count := max(m.GetCount(), holding.Pieces(holding.Like(shelf, f.Line.ID)...))
	if f.Line.State == stock.InStock && m.GetForm() == custodyv1.Form_FORM_PIECE && count > 1 && !workshop.IsSpool(f.Line) {
		f.Values["pieces"] = "1"
		if f.Line.Price.Is(money.Total) && m.GetCount() > 1 { // of all pieces
			f.Values["price"] = ""
		}
		f.Fields = slices.Clone(f.Fields)
		at := slices.IndexFunc(f.Fields, func(field site.Field) bool { return field.Name == "pieces" })
		f.Fields[at].Label = fmt.Sprintf("How many, of %d", count)
		if count > m.GetCount() {
			f.Fields[at].Label = fmt.Sprintf("How many, of all %d with this stock number", count)
		}
	}
	if telling.IsStone(m.GetMaterial()) { // a part of a parcel must be taken out first
		f.Fields = slices.DeleteFunc(slices.Clone(f.Fields), func(field site.Field) bool { return field.Name == "pieces" })
	}
	return fitToSpool(v, f)
}

// sell records a sale, or queues it if no node answers and nothing was sent.
func sell(t *task) error {
	timeout := retail.ProbeTimeout
	if state := t.server.CopyState(); state.Problem != "" && !state.LoggedOut {
		timeout /= 2
	}
	return t.Dealer.Retail.SellOrQueue(t.Ctx, timeout, t.sellNow, t.queueSale)
}

// queueSale uses no request key, which would wait for the outbox while that waits for a node.
func (t *task) queueSale(cause error) error {
	t.server.SetProblem(t.server.Explain(cause).String()) // or the result would wait for a sync
	done, err := t.Dealer.Execute(t.Ctx, outbox.Operation{
		Attended: true,
		Plan:     func() (*planning.Batch, error) { return t.planCheckout(retail.Checkout{Queue: true}) },
		Decide: func(b *planning.Batch) error {
			return t.confirm(b.Action.Question, append(t.resubmission(), b.Warnings...)...)
		},
	})
	t.Text = done.Text
	return err
}

func planRecording(t *task, item stock.Target) (*planning.Plan, error) {
	return t.Dealer.Retail.PlanRecording(t.Ctx, item.Item, t.Values["waiting"])
}

// atPieces renames an error's field: this form's "part" is of the payment.
func atPieces(err error) error {
	if invalid, ok := errors.AsType[*fault.Error](err); ok && invalid.Field == "part" {
		invalid.Field = "pieces"
	}
	return err
}

func (t *task) sellNow() error {
	done, err := t.Dealer.Execute(t.Ctx, outbox.Operation{
		Attended: true,
		Key:      t.requestKey(),
		Plan:     func() (*planning.Batch, error) { return t.planCheckout(retail.Checkout{}) },
		Decide:   t.confirmForm,
	})
	t.Text = words.Join(" ", t.Text, done.FullText())
	for _, result := range done.Results {
		if made := result.Made(); made != nil {
			t.item = made[0]
		} else { // it may be a part, or of another delivery
			t.item = result.Item
		}
		t.sold = append(t.sold, t.item)
	}
	return err
}

// soldGoods returns the form's sale, and the delivery that its tag names.
func (t *task) soldGoods() (item stock.Target, sale retail.Sale, err error) {
	if sale, err = t.sale(); err != nil {
		return item, sale, err
	}
	item = t.target()
	restocked := slices.ContainsFunc(t.Fields, func(f site.Field) bool { return f.Name == tagField.Name })
	if code := t.Values[tagField.Name]; code != "" && !strings.EqualFold(code, t.Line.Stock) {
		l, err := t.Dealer.Holdings.Scanned(code)
		if err != nil {
			return item, sale, fault.New(fault.Invalid, tagField.Name, "%v", err)
		}
		if !book.IsNumberOf(l.Stock, t.Line.Stock) {
			return item, sale, fault.New(fault.Invalid, tagField.Name, "this is the tag of %s; scan that of %s", l.Title(), t.Line.Label)
		}
		item = stock.Target{Item: l.ID}
	} else if restocked {
		sale.Number = t.Line.Stock
		sale.Like = t.Line.ID
	}
	return item, sale, nil
}

// planCheckout adds the form's goods and terms to a checkout, and plans it.
func (t *task) planCheckout(checkout retail.Checkout) (_ *planning.Batch, err error) {
	checkout.Target, checkout.Sale, err = t.soldGoods()
	if t.Invalid != nil {
		return nil, t.Invalid
	}
	if err != nil {
		return nil, err
	}
	batch, err := t.Dealer.Retail.PlanCheckout(t.Ctx, checkout)
	if err == nil && checkout.Number == "" && t.Values[tagField.Name] == "" {
		err = t.warnOfOtherPieces(batch)
	}
	return batch, atPieces(err)
}

// tagIn returns a search text if it is the code of a tag, or else "".
func tagIn(search string) string {
	if _, ok := parse.Tag(search); ok {
		return search
	}
	return ""
}
