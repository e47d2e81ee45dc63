package workshop

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// perMeter is the detail that has a chain's weight by length, which stays true however the spool is divided.
const perMeter = "weight per meter"

// MayCut reports whether goods can be a spool: metal, or one piece with a single part, as lists have chain.
func MayCut(m *custodyv1.MatterView) bool {
	hasOnePart := len(m.GetBill())+len(m.GetChildren()) == 1
	return m.GetCount() <= 1 && (m.GetMaterial() == metal || hasOnePart && (len(m.Bill) == 0 || m.Bill[0].Material == metal))
}

// PlanCut plans cutting a length off a spool, which keeps its stock number. The label is for the length.
func (s *Service) PlanCut(ctx context.Context, t stock.Target, c Cut, label business.Label) (*planning.Plan, error) {
	j, spool, err := s.startJob(ctx, t)
	if err != nil {
		return nil, err
	}
	if err := s.core.CheckLabel(ledger.ItemID{}, label); err != nil {
		return nil, err
	}
	length, err := j.cut(ctx, spool, c, label)
	if err != nil {
		return nil, err
	}
	j.work.Final = book.CutOff
	return j.finishTask(ctx, "Cut", "Cut", length.line.Title()+" off "+spool.name(), length, length)
}

// CutFirst turns the release of a spool into that of a length of it. It returns the length, and a note for the plan.
func (s *Service) CutFirst(ctx context.Context, release *planning.Plan, c Cut) (*stock.Item, string, error) {
	j, spool, err := s.jobOf(ctx, release)
	if err != nil {
		return nil, "", err
	}
	length, err := j.cut(ctx, spool, c, business.Label{})
	if err != nil {
		return nil, "", err
	}
	body := release.Body().(*custodyv1.Release)
	body.Item = length.ref
	j.record(body)
	release.SetSteps(j.steps...)
	return length.line, strings.Join(j.notes, " "), nil
}

func (j *job) cut(ctx context.Context, spool *goods, c Cut, label business.Label) (*goods, error) {
	spool, chain, err := j.openSpool(ctx, spool, c.Found)
	if err != nil {
		return nil, err
	}
	rate := c.weightPerMeter(spool)
	mass := c.Mass.GetMicrograms()
	basis := weighed
	switch {
	case c.Spool != Length{} && c.Length.micrometers >= c.Spool.micrometers:
		return nil, fault.New(fault.Invalid, "spool", "the spool has %s: expected more than the %s that are cut off", c.Spool, c.Length)
	case c.Mass != nil:
	case c.Length == Length{}:
		return nil, fault.New(fault.Missing, "length", "give the length that is cut off, its weight, or both")
	case rate == 0:
		return nil, fault.New(fault.Missing, "spool", "weigh the length, or say once how long the whole spool is, such as 50ft")
	default:
		mass = scale(rate, c.Length.micrometers, meterMicrometers)
		basis = calculated
		j.notes = append(j.notes, "The weight is worked out from the length, and recorded as calculated.")
	}
	if mass == 0 || mass >= spool.Micrograms {
		return nil, fault.New(fault.Invalid, "", "that is %s, and %s has %s: expected a part of it",
			telling.TagWeight(mass, metal), spool.name(), telling.TagWeight(spool.Micrograms, metal))
	}
	outputs, err := parted(chain.line, &custodyv1.Portion{Micrograms: mass})
	if err != nil {
		return nil, err
	}
	kept := outputs[planning.KeptOutput]
	taken := outputs[planning.TakenOutput]
	taken.Mass.Basis = basis
	j.notes = append(j.notes, "Left: "+telling.TagWeight(kept.Mass.Micrograms, metal)+".")
	rest := labelOfLength(spool, kept, rate, Length{unit: cmp.Or(c.Spool.unit, c.Length.unit)})
	own := labelOfLength(spool, taken, rate, c.Length)
	if own.Stock, err = j.nextNumber(own.Stock); err != nil {
		return nil, err
	}
	own.Stock = cmp.Or(label.Stock, own.Stock)
	own.Name = cmp.Or(label.Name, words.Join(" of ", c.Length.String(), own.Name))
	own.Price = cmp.Or(label.Price, own.Price)
	if len(label.Picture) > 0 {
		own.Picture = label.Picture
	}
	maps.Copy(own.Details, label.Details)
	if chain != spool {
		taken.Form = custodyv1.Form_FORM_BULK
		step := j.rework(spool, &custodyv1.Transform{
			Filings: []*custodyv1.Filing{{Item: chain.ref, Micrograms: mass}}, Outputs: []*custodyv1.Output{taken},
		})
		*step.Change() = planning.Change{Label: rest, CutOff: mass}
		return made(step, 0, chain, own), nil
	}
	step := j.record(&custodyv1.Transform{Process: custodyv1.Process_PROCESS_SPLIT, Inputs: []*custodyv1.ItemRef{spool.ref}, Outputs: outputs})
	*step.Change() = planning.Change{OfOutput: true, IsRest: true, Label: rest}
	return made(step, planning.TakenOutput, spool, own), nil
}

