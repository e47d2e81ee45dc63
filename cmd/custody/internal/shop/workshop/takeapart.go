package workshop

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// IsOpen reports whether a line lacks a value that loose goods need.
func IsOpen(line *custodyv1.BillLine) bool { return isUnweighed(line) || line.NatureUnknown }

// Lacking names those values, and gives an example of them.
func Lacking(line *custodyv1.BillLine) (names, example string) {
	add := func(name, value string) {
		names = words.Join(" and ", names, name)
		example = words.Join(" ", example, value)
	}
	if line.Mass == nil && telling.IsStone(line.Material) {
		add("weight", "0.25ct")
	} else if line.Mass == nil {
		add("weight", "3.9g")
	}
	if lacksFineness(line) {
		add("fineness", "fineness=585")
	}
	if line.NatureUnknown {
		add("nature", "nature=natural")
	}
	return names, example
}

func lacksFineness(line *custodyv1.BillLine) bool {
	return line.Metal != 0 && line.Metal <= custodyv1.Metal_METAL_RUTHENIUM && line.FinenessPermyriad == 0
}

// PlanTakingApart plans breaking a piece up into loose goods. found has what its open lines lack, such as "1 3.9g".
func (s *Service) PlanTakingApart(ctx context.Context, t stock.Target, found []string) (*planning.Plan, error) {
	j, piece, err := s.startOnPiece(ctx, t)
	if err != nil {
		return nil, err
	}
	if j.loose, err = j.takeApart(ctx, piece, found); err != nil {
		return nil, err
	}
	if j.work.Apart = true; piece.BillIncomplete {
		j.work.Final = book.Unlisted
	}
	return j.finishTask(ctx, "Take apart", "Took apart", piece.name(), piece)
}

// takeApart returns the items that were set in a piece, and one for each line of its bill.
func (j *job) takeApart(ctx context.Context, piece *goods, found []string) (parts []*goods, err error) {
	step, parts, err := j.disassemble(ctx, piece, found)
	for i := 0; i < len(piece.Bill) && err == nil; i++ {
		var number string
		number, err = j.nextNumber(piece.label.Stock)
		parts = append(parts, made(step, i, piece, piece.labelOfLine(i+1, number)))
	}
	return parts, err
}

// disassemble records the end of a piece, with an output for each line. It returns the items that were set in it.
func (j *job) disassemble(ctx context.Context, piece *goods, found []string) (_ *planning.Plan, children []*goods, _ error) {
	if err := j.completeBill(piece, found); err != nil {
		return nil, nil, err
	}
	body := &custodyv1.Transform{Process: custodyv1.Process_PROCESS_DISASSEMBLE, Inputs: []*custodyv1.ItemRef{piece.ref}}
	for _, id := range piece.Children {
		child, err := j.child(ctx, wire.ItemID(id))
		if err != nil {
			return nil, nil, err
		}
		body.Inputs = append(body.Inputs, child.ref)
		children = append(children, child)
	}
	for i, line := range piece.Bill {
		body.Outputs = append(body.Outputs, outputOfLine(line, uint32(i+1)))
	}
	if piece.BillIncomplete {
		j.notes = append(j.notes, "Parts that the record of "+piece.name()+" does not list get no record.")
	}
	return j.record(body), children, nil
}

// labelOfLine returns the label of the loose goods that a line of a piece becomes, with the shop's name for its gems.
func (g *goods) labelOfLine(line int, number string) business.Label {
	label := business.Label{Stock: number}
	piece := g.line.Goods.ItemRegister
	if name := format.GemNamesIn(g.line.Details).OfLine(piece, line); name != "" {
		loose := &custodyv1.ItemRegister{Bill: piece.Bill[line-1 : line]}
		label.Details = map[string]string{format.GemNamesKey: format.NameGems(loose, func(int) string { return name }).String()}
	}
	return label
}

func outputOfLine(line *custodyv1.BillLine, number uint32) *custodyv1.Output {
	return &custodyv1.Output{
		BillLine: number, Material: line.Material, Form: line.Form, Nature: line.Nature, Stage: line.Stage, Mass: line.Mass,
		Count: line.Count, CountBasis: line.CountBasis, Composition: line.Composition, Description: line.Description,
	}
}

var bareWeight = lazyregexp.New(`(?i)\s([\d.]+) ?(g|ct|dwt|ozt|kg|mg)\b`)

// completeBill fills in what was found, and fails if a line stays open.
func (j *job) completeBill(piece *goods, found []string) error {
	for _, text := range found {
		d, err := typedgoods.ParseLineDetails(bareWeight.ReplaceAllString(text, " mass=$1$2"), piece.Bill)
		if err == nil {
			err = j.fillIn(piece, d)
		}
		if err != nil {
			return typedgoods.ValueError("line", text, err)
		}
	}
	at := slices.IndexFunc(piece.Bill, IsOpen)
	if at < 0 {
		return nil
	}
	names, example := Lacking(piece.Bill[at])
	return fault.New(fault.Missing, "line", `the record of %s lacks the %s of line %d, %s; give that, such as "%[3]d %[5]s"`,
		piece.name(), names, at+1, format.Name(piece.Bill[at]), example)
}

// fillIn records values that a line lacked, and changes the line as the rules will.
func (j *job) fillIn(piece *goods, d *custodyv1.LineDetails) error {
	line := piece.Bill[d.Line-1]
	switch {
	case piece.line.State != stock.InStock:
		return errors.New("only the owner can fill in what the record lacks, and the piece is not yours")
	case d.Count != 0, d.Mass != nil && line.Mass != nil:
		return errors.New("give only a weight, fineness or nature that the record lacks")
	}
	j.record(&custodyv1.Specify{Item: piece.ref, Lines: []*custodyv1.LineDetails{d}})
	line.Mass = cmp.Or(line.Mass, d.Mass)
	line.FinenessPermyriad = cmp.Or(line.FinenessPermyriad, d.FinenessPermyriad)
	line.Nature = cmp.Or(line.Nature, d.Nature)
	line.NatureUnknown = line.NatureUnknown && line.Nature == 0
	if line.Metal == 0 || line.Mass == nil || lacksFineness(line) {
		return nil
	}
	const pure = 10_000
	mass := line.Mass.Micrograms
	fineness := uint64(cmp.Or(line.FinenessPermyriad, pure))
	fine := mass/pure*fineness + mass%pure*fineness/pure
	line.Composition = []*custodyv1.Constituent{{Metal: line.Metal, Micrograms: fine}}
	if fine < mass {
		line.Composition = append(line.Composition, &custodyv1.Constituent{Metal: custodyv1.Metal_METAL_OTHER, Micrograms: mass - fine})
	}
	line.Metal = 0
	line.FinenessPermyriad = 0
	return nil
}
