package workshop

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// transformBuilder builds the event from the ledger's view of the inputs and the description of the outputs.
type transformBuilder struct {
	client *client.Client
	body   *custodyv1.Transform
	parts  map[ledger.ItemID]*custodyv1.Output // that go in instead of their whole items
	inputs []*custodyv1.ItemView
	in     []substance // what the outputs, loss and scales must account for
	// Of the inputs whose origins are known: what they weigh now, and what their origins account for.
	weighed, booked []substance
	lost            []string // exact, as JSON has them
	lostShown       []string
}

func (b *transformBuilder) build(ctx context.Context, t Transformation) error {
	if err := b.addInputs(ctx, t.Items); err != nil {
		return err
	}
	if err := b.addRemovals(ctx, t.Remove, t.Filings); err != nil {
		return err
	}
	if err := b.addAdditions(t.Add); err != nil {
		return err
	}
	if err := b.addOutputs(t.outputs()); err != nil {
		return err
	}
	return b.balance(t.Scales, t.Mass)
}

// keepsParts reports whether the process joins or separates items without changing them.
func (b *transformBuilder) keepsParts() bool {
	switch b.body.Process {
	case custodyv1.Process_PROCESS_ASSEMBLE, custodyv1.Process_PROCESS_DISASSEMBLE, custodyv1.Process_PROCESS_REWORK:
		return true
	}
	return false
}

func (b *transformBuilder) view(ctx context.Context, id ledger.ItemID) (*custodyv1.ItemView, *custodyv1.ItemRef, error) {
	response, err := b.client.GetItem(ctx, id, client.Linearizable)
	if err != nil {
		return nil, nil, err
	}
	return response.Item, &custodyv1.ItemRef{Item: id[:], Prev: response.Item.Prev}, nil
}

func (b *transformBuilder) addInputs(ctx context.Context, items []ledger.ItemID) error {
	for _, item := range items {
		view, ref, err := b.view(ctx, item)
		if err != nil {
			return err
		}
		if part := b.parts[item]; part != nil {
			for _, c := range view.Matter.Origin {
				c.Micrograms = scale(c.Micrograms, part.Mass.GetMicrograms(), max(view.Matter.Micrograms, 1))
			}
			view.Matter.Micrograms, view.Matter.Count, view.Matter.Composition = part.Mass.GetMicrograms(), part.Count, part.Composition
		}
		if err := b.checkWhole(view); err != nil {
			return err
		}
		b.inputs = append(b.inputs, view)
		b.body.Inputs = append(b.body.Inputs, ref)
		if !b.keepsParts() {
			b.addMatter(view.Matter)
		}
	}
	if b.body.Process != custodyv1.Process_PROCESS_DISASSEMBLE {
		return nil
	}
	for _, child := range b.inputs[0].Matter.GetChildren() {
		_, ref, err := b.view(ctx, wire.ItemID(child))
		if err != nil {
			return err
		}
		b.body.Inputs = append(b.body.Inputs, ref)
	}
	for i, line := range b.inputs[0].Matter.GetBill() {
		if isUnweighed(line) {
			what := fmt.Sprintf("The weight or fineness of line %d is not known, so the piece cannot be taken apart yet.", i+1)
			return business.NewRefusal(&client.Refused{Reason: ledger.Unweighed, Message: what}, fault.Missing, what)
		}
		b.in = addSubstances(b.in, substances(line.Material, line.Mass.GetMicrograms(), line.Composition)...)
	}
	return nil
}

// PieceIsWhole is the code of a piece in a process that takes only loose stones or metal. Its value is "item".
const PieceIsWhole fault.Code = "piece-is-whole"

func (b *transformBuilder) checkWhole(view *custodyv1.ItemView) error {
	switch b.body.Process {
	case custodyv1.Process_PROCESS_MELT, custodyv1.Process_PROCESS_REFINE, custodyv1.Process_PROCESS_CUT:
	default:
		return nil
	}
	if view.Matter.GetForm() != custodyv1.Form_FORM_PIECE {
		return nil
	}
	first := "take it apart"
	if slices.ContainsFunc(view.Matter.Bill, isUnweighed) || view.Matter.BillIncomplete {
		first = "weigh its parts and take it apart"
	}
	item := wire.ItemID(view.Item).String()
	return &business.Refusal{
		Refused: &client.Refused{
			Reason: ledger.MaterialMismatch, Field: "transform.inputs", Message: "a piece is not cut, melted or refined",
		},
		Fault: fault.New(PieceIsWhole, "", "item %s is a piece: %s first, then %s what comes out",
			item, first, words.Of(b.body.Process)).With("item", item),
	}
}

// lostLines returns the lines of stones and precious metal that a disassembly makes no item of.
func (b *transformBuilder) lostLines() (numbers, names []string) {
	if b.body.Process != custodyv1.Process_PROCESS_DISASSEMBLE {
		return nil, nil
	}
	isPrecious := func(c *custodyv1.Constituent) bool { return c.Metal <= custodyv1.Metal_METAL_RUTHENIUM }
	for i, line := range b.inputs[0].Matter.GetBill() {
		kept := slices.ContainsFunc(b.body.Outputs, func(o *custodyv1.Output) bool { return int(o.BillLine) == i+1 })
		if !kept && (telling.IsStone(line.Material) || slices.ContainsFunc(line.Composition, isPrecious)) {
			numbers = append(numbers, fmt.Sprint(i+1))
			names = append(names, fmt.Sprintf("line %d, %s", i+1, format.Name(line)))
		}
	}
	return numbers, names
}

