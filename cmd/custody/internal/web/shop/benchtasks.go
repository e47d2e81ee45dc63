package shop

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var ownAmount = site.Field{Name: "amount", Label: "How much of this goes in, if not all", Wide: true}

func picker(name, label, picks string) site.Field {
	return site.Field{Name: name, Label: label, Picks: picks, Example: "D-102; M-1"}
}

var benchTaskForms = []*form{
	{Name: "assemble", Title: "Make a piece", Button: "Continue", read: withSupplies(readAssembly), scope: itemSeen, fit: fitToGoods,
		Note: "Each part keeps its origin in the piece. For several equal pieces, give the amounts of one and the first stock number. " +
			"Name, number, price and photo stay in your own book.",
		Fields: []site.Field{
			ownAmount, stockParts, addedMetal, {Name: "count", Label: "Equal pieces, if several", Type: "number"},
			{Name: "country", Label: "Made in", Example: "Belgium"}, ownName, number, price, photo,
		}},
	{Name: "replace-stone", Title: "Replace a stone", Button: "Continue", read: withSupplies(readReplacement), scope: itemSeen, fit: fitToGoods,
		Note: "To only take a stone out, pick no new one.",
		Fields: []site.Field{
			{Name: "stone", Label: "Which stone", Required: true, Wide: true},
			{Name: "count", Label: "How many, if not one", Example: "2, or all"}, {Name: "mass", Label: "Weight, if weighed", Example: "0.02ct"},
			{
				Name: "old", Label: "The old stone is", Required: true, Wide: true,
				Choices: []string{"", string(workshop.Kept), string(workshop.Broken), string(workshop.Lost)},
				Names:   map[string]string{string(workshop.Kept): "kept: back to stock, or to the piece's owner"},
			},
			picker("parts", "New stone from your stock", pickStones),
		}},
	{Name: "size", Title: "Size up or down", Button: "Continue", read: withSupplies(readSizing), scope: itemSeen, fit: fitToGoods,
		Note: "To size down, give one of the two weights. To size up, pick the metal, and give its amount or the weight now.",
		Fields: []site.Field{
			{Name: "size", Label: "New size", Example: "6.5", Wide: true},
			{Name: "mass", Label: "Weight now", Example: "1.95dwt"}, {Name: "less", Label: "Or metal taken off", Example: "0.2g"},
			{Name: "metal", Label: "Which metal, if it got lighter", Wide: true},
			picker("parts", "Metal from your stock", pickMetal), addedMetal,
		}},
	{Name: "rework", Title: "Add to the piece", Button: "Continue", read: withSupplies(readAddition), scope: itemSeen, fit: fitToGoods,
		Note:   "For more metal, a finding or a further stone. All that the piece has stays in it.",
		Fields: []site.Field{stockParts, addedMetal}},
	{Name: "take-apart", Title: "Take apart", Button: "Continue", read: readTakingApart, scope: itemSeen, fit: fitToOpenLines,
		Note: "Its stones and metal become loose goods, each with its origin and a number. Of several equal pieces, one is taken apart."},
	{Name: "cut-length", Title: "Cut a length", Button: "Continue", read: readCut, scope: itemSeen, fit: fitToOpenLines,
		Note: "For chain or wire. At the first cut, weigh the length or say how long the spool is. The spool keeps its number.",
		Fields: []site.Field{
			{Name: "length", Label: "Length", Example: "18in"}, {Name: "mass", Label: "Weight, if weighed", Example: "3.2g"},
			{Name: "spool", Label: spoolLabel, Example: "50ft", Wide: true}, number, price,
		}},
	{Name: "melt", Title: "Melt", Button: "Continue", read: withSupplies(readMelting), scope: itemSeen, fit: fitToOpenLines,
		Note: "Stones come out first, and stay in your stock. Fineness and origin follow from what goes in.",
		Fields: []site.Field{
			ownAmount, picker("parts", "Other metal or pieces in the melt", pickScrap), addedMetal,
			{Name: "mass", Label: "Weight after melting", Example: "12.4g", Required: true}, number,
			{Name: "name", Label: ownName.Label, Example: "scrap bar", Wide: true},
		}},
}

const spoolLabel = "On the spool before this cut"

// fitToGoods offers the goods' own stones and metals, and leaves out the fields that do not apply to them.
func fitToGoods(v *visit, f *filled) error {
	clear(f.Values) // a number or price is for a new item
	var fields []site.Field
	for _, field := range f.Fields {
		switch field.Name {
		case "stone":
			v.offerComponents(&field, f.Line, telling.IsStone)
		case "metal":
			if v.offerComponents(&field, f.Line, workshop.IsMetal); len(field.Choices) < 2 {
				continue
			}
		case ownAmount.Name:
			if field.Example = amountExample(f.Line.Goods); field.Example == "" {
				continue
			}
		}
		fields = append(fields, field)
	}
	f.Fields = fields
	return nil
}

func (v *visit) offerComponents(field *site.Field, piece *stock.Item, fits func(custodyv1.Material) bool) {
	all := v.Shop.Workshop.ComponentsOf(piece, fits)
	if len(all) != 1 {
		field.Choices = []string{""}
	}
	field.Names = map[string]string{}
	for _, c := range all {
		field.Choices = append(field.Choices, c.Key)
		field.Names[c.Key] = c.Name
	}
}

