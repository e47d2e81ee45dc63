package trade

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/stocklist"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// transformation puts a change of matter together from what the ledger says of the
// inputs and what the caller says of the outputs.
type transformation struct {
	ctx    context.Context
	app    *cli.App
	client *client.Client
	body   *custodyv1.Transform
	inputs []*custodyv1.ItemView
	in     []substance // what goes in, of which outputs, loss and scales account
	lost   []string
}

// substance is a mass of one material, of metals of one metal.
type substance struct {
	material   custodyv1.Material
	metal      custodyv1.Metal
	micrograms uint64
}

func (w *transformation) process() custodyv1.Process { return w.body.Process }

// keepsParts tells whether the process joins or parts items and changes none of
// them.
func (w *transformation) keepsParts() bool {
	switch w.process() {
	case custodyv1.Process_PROCESS_ASSEMBLE, custodyv1.Process_PROCESS_DISASSEMBLE, custodyv1.Process_PROCESS_REWORK:
		return true
	}
	return false
}

func (w *transformation) view(text string) (*custodyv1.ItemView, *custodyv1.ItemRef, error) {
	id, err := w.app.Item(text)
	if err != nil {
		return nil, nil, err
	}
	return w.viewOf(id)
}

func (w *transformation) viewOf(id ledger.ItemID) (*custodyv1.ItemView, *custodyv1.ItemRef, error) {
	response, err := w.client.GetItem(w.ctx, id, client.Linearizable)
	if err != nil {
		return nil, nil, err
	}
	return response.Item, &custodyv1.ItemRef{Item: id[:], Prev: response.Item.Prev}, nil
}

func (w *transformation) take(items []string) error {
	for _, text := range items {
		view, ref, err := w.view(text)
		if err != nil {
			return err
		}
		w.inputs = append(w.inputs, view)
		w.body.Inputs = append(w.body.Inputs, ref)
		if !w.keepsParts() {
			w.in = add(w.in, substances(view.Matter.GetMaterial(), view.Matter.GetMicrograms(), view.Matter.GetComposition())...)
		}
	}
	if w.process() != custodyv1.Process_PROCESS_DISASSEMBLE {
		return nil
	}
	for _, child := range w.inputs[0].Matter.GetChildren() {
		_, ref, err := w.viewOf(ledger.ItemID(child))
		if err != nil {
			return err
		}
		w.body.Inputs = append(w.body.Inputs, ref)
	}
	for _, line := range w.inputs[0].Matter.GetBill() {
		w.in = add(w.in, substances(line.Material, line.Mass.GetMicrograms(), line.Composition)...)
	}
	return nil
}

func (w *transformation) detach(items []string) error {
	for _, text := range items {
		_, ref, err := w.view(text)
		if err != nil {
			return err
		}
		w.body.Removed = append(w.body.Removed, ref)
	}
	return nil
}

func (w *transformation) fileOff(lines []string) error {
	for _, line := range lines {
		item, massText, ok := strings.Cut(line, "=")
		if !ok {
			return fmt.Errorf("--file %q: expected ITEM=MASS", line)
		}
		view, ref, err := w.view(item)
		if err != nil {
			return err
		}
		mass, err := stocklist.Weighed(massText)
		if err != nil {
			return fmt.Errorf("--file %q: %w", line, err)
		}
		w.body.Filings = append(w.body.Filings, &custodyv1.Filing{Item: ref, Micrograms: mass.Micrograms})
		composition := stocklist.Composition(stocklist.Proportions(view.Matter.GetComposition()), mass.Micrograms)
		w.in = add(w.in, substances(custodyv1.Material_MATERIAL_METAL, mass.Micrograms, composition)...)
	}
	return nil
}

func (w *transformation) join(lines []string) error {
	for _, text := range lines {
		goods, err := stocklist.ParseGoods(text)
		if err != nil {
			return fmt.Errorf("--add %w", err)
		}
		line, err := goods.Line()
		if err != nil {
			return fmt.Errorf("--add %q: %w", text, err)
		}
		w.body.Additions = append(w.body.Additions, line)
		if !w.keepsParts() {
			w.in = add(w.in, substances(line.Material, line.Mass.Micrograms, line.Composition)...)
		}
	}
	return nil
}

func (w *transformation) make(lines []string) error {
	like := w.like()
	for _, text := range lines {
		goods, err := stocklist.ParseGoods(text)
		if err != nil {
			return fmt.Errorf("--out %w", err)
		}
		if w.process() == custodyv1.Process_PROCESS_ASSEMBLE {
			w.asPiece(goods)
		}
		if w.process() == custodyv1.Process_PROCESS_CUT {
			goods.Stage = cmp.Or(goods.Stage, custodyv1.Stage_STAGE_POLISHED)
		}
		from := like
		if w.process() == custodyv1.Process_PROCESS_DISASSEMBLE {
			if from, err = w.ofBill(goods); err != nil {
				return fmt.Errorf("--out %q: %w", text, err)
			}
		}
		output, err := goods.Output(from)
		if err != nil {
			return fmt.Errorf("--out %q: %w", text, err)
		}
		w.body.Outputs = append(w.body.Outputs, output)
	}
	return nil
}

