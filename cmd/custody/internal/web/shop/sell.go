package shop

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/holding"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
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
	h, err := v.Shop.Holdings.Of(f.Line.Stock)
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
	item, sale, err := t.soldGoods()
	if err := cmp.Or(t.Invalid, err); err != nil {
		return err
	}
	typed := request.Sale{
		Sale: sale, Names: []string{item.Item.String()}, DefaultCount: request.WholeLot, QueueAfter: retail.ProbeTimeout, QueuesWithoutKey: true,
	}
	if state := t.server.CopyState(); state.Problem != "" && !state.LoggedOut {
		typed.QueueAfter /= 2
	}
	terms := outbox.Terms{Attended: true, Key: t.requestKey(), Decide: func(b *planning.Batch) error {
		if isOneItem := sale.Number == "" && t.Values[tagField.Name] == ""; isOneItem {
			if err := t.warnOfOtherPieces(b); err != nil {
				return err
			}
		}
		return t.confirmForm(b)
	}}
	sold, err := request.Sell(t.Ctx, t.Shop, terms, typed, chosen(item))
	if sold.Outage != nil {
		t.server.SetProblem(t.server.Explain(sold.Outage).String()) // or the result would wait for a sync
	}
	t.Text = words.Join(" ", t.Text, sold.FullText())
	for _, result := range sold.Results {
		if made := result.Made(); made != nil {
			t.item = made[0]
		} else { // it may be a part, or of another delivery
			t.item = result.Item
		}
		t.sold = append(t.sold, t.item)
	}
	t.fieldNames = piecesField
	return t.atOwnField(err)
}

func sellMemoGoods(t *task) error {
	sale, err := t.sale()
	if err := cmp.Or(t.Invalid, err); err != nil {
		return err
	}
	typed := request.Sale{Sale: sale, Names: []string{t.Line.ID.String()}, DefaultCount: request.WholeLot, Memo: request.MemoGoods}
	terms := outbox.Terms{Attended: true, Decide: func(b *planning.Batch) error { return t.confirm(b.Action.Question, b.Warnings...) }}
	sold, err := request.Sell(t.Ctx, t.Shop, terms, typed, chosen(t.target()))
	t.Text = sold.Text
	return err
}

// chosen is the request.Finder of a form, which has found its item already.
func chosen(item stock.Target) request.Finder {
	return func(string, ...stock.State) (stock.Target, error) { return item, nil }
}

func readRecording(t *task, item stock.Target) (request.Request, error) {
	return request.Of(request.WaitingSale(t.Values["waiting"]), item), nil
}

// piecesField is for the forms whose "part" is of the payment.
var piecesField = map[string]string{"part": "pieces"}

// soldGoods returns the form's sale, and the delivery that its tag names.
func (t *task) soldGoods() (item stock.Target, sale retail.Sale, err error) {
	if sale, err = t.sale(); err != nil {
		return item, sale, err
	}
	item = t.target()
	restocked := slices.ContainsFunc(t.Fields, func(f site.Field) bool { return f.Name == tagField.Name })
	if code := t.Values[tagField.Name]; code != "" && !strings.EqualFold(code, t.Line.Stock) {
		l, err := t.Shop.Holdings.Scanned(code)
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

// tagIn returns a search text if it is the code of a tag, or else "".
func tagIn(search string) string {
	if _, ok := parse.Tag(search); ok {
		return search
	}
	return ""
}
