package shop

import (
	"cmp"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// stoneSuffixes end the names of the fields of each kind of stone in a piece.
var stoneSuffixes = []string{"", "-2", "-3", "-4"}

// stoneFields returns the fields of all kinds of stone in a piece.
func stoneFields() (fields []site.Field) {
	labels := []string{"Stones, if it has any", "Second kind of stone", "Third kind of stone", "Fourth kind of stone"}
	examples := []string{"sapphire", "diamond", "ruby", "pearl"}
	for i, suffix := range stoneSuffixes {
		of := []string{"", "Second kind: ", "Third kind: ", "Fourth kind: "}[i]
		field := func(name, label string) site.Field {
			return site.Field{Name: name + suffix, Label: telling.Capital(of + label)}
		}
		nature, pieces, carat := field("nature", "natural or grown"), field("pieces", "how many stones"), field("carat", "their carats in all")
		nature.Choices = []string{"", "unknown", "natural", "laboratory-grown", "cultured", "imitation"}
		pieces.Type = "number"
		carat.Example = "0.75"
		cultivated := field("cultivated", "farmed or grown in, if cultured or laboratory-grown")
		cultivated.Example, cultivated.Wide = cultivatedIn.Example, true
		fields = append(fields, site.Field{Name: "stones" + suffix, Label: labels[i], Example: examples[i]}, nature, pieces, carat, cultivated)
	}
	return fields
}

// keyed returns a word such as mass=4g, or "" for an empty value.
func keyed(key, value string) string {
	return words.After(key+"=", strings.Join(strings.Fields(value), ""))
}

// stoneLine returns the line of the bill for one kind of stone, or "" if its fields are empty.
func (t *task) stoneLine(suffix string) (string, error) {
	value := func(name string) string { return t.Values[name+suffix] }
	stones := strings.ToLower(value("stones"))
	switch {
	case stones == "" && value("nature")+value("pieces")+value("carat")+value("cultivated") != "":
		return "", fault.New(fault.Missing, "stones"+suffix, "say which stones these are")
	case stones == "":
		return "", nil
	case strings.ContainsAny(stones, "0123456789"):
		return "", fault.New(fault.Invalid, "stones"+suffix, "name only the kind, such as diamond; their number and carats have fields of their own")
	case value("nature") == "":
		return "", fault.New(fault.Missing, "nature"+suffix, "say whether they are natural, or choose unknown")
	}
	material := "material=gem species=" + strings.Join(strings.Fields(stones), "_")
	if kind := strings.TrimSuffix(stones, "s"); kind == "diamond" || kind == "pearl" {
		material = "material=" + kind
	}
	line := words.Join(" ", material, keyed("nature", value("nature")), keyed("count", cmp.Or(value("pieces"), "unknown")),
		keyed("mass", inCarats(value("carat"))))
	line += words.After(" origin=", t.cultivatedOrigin(suffix))
	if material != "material=pearl" {
		line += " stage=polished"
	}
	goods, err := typedgoods.ParseGoods(line)
	if err == nil {
		_, err = goods.Line()
	}
	if err != nil {
		return "", fault.At("stones"+suffix, err)
	}
	return line, nil
}

func readJewelry(t *task, _ stock.Target) (request.Request, error) {
	bill := []string{t.Values["metal"]}
	if _, err := typedgoods.ParseBill("metal", bill); err != nil {
		return request.Request{}, err
	}
	for _, suffix := range stoneSuffixes {
		line, err := t.stoneLine(suffix)
		if err != nil {
			return request.Request{}, err
		}
		if line != "" {
			bill = append(bill, line)
		}
	}
	if gross := site.Parsed(t, "mass", typedgoods.Weighed); gross != nil && t.Values["bill-incomplete"] != "true" {
		metal, err := registry.WeighMetal(bill, gross.Micrograms, keyed("mass", t.Values["mass"]))
		if err != nil {
			return request.Request{}, err
		}
		bill[0] = metal
	}
	r, err := registry.ParseRegistration(typedgoods.Fields{
		"is": words.Join(" ", "form=piece", keyed("mass", t.Values["mass"])), "acquired": t.Values["acquired"],
		"earlier": t.Values["earlier"], "bill-incomplete": t.Values["bill-incomplete"],
	}, bill...)
	t.isPermanent = true
	return t.readGoods(r, err)
}