// fitToOpenLines is fitToGoods, and also asks for what the lines of a piece lack to become loose goods.
func fitToOpenLines(v *visit, f *filled) error {
	var open []site.Field
	where := ""
	if f.Line.Goods.GetCount() > 1 {
		where = ", in one piece"
		if f.Name == "melt" {
			where = ", in all the pieces that are melted"
		}
	}
	for i, line := range workshop.RecordedBill(f.Line) {
		if names, example := workshop.Lacking(line); names != "" {
			label := telling.Capital(names) + " of the " + format.NameIn(line, telling.Tag{Terse: true}) + where
			open = append(open, site.Field{Name: fmt.Sprint("line-", i+1), Label: label, Example: example, Required: true, Wide: true})
		}
	}
	f.Fields = append(open, f.Fields...)
	return fitToGoods(v, f)
}

// fitToSpool has the form of a sale ask for a length, if the goods can be chain.
func fitToSpool(_ *visit, f *filled) error {
	if !workshop.IsSpool(f.Line) {
		return nil
	}
	f.Fields = slices.Clone(f.Fields)
	amount := &f.Fields[slices.IndexFunc(f.Fields, func(field site.Field) bool { return field.Name == "pieces" })]
	amount.Label = "Length or weight, if you cut it off a spool"
	amount.Example = "18in, 3.2g or 18in/3.2g"
	return nil
}

// foundValues reads the fields of fitToOpenLines.
func (t *task) foundValues() (lines []string) {
	for _, field := range t.Fields {
		if line, ok := strings.CutPrefix(field.Name, "line-"); ok {
			lines = append(lines, line+" "+t.Values[field.Name])
		}
	}
	return lines
}

func withSupplies(read func(*task, stock.Target, workshop.Supplies) (request.Request, error)) reader {
	return func(t *task, item stock.Target) (request.Request, error) {
		with, err := t.supplies()
		if err != nil {
			return request.Request{}, err
		}
		t.fieldNames = map[string]string{"take": "parts"}
		return read(t, item, with)
	}
}

// withOwn puts the form's own item before the picked ones.
func (t *task) withOwn(item stock.Target, with workshop.Supplies) workshop.Supplies {
	own := workshop.Pick{Item: item.Item, Take: site.Parsed(t, ownAmount.Name, workshop.ParseTake)}
	with.Picks = slices.Insert(with.Picks, 0, own)
	return with
}

func (t *task) weighed(field string) *custodyv1.Mass {
	return site.Parsed(t, field, typedgoods.Weighed)
}

func readAssembly(t *task, item stock.Target, with workshop.Supplies) (request.Request, error) {
	return request.Of(workshop.Run{
		Count:    max(site.Parsed(t, "count", workshop.ParseCount), 1),
		Supplies: t.withOwn(item, with), Country: t.Values["country"], Label: t.label(),
	}), nil
}

func readReplacement(t *task, item stock.Target, with workshop.Supplies) (request.Request, error) {
	return request.Of(workshop.Replacement{
		Stone: t.Values["stone"], Count: site.Parsed(t, "count", workshop.ParseStones), Mass: t.weighed("mass"),
		Old: workshop.Disposal(t.Values["old"]), Supplies: with,
	}, item), nil
}

func readSizing(t *task, item stock.Target, with workshop.Supplies) (request.Request, error) {
	return request.Of(workshop.Sizing{
		Size: t.Values["size"], Mass: t.weighed("mass"), Less: t.weighed("less"), Metal: t.Values["metal"], Supplies: with,
	}, item), nil
}

func readAddition(t *task, item stock.Target, with workshop.Supplies) (request.Request, error) {
	return request.Of(request.Addition(with), item), nil
}

func readTakingApart(t *task, item stock.Target) (request.Request, error) {
	return request.Of(request.TakingApart{Found: t.foundValues()}, item), nil
}

func readCut(t *task, item stock.Target) (request.Request, error) {
	cut := workshop.Cut{
		Length: site.Parsed(t, "length", workshop.ParseLength), Spool: site.Parsed(t, "spool", workshop.ParseLength),
		Mass: t.weighed("mass"), Found: t.foundValues(),
	}
	return request.Of(request.Cutting{Cut: cut, Label: t.label()}, item), nil
}

func readMelting(t *task, item stock.Target, with workshop.Supplies) (request.Request, error) {
	return request.Of(workshop.Melting{
		Supplies: t.withOwn(item, with), Mass: t.weighed("mass"), Found: t.foundValues(), Label: t.label(),
	}), nil
}

func readMetal(t *task, _ stock.Target) (request.Request, error) {
	fields := typedgoods.Fields(maps.Clone(t.Values))
	if origin := site.Parsed(t, "origin", typedgoods.ParseOrigin); origin != nil {
		kind := words.Of(origin.Kind)
		if len(origin.Countries) > 0 && origin.Kind != custodyv1.OriginKind_ORIGIN_KIND_MINED {
			return request.Request{}, fault.New(fault.Invalid, "origin", "expected either %s or the mining countries", kind)
		}
		fields["is"] += " origin=" + cmp.Or(strings.Join(origin.Countries, "/"), kind)
	}
	delete(fields, "origin")
	r, err := registry.ParseRegistration(fields)
	if err == nil && !workshop.IsMetal(r.Goods.Material) {
		err = fault.New(fault.Invalid, "is", "expected a metal, its fineness and its weight, such as gold 14k 20dwt")
	}
	if err == nil && r.Goods.Form == custodyv1.Form_FORM_SINGLE {
		r.Goods.Form = custodyv1.Form_FORM_BULK
	}
	return t.readGoods(r, err)
}
