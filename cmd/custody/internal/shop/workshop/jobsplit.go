package workshop

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// take returns a part of goods, or all of them if the part is nil or that much. basis is that of a given weight.
func (j *job) take(g *goods, part *custodyv1.Portion, basis custodyv1.MassBasis) (*goods, error) {
	if part == nil || isAll(g.MatterView, part) {
		return g, nil
	}
	_, taken, err := j.split(g, part, basis)
	return taken, err
}

func isAll(m *custodyv1.MatterView, part *custodyv1.Portion) bool {
	if part.Micrograms == 0 {
		return part.Count == m.Count || part.Count == 1 && m.Count == 0 && m.Form != custodyv1.Form_FORM_BULK && m.Material != metal
	}
	return part.Micrograms == m.Micrograms && (part.Count == 0 || part.Count == max(m.Count, 1))
}

// split takes a part out of goods, as PlanTake does.
func (j *job) split(g *goods, part *custodyv1.Portion, basis custodyv1.MassBasis) (rest, taken *goods, err error) {
	outputs, err := parted(g.line, part)
	if err != nil {
		return nil, nil, err
	}
	if part.Micrograms != 0 {
		outputs[planning.TakenOutput].Mass.Basis = basis
	}
	parts, err := j.divide(g, outputs, true)
	if err != nil {
		return nil, nil, err
	}
	return parts[planning.KeptOutput], parts[planning.TakenOutput], nil
}

// divide records a split. With hasRest, the first output keeps the stock number and the tag.
func (j *job) divide(g *goods, outputs []*custodyv1.Output, hasRest bool) (parts []*goods, err error) {
	step := j.record(&custodyv1.Transform{Process: custodyv1.Process_PROCESS_SPLIT, Inputs: []*custodyv1.ItemRef{g.ref}, Outputs: outputs})
	*step.Change() = planning.Change{OfOutput: true, IsRest: hasRest, Sealed: g.sealed}
	for i, o := range outputs {
		if g.sealed != "" { // discreet grades stay in the book
			o.Description = wire.SpeciesOnly(o.Description)
		}
		label := g.label
		label.Price = priceOfPart(label.Price, o, g.MatterView)
		if i > 0 || !hasRest {
			if label.Stock, err = j.nextNumber(g.label.Stock); err != nil {
				return nil, err
			}
			if len(outputs) > 2 { // a run would store thousands of copies
				label.Picture = nil
			}
		}
		parts = append(parts, made(step, i, g, label))
	}
	return parts, nil
}

// billOfSome returns the bill of count of several equal pieces, as the rules derive it for the last output of a split.
func billOfSome(m *custodyv1.MatterView, count uint32) (bill []*custodyv1.BillLine) {
	for _, whole := range m.Bill {
		line := proto.CloneOf(whole)
		if line.Mass != nil {
			line.Mass.Micrograms = whole.Mass.Micrograms / uint64(m.Count) * uint64(count)
			_, line.Composition = drawMetal(whole.Composition, whole.Mass.Micrograms-line.Mass.Micrograms)
		}
		if line.Count = whole.Count / m.Count * count; line.Count <= 1 {
			if line.Form == custodyv1.Form_FORM_COUNTED_PARCEL {
				line.Form = custodyv1.Form_FORM_BULK
				if line.Count == 1 && line.CountBasis != custodyv1.CountBasis_COUNT_BASIS_ESTIMATED {
					line.Form = custodyv1.Form_FORM_SINGLE
				}
			}
			line.Count = 0
			line.CountBasis = 0
		}
		bill = append(bill, line)
	}
	return bill
}

// drawMetal divides an alloy into so many micrograms and the rest.
func drawMetal(alloy []*custodyv1.Constituent, micrograms uint64) (drawn, rest []*custodyv1.Constituent) {
	drawn = typedgoods.Composition(typedgoods.Proportions(alloy), micrograms)
	for _, c := range alloy {
		left := c.Micrograms
		if at := slices.IndexFunc(drawn, func(d *custodyv1.Constituent) bool { return d.Metal == c.Metal }); at >= 0 {
			left -= drawn[at].Micrograms
		}
		if left > 0 {
			rest = append(rest, &custodyv1.Constituent{Metal: c.Metal, Micrograms: left})
		}
	}
	return drawn, rest
}
