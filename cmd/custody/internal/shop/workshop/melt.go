package workshop

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Melting makes one lot of metal. Pieces are taken apart first, and all but their metal stays loose.
type Melting struct {
	Supplies
	Mass  *custodyv1.Mass // afterwards
	Found []string        // as for PlanTakingApart, of the first pick
	Label business.Label
}

// meltLossPercentMax is the most that the rules let a melt lose of a metal.
const meltLossPercentMax = 10

// PlanMelting plans a melt, whose alloy and origin follow from what goes in.
func (s *Service) PlanMelting(ctx context.Context, r Melting) (*planning.Plan, error) {
	if r.Mass == nil {
		return nil, fault.New(fault.Missing, "mass", "weigh what came out of the melt")
	}
	j, picked, err := s.startOnPicks(ctx, r.Picks)
	if err != nil {
		return nil, err
	}
	if err := s.core.CheckLabel(ledger.ItemID{}, r.Label); err != nil {
		return nil, err
	}
	b := &transformBuilder{body: &custodyv1.Transform{Process: custodyv1.Process_PROCESS_MELT}}
	for i, g := range picked {
		if g.Material != metal && g.Form != finished {
			return nil, fault.New(fault.Invalid, "", "%s is no metal, and cannot be melted; leave it out", g.line.Title())
		}
		if picked[i], err = j.take(g, r.Picks[i].Take, weighed); err != nil {
			return nil, err
		}
		if i > 0 && slices.ContainsFunc(g.Bill, IsOpen) {
			return nil, fault.New(fault.Missing, "", "the parts of %s are not all weighed; take it apart first", g.line.Title())
		}
		if err := j.charge(ctx, b, picked[i], r.Found); err != nil {
			return nil, err
		}
		r.Found = nil
	}
	if len(b.in) == 0 {
		return nil, fault.New(fault.Invalid, "", "the record of these goods lists no metal; choose other goods, or correct the record first")
	}
	if err := b.addAdditions(r.Add); err != nil {
		return nil, err
	}
	if err := b.pour(r.Mass); err != nil {
		return nil, err
	}
	j.plan.Lost = b.lost
	if len(b.lost) > 0 {
		j.notes = append(j.notes, b.lossNote())
	}
	if r.Label.Stock == "" {
		if r.Label.Stock, err = j.nextNumber(j.plan.Goods.Stock); err != nil {
			return nil, err
		}
	}
	var inputs []ledger.ItemID
	for _, pick := range r.Picks {
		inputs = append(inputs, pick.Item)
	}
	if note, err := s.noteSuppliers(&r.Label, inputs, len(r.Add)); err != nil {
		return nil, err
	} else if note != "" {
		j.notes = append(j.notes, note)
	}
	bar := made(j.record(b.body), 0, picked[0], r.Label)
	j.work.Final = book.Melted
	return j.finishTask(ctx, "Melt", "Melted", titles(picked, r.Add...)+" into "+bar.line.Title(), bar, bar)
}

// charge adds the metal of goods to a melt.
func (j *job) charge(ctx context.Context, b *transformBuilder, g *goods, found []string) error {
	switch {
	case g.Material == metal:
		b.body.Inputs = append(b.body.Inputs, g.ref)
		b.addMatter(g.MatterView)
		return nil
	case g.Form != finished:
		j.loose = append(j.loose, g)
		return nil
	}
	parts, err := j.takeApart(ctx, g, found)
	for i := 0; i < len(parts) && err == nil; i++ {
		err = j.charge(ctx, b, parts[i], nil)
	}
	return err
}

// pour gives a melt its output.
func (b *transformBuilder) pour(mass *custodyv1.Mass) error {
	var alloy []typedgoods.Share
	var in uint64
	for _, s := range b.in {
		if s.material != metal {
			return fault.New(fault.Invalid, "add", "only metal is melted; leave the other materials out")
		}
		alloy = append(alloy, typedgoods.Share{Metal: s.metal, Parts: s.micrograms})
		in += s.micrograms
	}
	out := mass.Micrograms
	if out > in && !rules.WithinTolerance(in, out) || out < in-in/100*meltLossPercentMax {
		return fault.New(fault.Invalid, "mass", "%s of metal go in: expected that much, or up to %d %% less",
			vocabulary.Rounded(in, cmp.Or(mass.Unit, custodyv1.Unit_UNIT_GRAM), 3), meltLossPercentMax)
	}
	b.body.Outputs = []*custodyv1.Output{{
		Material: metal, Form: custodyv1.Form_FORM_BULK, Mass: mass, Composition: typedgoods.Composition(alloy, out),
	}}
	return b.balance(out > in, nil)
}

// noteSuppliers adds the suppliers of a melt to the notes of its product, which inherits a purchase only from a single
// input. It returns a sentence that says so, or "".
func (s *Service) noteSuppliers(label *business.Label, inputs []ledger.ItemID, additions int) (string, error) {
	const key = "melted from"
	inherits := len(inputs)+additions == 1
	var suppliers []string
	for _, item := range inputs {
		own, ownErr := s.labelOf(item)
		supplier, err := s.core.Lineage.SupplierOf(item)
		if err := cmp.Or(ownErr, err); err != nil {
			return "", err
		}
		suppliers = append(suppliers, strings.Split(own.Details[key], "; ")...)
		if !inherits {
			suppliers = append(suppliers, supplier)
		}
	}
	slices.Sort(suppliers)
	text := words.Join("; ", slices.Compact(suppliers)...)
	if text == "" {
		return "", nil
	}
	details := map[string]string{key: text}
	maps.Copy(details, label.Details)
	label.Details = details
	return "The melt has no single supplier; its notes keep those of what went in.", nil
}
