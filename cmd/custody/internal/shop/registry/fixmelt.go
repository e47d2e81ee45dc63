package registry

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// InputNotNamed is the code of the warning that a fix of a melt's karat changes the weight of each of its origins.
const InputNotNamed fault.Code = "input-not-named"

// meltInput is all that went into a melt from one origin. The record does not tell such items apart.
type meltInput struct {
	value   string                     // for Fix.WrongInput
	source  *custodyv1.OriginComponent // of the main metal
	numbers []string                   // the stock numbers of its items, as far as the book has them
}

// settleMelt gives the change of a melt's karat to the input that was wrong, or else asks for that input.
func (s *Service) settleMelt(ctx context.Context, r *record, d *draft, wrongInput string) error {
	if !r.changesKaratOfMix(d) || strings.EqualFold(wrongInput, AllInputs) {
		return nil
	}
	inputs, err := s.meltInputs(ctx, r)
	if err != nil {
		return err
	}
	metal := words.Of(inputs[0].source.Metal)
	question := &MeltQuestion{Question: "Which of the metals that went into " + r.Goods.Label + " had another karat?"}
	var values []string
	for _, input := range inputs {
		label := "Origin " + input.value + words.After(": ", words.Some(input.numbers, labelsMax, "and"))
		origin := originWithWrongInput(r.goods.Origin, d.goods, input.source)
		isNamed := func(name string) bool { return strings.EqualFold(name, wrongInput) }
		switch {
		case !isNamed(input.value) && !slices.ContainsFunc(input.numbers, isNamed):
		case origin == nil:
			return fault.New(fault.Invalid, "wrong-input", "the other inputs alone have more %s than that karat allows; "+
				"check the karat, or name another input or %q", metal, AllInputs)
		default:
			d.goods.Origin = origin
			r.remarks = append(r.remarks, "Its fine "+metal+" is then "+r.shares(typedgoods.AsLine(d.goods), 1)+".")
			return nil
		}
		if origin == nil {
			continue
		}
		from, to := r.weights(input.source.Micrograms, weightOfSource(origin, input.source), r.goods.Material)
		detail := fmt.Sprintf("Its fine %s goes from %s to %s. The other inputs keep their weight.", metal, from, to)
		question.Inputs = append(question.Inputs, Choice{Value: input.value, Label: label, Detail: detail})
		values = append(values, fmt.Sprintf("%q", input.value))
	}
	values = append(values, fmt.Sprintf("%q", AllInputs))
	choices := words.Some(values, len(values), "or")
	if wrongInput != "" {
		return fault.New(fault.Invalid, "wrong-input", "%.40q did not go into %s; expected %s", wrongInput, r.Goods.Label, choices)
	}
	question.Inputs = append(question.Inputs, Choice{
		Value: AllInputs, Label: "All of them, or I do not know", Detail: "The fine " + metal + " of every origin changes in proportion.",
	})
	r.questions.Melt = question
	clause := fmt.Sprintf("the fine %s of every origin changes in proportion. If only one input had another karat, name it: %s.", metal, choices)
	r.Warn(business.Warning{Code: InputNotNamed, Field: "wrong-input", Routine: true}.About(r.Goods.Label, clause))
	return nil
}

// changesKaratOfMix reports whether a draft changes the fineness of loose metal that was made of several origins, and
// does not itself say what each origin weighs.
func (r *record) changesKaratOfMix(d *draft) bool {
	changed := d.values.Against(typedgoods.ValuesOf(r.goods))
	_, hasMaterial := changed["material"]
	_, hasOrigin := changed["origin"]
	isMadeMetal := r.goods.Material == custodyv1.Material_MATERIAL_METAL && r.Goods.Raw().View.Registration == nil
	if !isMadeMetal || !hasMaterial || hasOrigin {
		return false
	}
	was, now := typedgoods.MainSources(typedgoods.AsLine(r.goods)), typedgoods.MainSources(typedgoods.AsLine(d.goods))
	return len(was) > 1 && len(now) > 0 && was[0].Metal == now[0].Metal && totalWeight(was) != totalWeight(now)
}

// meltInputs returns one input for each origin of the main metal.
func (s *Service) meltInputs(ctx context.Context, r *record) (inputs []meltInput, _ error) {
	sources, err := s.core.Lineage.SourcesOf(ctx, r.Record())
	if err != nil {
		return nil, err
	}
	items, err := s.core.Stock.Items(book.WithID(sources...))
	if err != nil {
		return nil, err
	}
	slices.SortFunc(items, stock.ByNumber)
	seen := map[string]int{}
	for _, source := range typedgoods.MainSources(typedgoods.AsLine(r.goods)) {
		input := meltInput{value: typedgoods.OriginName(source), source: source}
		if seen[input.value]++; seen[input.value] > 1 { // one country may have several producers
			input.value = fmt.Sprint(input.value, " ", seen[input.value])
		}
		for _, item := range items {
			if item.Stock != "" && isAllFrom(item.Raw().Goods, source) {
				input.numbers = words.AppendOnce(input.numbers, item.Stock)
			}
		}
		inputs = append(inputs, input)
	}
	return inputs, nil
}

// isAllFrom reports whether goods have some of a component's metal, and have all of it from that component's origin.
func isAllFrom(goods *custodyv1.ItemRegister, source *custodyv1.OriginComponent) bool {
	components := slices.Clone(goods.GetOrigin())
	for _, line := range goods.GetBill() {
		components = append(components, line.Origin...)
	}
	components = slices.DeleteFunc(components, func(c *custodyv1.OriginComponent) bool { return c.Metal != source.Metal })
	isOther := func(c *custodyv1.OriginComponent) bool { return !sameSource(c, source) }
	return len(components) > 0 && !slices.ContainsFunc(components, isOther)
}

// originWithWrongInput returns the origin of the wanted goods in which every other input keeps the weight of each of
// its metals. It returns nil if those inputs leave none of the main metal to the wrong one.
func originWithWrongInput(
	before []*custodyv1.OriginComponent, wanted *custodyv1.ItemRegister, wrong *custodyv1.OriginComponent,
) (origin []*custodyv1.OriginComponent) {
	for _, metal := range wanted.Composition {
		// The rest goes to the wrong input. An alloying metal that this input never had is of unknown origin.
		rest := proto.CloneOf(wrong)
		rest.Metal = metal.Metal
		if weightOfSource(before, rest) == 0 {
			rest = &custodyv1.OriginComponent{Kind: unknownOrigin, Metal: metal.Metal}
		}
		var others []*custodyv1.OriginComponent
		for _, c := range before {
			if c.Metal == metal.Metal && !sameSource(c, rest) {
				others = append(others, proto.CloneOf(c))
			}
		}
		switch kept := totalWeight(others); {
		case kept < metal.Micrograms:
			rest.Micrograms = metal.Micrograms - kept
			origin = append(append(origin, others...), rest)
		case metal.Metal == wrong.Metal:
			return nil
		default: // a higher karat leaves too little of this alloying metal, so all its origins shrink
			isOtherMetal := func(c *custodyv1.OriginComponent) bool { return c.Metal != metal.Metal }
			origin = append(origin, slices.DeleteFunc(slices.Clone(wanted.Origin), isOtherMetal)...)
		}
	}
	return origin
}