func (b *transformBuilder) addRemovals(ctx context.Context, items []ledger.ItemID, filings []Filing) error {
	for _, item := range items {
		_, ref, err := b.view(ctx, item)
		if err != nil {
			return err
		}
		b.body.Removed = append(b.body.Removed, ref)
	}
	for _, filing := range filings {
		view, ref, err := b.view(ctx, filing.Item)
		if err != nil {
			return err
		}
		b.body.Filings = append(b.body.Filings, &custodyv1.Filing{Item: ref, Micrograms: filing.Micrograms})
		composition := typedgoods.Composition(typedgoods.Proportions(view.Matter.GetComposition()), filing.Micrograms)
		b.in = addSubstances(b.in, substances(custodyv1.Material_MATERIAL_METAL, filing.Micrograms, composition)...)
	}
	return nil
}

func (b *transformBuilder) addAdditions(lines []string) (err error) {
	if b.body.Additions, err = typedgoods.ParseBill("add", lines); err != nil {
		return err
	}
	if b.keepsParts() {
		return nil
	}
	for i, line := range b.body.Additions {
		if isUnweighed(line) {
			return typedgoods.ValueError("add", lines[i],
				errors.New("the weight or fineness is missing: what is melted needs both, such as 'gold 18k 4.2g'"))
		}
		b.in = addSubstances(b.in, substances(line.Material, line.Mass.Micrograms, line.Composition)...)
	}
	return nil
}

func (b *transformBuilder) addOutputs(lines []string) error {
	like := b.defaults()
	for _, text := range lines {
		goods, err := typedgoods.ParseGoods(text)
		if err != nil {
			return fault.At("out", err)
		}
		if b.body.Process == custodyv1.Process_PROCESS_ASSEMBLE {
			b.asPiece(goods)
		}
		if b.body.Process == custodyv1.Process_PROCESS_CUT {
			goods.Stage = cmp.Or(goods.Stage, custodyv1.Stage_STAGE_POLISHED)
		}
		from := like
		if b.body.Process == custodyv1.Process_PROCESS_DISASSEMBLE {
			if from, err = b.billDefaults(goods); err != nil {
				return typedgoods.ValueError("out", text, err)
			}
		}
		output, err := goods.Output(from)
		if err == nil && output.Mass == nil && b.body.Process != custodyv1.Process_PROCESS_ASSEMBLE &&
			b.inputs[0].Matter.GetMicrograms() != 0 {
			err = errors.New("mass is missing: add the weight, such as mass=4.2g")
		}
		if err != nil {
			return typedgoods.ValueError("out", text, err)
		}
		b.body.Outputs = append(b.body.Outputs, output)
	}
	return nil
}

// defaults returns what outputs inherit: the properties of the first input, and the blend of all metal.
func (b *transformBuilder) defaults() *custodyv1.MatterView {
	first := b.inputs[0].Matter
	like := &custodyv1.MatterView{
		Material: first.GetMaterial(), Nature: first.GetNature(), Stage: first.GetStage(), Species: first.GetSpecies(),
	}
	for _, s := range b.in {
		if s.material == custodyv1.Material_MATERIAL_METAL {
			like.Material = s.material
			like.Composition = append(like.Composition, &custodyv1.Constituent{Metal: s.metal, Micrograms: s.micrograms})
		}
	}
	return like
}

// asPiece makes goods a piece, by default with the mass of its parts if all of them have one.
func (b *transformBuilder) asPiece(goods *typedgoods.Goods) {
	goods.Form = custodyv1.Form_FORM_PIECE
	if goods.Mass != nil {
		return
	}
	goods.Mass = typedgoods.BillMass(b.body.Additions)
	for _, view := range b.inputs {
		if goods.Mass == nil || view.Matter.GetMicrograms() == 0 {
			goods.Mass = nil
			return
		}
		goods.Mass.Micrograms += view.Matter.GetMicrograms()
	}
}

// billDefaults returns the defaults of an output that was a line of the piece's bill.
func (b *transformBuilder) billDefaults(goods *typedgoods.Goods) (*custodyv1.MatterView, error) {
	bill := b.inputs[0].Matter.GetBill()
	if goods.BillLine == 0 || int(goods.BillLine) > len(bill) {
		return nil, fmt.Errorf("line=N is missing: say which of the %d lines of the piece's bill this is", len(bill))
	}
	line := bill[goods.BillLine-1]
	goods.Form = cmp.Or(goods.Form, line.Form)
	goods.Count = cmp.Or(goods.Count, line.Count)
	goods.CountBasis = cmp.Or(goods.CountBasis, line.CountBasis)
	if goods.Mass == nil {
		goods.Mass = line.Mass
	}
	return &custodyv1.MatterView{
		Material: line.Material, Nature: line.Nature, Stage: line.Stage, Species: line.Description.GetSpecies(), Composition: line.Composition,
	}, nil
}

func isUnweighed(line *custodyv1.BillLine) bool { return line.Mass == nil || line.Metal != 0 }