// openSpool returns a spool from which the rules let metal go, and the chain on it. Loose metal is both, and is split.
// Neither a line of a bill nor a finding can be split, so such chain becomes, once, the only item set in a piece.
func (j *job) openSpool(ctx context.Context, g *goods, found []string) (spool, chain *goods, err error) {
	notMetal := fault.New(fault.Invalid, "", "%s is not of one metal alone, so no length can be cut off; to take a weight of other goods, split them first", g.line.Title())
	chain = g
	switch {
	case g.Count > 1:
		return nil, nil, fault.New(fault.Invalid, "", "%s is recorded as %d pieces: if those are inches or feet, sell or take out "+
			"that number, without a unit; if they are spools, take one out first", g.line.Title(), g.Count)
	case !MayCut(g.MatterView):
		return nil, nil, notMetal
	case len(g.Children) == 1:
		if chain, err = j.child(ctx, wire.ItemID(g.Children[0])); err == nil && chain.Material != metal {
			err = notMetal
		}
		return g, chain, err
	case g.Form == finished:
		step, _, err := j.disassemble(ctx, g, found)
		if err != nil {
			return nil, nil, err
		}
		*step.Change() = planning.Change{OfOutput: true, IsRest: true, Continues: j.plan.Item}
		chain = made(step, 0, g, g.label)
		if chain.Form == custodyv1.Form_FORM_PART {
			*step.Change() = planning.Change{}
		}
	}
	if chain.Form != custodyv1.Form_FORM_PART {
		return chain, chain, nil
	}
	step := j.record(&custodyv1.Transform{
		Process: custodyv1.Process_PROCESS_ASSEMBLE, Inputs: []*custodyv1.ItemRef{chain.ref},
		Outputs: []*custodyv1.Output{{Form: finished, Mass: &custodyv1.Mass{Micrograms: chain.Micrograms, Basis: calculated}}},
	})
	*step.Change() = planning.Change{OfOutput: true, IsRest: true, Continues: j.plan.Item}
	return made(step, 0, chain, g.label), chain, nil
}

// scale returns a×b/c, rounded, and at most the largest mass.
func scale(a, b, c uint64) uint64 {
	return uint64(min(math.Round(float64(a)*float64(b)/float64(c)), ledger.MassMicrogramsMax))
}

// weightPerMeter returns micrograms, or 0 if nothing tells.
func (c Cut) weightPerMeter(spool *goods) uint64 {
	switch {
	case c.Spool != Length{}:
		return scale(spool.Micrograms, meterMicrometers, c.Spool.micrometers)
	case c.Mass != nil && c.Length != Length{}:
		return scale(c.Mass.Micrograms, meterMicrometers, c.Length.micrometers)
	}
	noted, _ := typedgoods.Weighed(spool.label.Details[perMeter])
	return noted.GetMicrograms()
}

// labelOfLength returns the label of a part of a spool, with its own length in place of the spool's.
func labelOfLength(g *goods, part *custodyv1.Output, rate uint64, length Length) business.Label {
	label := g.label
	label.Price = priceOfPart(label.Price, part, g.MatterView)
	key := format.DetailKey(label.Details, "length")
	label.Details = map[string]string{}
	maps.Copy(label.Details, g.label.Details)
	if label.Details[key] != "" {
		label.Details[key] = "unknown"
	}
	if rate > 0 {
		length.micrometers = cmp.Or(length.micrometers, scale(part.Mass.Micrograms, meterMicrometers, rate))
		length.unit = cmp.Or(length.unit, "cm")
		label.Details[key] = length.String()
		label.Details[perMeter] = fmt.Sprintf("%d.%06d g", rate/1e6, rate%1e6)
	}
	return label
}

// IsSpool reports whether a length can be cut off an item; see MayCut.
func IsSpool(item *stock.Item) bool { return MayCut(item.Raw().View.GetMatter()) }