// like is what outputs are like where their line says nothing else: the first input,
// of metals with all that goes in blended.
func (w *transformation) like() *custodyv1.MatterView {
	first := w.inputs[0].Matter
	like := &custodyv1.MatterView{Material: first.GetMaterial(), Nature: first.GetNature(), Stage: first.GetStage(), Species: first.GetSpecies()}
	for _, s := range w.in {
		if s.material == custodyv1.Material_MATERIAL_METAL {
			like.Material = s.material
			like.Composition = append(like.Composition, &custodyv1.Constituent{Metal: s.metal, Micrograms: s.micrograms})
		}
	}
	return like
}

// asPiece makes one piece of everything: its mass is that of its parts, unless the
// line says how it was weighed.
func (w *transformation) asPiece(goods *stocklist.Goods) {
	goods.Form = custodyv1.Form_FORM_PIECE
	if goods.Mass != nil {
		return
	}
	goods.Mass = &custodyv1.Mass{Basis: custodyv1.MassBasis_MASS_BASIS_CALCULATED}
	for _, view := range w.inputs {
		goods.Mass.Micrograms += view.Matter.GetMicrograms()
	}
	for _, line := range w.body.Additions {
		goods.Mass.Micrograms += line.Mass.Micrograms
	}
}

// ofBill takes what an output does not say from the line of the bill that it is.
func (w *transformation) ofBill(goods *stocklist.Goods) (*custodyv1.MatterView, error) {
	bill := w.inputs[0].Matter.GetBill()
	if goods.BillLine == 0 || int(goods.BillLine) > len(bill) {
		return nil, fmt.Errorf("line=N is missing: which of the %d lines of the piece's bill this is", len(bill))
	}
	line := bill[goods.BillLine-1]
	goods.Form = cmp.Or(goods.Form, line.Form)
	goods.Count, goods.CountBasis = cmp.Or(goods.Count, line.Count), cmp.Or(goods.CountBasis, line.CountBasis)
	if goods.Mass == nil {
		goods.Mass = line.Mass
	}
	return &custodyv1.MatterView{
		Material: line.Material, Nature: line.Nature, Stage: line.Stage, Species: line.Description.GetSpecies(), Composition: line.Composition,
	}, nil
}

// balance states what does not come out as lost, or as a difference between scales.
func (w *transformation) balance(scales bool) error {
	if w.process() == custodyv1.Process_PROCESS_ASSEMBLE || w.process() == custodyv1.Process_PROCESS_TREAT {
		return nil
	}
	var out []substance
	for _, o := range w.body.Outputs {
		out = add(out, substances(o.Material, o.Mass.Micrograms, o.Composition)...)
	}
	for _, s := range out {
		if !slices.ContainsFunc(w.in, s.same) {
			return fmt.Errorf("the outputs have %s, of which nothing went in", s)
		}
	}
	for _, in := range w.in {
		made := uint64(0)
		if at := slices.IndexFunc(out, in.same); at >= 0 {
			made = out[at].micrograms
		}
		b := &custodyv1.Balance{Material: in.material, Metal: in.metal}
		switch {
		case made == in.micrograms:
			continue
		case made > in.micrograms && !scales:
			over := substance{in.material, in.metal, made - in.micrograms}
			return fmt.Errorf("the outputs have %s more than went in; if that is a difference between scales, say --scales", over)
		case made > in.micrograms:
			b.GainMicrograms = made - in.micrograms
		case scales:
			b.ShortfallMicrograms = in.micrograms - made
		default:
			b.LossMicrograms = in.micrograms - made
			lost := substance{in.material, in.metal, b.LossMicrograms}
			w.lost = append(w.lost, fmt.Sprintf("%s, %s %% of what went in", lost, percent(b.LossMicrograms, in.micrograms)))
		}
		w.body.Balances = append(w.body.Balances, b)
	}
	return nil
}

// percent is a part of a whole with one decimal, rounded down.
func percent(part, whole uint64) string {
	tenths := part * 1000 / whole // at most 9·10^18
	return fmt.Sprintf("%d.%d", tenths/10, tenths%10)
}

func (s substance) same(other substance) bool {
	return s.material == other.material && s.metal == other.metal
}

func (s substance) String() string {
	return format.SubstanceText(s.material, s.metal, s.micrograms)
}

// substances gives what goods are made of.
func substances(material custodyv1.Material, micrograms uint64, composition []*custodyv1.Constituent) []substance {
	if material != custodyv1.Material_MATERIAL_METAL {
		return []substance{{material, 0, micrograms}}
	}
	var all []substance
	for _, c := range composition {
		all = append(all, substance{material, c.Metal, c.Micrograms})
	}
	return all
}

// add adds substances up, in the order in which balances stand.
func add(to []substance, more ...substance) []substance {
	for _, s := range more {
		at := slices.IndexFunc(to, s.same)
		if at < 0 {
			to = append(to, s)
			continue
		}
		to[at].micrograms += s.micrograms
	}
	slices.SortFunc(to, func(a, b substance) int {
		return cmp.Or(cmp.Compare(a.material, b.material), cmp.Compare(a.metal, b.metal))
	})
	return to
}
