package shop

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var (
	stockParts = picker("parts", "Other parts from your stock", pickAny)
	addedMetal = site.Field{Name: "add", Label: "Metal that is not in your stock", Example: "gold 18k 4.2g; platinum 950 1g", Wide: true}
	recognised = site.Field{
		Name: "identity", Label: "How you know that it is the same", Choices: words.All[custodyv1.Identity](), Wide: true,
	}
	weightNow   = site.Field{Name: "mass", Label: "Weight now, if you have weighed it", Example: "4.30g", Wide: true}
	workedMetal = site.Field{Name: "metal", Label: "Number of the metal that was worked on", Type: "number", Wide: true, OnRequest: true}
)

var benchForms = []*form{
	{Name: "take", Title: "Take some out", Button: "Continue", read: readTake, scope: itemSeen,
		Note: "The rest keeps its number, grades and share of price and cost.",
		Fields: []site.Field{
			{Name: "take", Label: "How many, what weight, or both", Example: "12, 5g or 0.24ct/12", Required: true, Wide: true},
			{Name: "part-stock", Label: "Stock number for what you take out", Wide: true},
		}},
	{Name: "to-setter", Title: "Give to a setter", Button: "Continue", read: readOutwork, scope: itemSeen,
		Note: "For a setter or workshop that is no member. It stays yours. Name and day stay in your own book.",
		Fields: []site.Field{
			{Name: "to", Label: "Setter or workshop", Required: true, Wide: true}, {Name: "until", Label: "Due back", Type: "date"},
			{Name: "country", Label: "Country, if it goes abroad"},
			picker("with", "What goes with it", pickWhole),
		}},
	{Name: "come-back", Title: "It is back", Button: "Sign", read: readTakeBack, scope: anItem,
		Note:   "It comes back into your stock, with its history. If a piece is lighter, you see the loss before you sign.",
		Fields: []site.Field{recognised, weightNow, workedMetal}},
	{Name: "set-outside", Title: "Back in a new piece", Button: "Continue", read: readSetOutside, scope: anItem,
		Note: "For goods that a setter has made into one piece. Each part keeps its origin. If it is lighter than its parts, you see the loss before you sign.",
		Fields: []site.Field{
			picker("with", "Your other goods in it", pickOut),
			{Name: "add", Label: "Metal that the setter added", Example: addedMetal.Example, Wide: true},
			recognised, weightNow, workedMetal, ownName, number, price, photo,
		}},
	{Name: "repair", Title: "Take in for repair", Button: "Sign", read: readRepair(false), scope: anItem, Note: "It stays your customer's."},
	{Name: "hand-back", Title: "Hand back to the customer", Button: "Sign", read: readRepair(true), scope: anItem, Note: "You sign that your customer has it again."},
}

func readTake(t *task, item stock.Target) (request.Request, error) {
	t.isPermanent = true
	return request.Of(request.Take{Part: site.Parsed(t, "take", workshop.ParseTake), Label: business.Label{Stock: t.Values["part-stock"]}}, item), nil
}

func readOutwork(t *task, item stock.Target) (request.Request, error) {
	to := retail.Sale{
		Customer: t.Values["to"], Country: site.Parsed(t, "country", typedgoods.CountryCode), Due: site.Parsed(t, "until", retail.ParseDue),
	}
	with, err := t.itemsOf("with", stock.InStock)
	return request.Of(request.Outwork{To: to, With: with}, item), err
}

// itemsOf resolves the stock numbers in a field.
func (t *task) itemsOf(field string, prefer stock.State) (items []ledger.ItemID, err error) {
	for _, name := range site.SplitList(t.Values[field], ",;") {
		item, err := t.itemNamed(strings.TrimSpace(name), prefer)
		if err != nil {
			return nil, fault.At(field, err)
		}
		items = append(items, item)
	}
	return items, nil
}

func readSetOutside(t *task, item stock.Target) (_ request.Request, err error) {
	in := t.takingIn()
	in.Label = t.label()
	in.Add = site.SplitList(t.Values["add"], ";")
	if in.With, err = t.itemsOf("with", stock.Out); err != nil {
		return request.Request{}, err
	}
	if len(in.With)+len(in.Add) == 0 {
		return request.Request{}, fault.New(fault.Missing, "with", "say what else is in the piece")
	}
	return request.Of(in, item), nil
}

func readRepair(handBack bool) reader {
	return func(t *task, item stock.Target) (request.Request, error) {
		return request.Of(workshop.Repair{HandBack: handBack}, item), nil
	}
}

// BenchWork lists the forms that change the goods.
func (p *itemPage) BenchWork() (fitting []*form) {
	m := p.Goods
	isPiece := m.GetForm() == custodyv1.Form_FORM_PIECE
	atBench := isPiece && (p.MayWork() || p.State == stock.InRepair)
	hasStones := p.HasSetItems() ||
		slices.ContainsFunc(m.GetBill(), func(line *custodyv1.BillLine) bool { return telling.IsStone(line.Material) })
	for _, choice := range []struct {
		name string
		fits bool
	}{
		{"assemble", p.MayWork()},
		{"cut", p.MayWork() && workshop.MayCutStones(m.GetMaterial())},
		{"treat", p.MayWork() && telling.IsStone(m.GetMaterial())},
		{"replace-stone", atBench && hasStones},
		{"size", atBench},
		{"rework", atBench},
		{"take-apart", atBench},
		{"cut-length", p.MayWork() && workshop.IsSpool(p.Item)},
		{"melt", p.MayWork() && (isPiece || workshop.IsMetal(m.GetMaterial()))},
		{"take", p.MayWork() && (m.GetCount() > 1 || m.GetForm() == custodyv1.Form_FORM_BULK || m.GetMaterial() == custodyv1.Material_MATERIAL_METAL)},
		{"to-setter", p.State == stock.InStock},
		{"reweigh", p.State == stock.InStock && m.GetMass().GetMicrograms() > 0},
	} {
		if choice.fits {
			fitting = append(fitting, formNamed(choice.name))
		}
	}
	return fitting
}
