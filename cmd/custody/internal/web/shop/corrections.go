package shop

import (
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/workshop"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const oldValuesStay = "Buyers see the old and the new values."

var correctionForms = []*form{
	{Name: "correct", Title: "Correct grades or origin", Button: "Continue", plan: planCorrection, scope: itemSeen,
		Note: "Fill in only what was wrong. Only the business that first recorded the stone can correct it. " + oldValuesStay,
		Fields: []site.Field{
			{Name: "shape", Label: "Shape"}, {Name: "cut", Label: "Cut"}, {Name: "colour", Label: "Colour"}, {Name: "clarity", Label: "Clarity"},
			{Name: "origin", Label: "Mined in: more possible countries, or unknown", Example: "Botswana/Canada", Wide: true},
		}},
	{Name: "downgrade", Title: "Not natural, or treated", Button: "Continue", plan: planDowngrade, scope: itemSeen, Note: oldValuesStay,
		Fields: []site.Field{
			{Name: "nature", Label: "It is really", Choices: []string{"", "laboratory-grown", "cultured", "imitation", "composite"}},
			{Name: "treatments", Label: "Or it was", Example: "heated"},
			{Name: "line", Label: "Of a piece: the number of the part", Type: "number", Wide: true},
		}},
	{Name: "reweigh", Title: "Weigh again", Button: "Sign", plan: planReweigh, scope: itemSeen,
		Note:   "For the small differences between scales. Afterwards you can no longer undo registering.",
		Fields: []site.Field{{Name: "mass", Label: "Weight now", Example: "1.01ct or 4.2g", Required: true}}},
}

func planCorrection(t *task, item dealer.Target) (*dealer.Plan, error) {
	c := registry.Correction{Reason: custodyv1.CorrectReason_CORRECT_REASON_INCORRECT_DATA}
	var changed []string
	for _, name := range []string{"shape", "cut", "colour", "clarity"} {
		if value := t.Values[name]; value != "" {
			changed = append(changed, name+"="+strings.Join(strings.Fields(value), "_"))
		}
	}
	if len(changed) > 0 { // a correction replaces the whole description
		typed, err := stocklist.ParseGoods(strings.Join(changed, " "))
		if err != nil {
			return nil, err
		}
		description := &custodyv1.Description{}
		proto.Merge(description, t.Line.Goods.GetDescription())
		proto.Merge(description, typed.Description)
		c.Is = stocklist.FormatGoods(description, nil)
	}
	if origin := t.Values["origin"]; origin != "" {
		if len(t.Line.Goods.GetOrigin()) != 1 {
			return nil, fault.New(fault.Invalid, "origin", "these goods have several origins; call your association")
		}
		if err := checkWider(t.Line.Goods.Origin[0], origin); err != nil {
			return nil, err
		}
		c.Origins = []string{"1=" + origin}
		changed = append(changed, "origin="+origin)
	}
	if len(changed) == 0 {
		return nil, fault.New(fault.Missing, "", "fill in what was wrong")
	}
	plan, err := t.Dealer.Registry.PlanCorrection(t.Ctx, item, c)
	if err != nil {
		return nil, err
	}
	plan.Question = "Correct " + t.Line.Title() + " to " + strings.NewReplacer("=", " ", "_", " ").Replace(strings.Join(changed, ", ")) + "?"
	plan.Warnings = append(plan.Warnings, permanent)
	if sealed, err := t.Dealer.IsDiscreet(item.Item); sealed && c.Is != "" || err != nil {
		plan.Warnings = append(plan.Warnings, notSealed)
	}
	return plan, nil
}

// checkWider refuses an origin that the ledger would not take as a correction.
func checkWider(recorded *custodyv1.OriginComponent, text string) error {
	const prove = "To record where it was mined, ask the supplier under Suppliers, or choose Add a document on its page"
	origin, err := stocklist.ParseOrigin(text)
	if err != nil {
		return nil // PlanCorrection says what is expected
	}
	before, now := recorded.Countries, origin.Countries
	switch {
	case len(now) == 0 && len(before) == 0 && recorded.Kind == custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN && recorded.Producer == "":
		return fault.New(fault.Invalid, "origin", "the origin is unknown already")
	case len(now) == 0:
		return nil
	case len(before) == 0:
		return fault.New(fault.Invalid, "origin", "the record names no country, and a correction cannot add the first. "+prove)
	case slices.ContainsFunc(before, func(code string) bool { return !slices.Contains(now, code) }):
		return fault.New(fault.Invalid, "origin", "a correction cannot remove a country: name the recorded ones too, or enter unknown. "+prove)
	case len(before) == len(now):
		return fault.New(fault.Invalid, "origin", "the record says that already")
	}
	return nil
}

func planDowngrade(t *task, item dealer.Target) (*dealer.Plan, error) {
	nature := func(text string) (custodyv1.Nature, error) {
		return words.Parse[custodyv1.Nature](strings.Replace(text, "laboratory-", "lab-", 1))
	}
	d := registry.Downgrade{Line: site.Parsed(t, "line", workshop.ParseCount),
		Nature: site.Parsed(t, "nature", nature), Treatments: site.Parsed(t, "treatments", stocklist.Treatments)}
	if t.Invalid != nil {
		return nil, t.Invalid
	}
	return t.Dealer.Registry.PlanDowngrade(t.Ctx, item, d)
}

func planReweigh(t *task, item dealer.Target) (*dealer.Plan, error) {
	return t.Dealer.Workshop.PlanReweigh(t.Ctx, item, workshop.Weighing{Mass: site.Parsed(t, "mass", stocklist.Weighed)})
}
