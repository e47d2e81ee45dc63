package shop

import (
	"cmp"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var addForm = &form{
	Name: "add", Title: "Add goods", read: readNewGoods, fit: fitNewGoods,
	Note: "Leave out what you do not know. " + keptForGood +
		" If you sold it yourself, find it and choose Buy back or take a return instead.",
}

// goodsKind is what the form asks about one kind of goods.
type goodsKind struct {
	name, title, button string
	fields              []site.Field
	read                reader
}

var (
	cultivatedIn  = site.Field{Name: "cultivated", Label: "Farmed or grown in, if cultured or laboratory-grown", Example: "Japan", Wide: true}
	earlierRecord = site.Field{Name: "earlier", Label: "Its certificate, if it is a trade-in: the report number, or the link", Wide: true}
	acquired      = site.Field{
		Name: "acquired", Label: "How it came to you", Required: true, Wide: true, Linked: true,
		Choices: append([]string{""}, words.All[custodyv1.Acquisition]()...),
		Names:   map[string]string{"stock-before-joining": "already in stock", "bought-from-non-member": "bought from a supplier"},
	}
	purchaseFields = []site.Field{number, price, photo, supplierField, cost, invoice, invoiceFile, note}
)

var goodsKinds = []goodsKind{
	{"jewelry", "Jewelry", "Continue", slices.Concat([]site.Field{
		ownName,
		{Name: "metal", Label: "Metal", Example: "gold 14k 3.9g", Required: true},
		{Name: "mass", Label: "Total weight", Example: "4.1g"},
	}, stoneFields(), []site.Field{
		{Name: "bill-incomplete", Label: "It has other parts too", Choices: []string{"false", "true"}, Wide: true},
		acquired, earlierRecord,
	}), readJewelry},
	{"stone", "Loose stones", "Sign and add", []site.Field{
		{Name: "carat", Label: "Carat", Example: "0.72", Required: true},
		{Name: "nature", Label: "Natural or grown", Choices: []string{"", "natural", "laboratory-grown", "cultured", "imitation", "composite"}, Required: true},
		{Name: "material", Label: "Stone", Choices: []string{"diamond", "gem", "pearl"}},
		{Name: "species", Label: "If a gem, which", Example: "sapphire"},
		{Name: "stage", Label: "Polished or rough", Choices: []string{"polished", "rough"}},
		{Name: "treatments", Label: "Treatment, if known", Example: "heated"},
		{Name: "shape", Label: "Shape", Example: "oval"},
		{Name: "pieces", Label: "Stones, if a parcel", Type: "number"},
		{Name: "colour", Label: "Color", Example: "F"},
		{Name: "clarity", Label: "Clarity", Example: "VS2"},
		{Name: "lab", Label: "Laboratory", Example: "GIA"},
		{Name: "report", Label: "Report number"},
		{Name: "origin", Label: "Mined in, if known", Example: "Botswana", Wide: true},
		cultivatedIn, acquired, earlierRecord,
	}, readRegistration},
	{"metal", "Metal or scrap", "Sign and add", []site.Field{
		{Name: "is", Label: "Metal and weight", Example: "gold 14k 20dwt", Required: true, Wide: true},
		{Name: "origin", Label: "Recycled, or where mined, if known", Example: "recycled", Wide: true},
		{Name: "name", Label: ownName.Label, Example: "casting grain", Wide: true},
		acquired,
	}, readMetal},
}

// kindNamed returns the first kind for an unknown name.
func kindNamed(name string) goodsKind {
	return goodsKinds[max(slices.IndexFunc(goodsKinds, func(k goodsKind) bool { return k.name == name }), 0)]
}

func fitNewGoods(v *visit, f *filled) error {
	kind := kindNamed(v.R.FormValue("kind"))
	f.Fields = slices.Concat([]site.Field{{Name: "kind", Type: "hidden", Linked: true}}, kind.fields, purchaseFields)
	f.Button = kind.button
	f.Usual = strings.Fields("kind name stones nature pieces carat stones-2 nature-2 pieces-2 carat-2 bill-incomplete " +
		"material species stage treatments origin earlier stock supplier cost invoice-file")
	return nil
}

func kindTabs(current string) (tabs []site.Tab) {
	for _, kind := range goodsKinds {
		tabs = append(tabs, site.Tab{Address: "do/add?kind=" + kind.name, Text: kind.title, Current: kind.name == cmp.Or(current, goodsKinds[0].name)})
	}
	return tabs
}

func readNewGoods(t *task, none stock.Target) (request.Request, error) {
	if t.Values["earlier"] != "" && t.Values["acquired"] != "trade-in" {
		return request.Request{}, fault.New(fault.Invalid, "earlier", "only a trade-in has an earlier certificate; choose trade-in above, or leave this empty")
	}
	return kindNamed(t.Values["kind"]).read(t, none)
}
