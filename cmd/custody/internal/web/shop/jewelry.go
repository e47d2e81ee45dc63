package shop

import (
	"cmp"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
)

func planJewelry(t *task, _ stock.Target) (*planning.Plan, error) {
	word := func(key, value string) string { return words.After(key+"=", strings.Join(strings.Fields(value), "")) }
	bill := []string{t.Values["metal"]}
	if _, err := typedgoods.ParseBill("metal", bill); err != nil {
		return nil, err
	}
	switch stones := strings.ToLower(t.Values["stones"]); {
	case stones == "" && t.Values["nature"]+t.Values["pieces"]+t.Values["carat"]+t.Values["cultivated"] != "":
		return nil, fault.New(fault.Missing, "stones", "say which stones these are")
	case strings.ContainsAny(stones, "0123456789"):
		return nil, fault.New(fault.Invalid, "stones", "name only the kind, such as diamond; their number and carats have fields of their own")
	case stones != "" && t.Values["nature"] == "":
		return nil, fault.New(fault.Missing, "nature", "say whether they are natural, or choose unknown")
	case stones != "":
		material := "material=gem species=" + strings.Join(strings.Fields(stones), "_")
		if kind := strings.TrimSuffix(stones, "s"); kind == "diamond" || kind == "pearl" {
			material = "material=" + kind
		}
		carats := strings.TrimSuffix(t.Values["carat"], "ct")
		if carats != "" {
			carats += "ct"
		}
		line := words.Join(" ", material, word("nature", t.Values["nature"]), word("count", cmp.Or(t.Values["pieces"], "unknown")), word("mass", carats))
		line += words.After(" origin=", site.Parsed(t, "cultivated", t.cultivatedOrigin))
		if material != "material=pearl" {
			line += " stage=polished"
		}
		if _, err := typedgoods.ParseBill("stones", []string{line}); err != nil {
			return nil, err
		}
		bill = append(bill, line)
	}
	if gross := site.Parsed(t, "mass", typedgoods.Weighed); gross != nil && t.Values["bill-incomplete"] != "true" {
		metal, err := registry.WeighMetal(bill, gross.Micrograms, word("mass", t.Values["mass"]))
		if err != nil {
			return nil, err
		}
		bill[0] = metal
	}
	r, err := registry.ParseRegistration(typedgoods.Fields{
		"is": words.Join(" ", "form=piece", word("mass", t.Values["mass"])), "acquired": t.Values["acquired"],
		"earlier": t.Values["earlier"], "bill-incomplete": t.Values["bill-incomplete"],
	}, bill...)
	plan, err := t.planGoods(r, err)
	if err == nil {
		plan.Warnings = append(plan.Warnings, permanent)
	}
	return plan, err
}
