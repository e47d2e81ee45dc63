package workshop

import (
	"cmp"
	"context"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// PlanAddition plans adding metal, findings or further stones to a piece.
func (s *Service) PlanAddition(ctx context.Context, t stock.Target, with Supplies) (*planning.Plan, error) {
	if len(with.Picks)+len(with.Add) == 0 {
		return nil, fault.New(fault.Missing, "add", "say what was added")
	}
	j, piece, err := s.startOnPiece(ctx, t)
	if err != nil {
		return nil, err
	}
	in, err := j.gather(ctx, with, weighed)
	if err != nil {
		return nil, err
	}
	if err := j.setIn(piece, in); err != nil {
		return nil, err
	}
	return j.finishTask(ctx, "Add", "Added", in.text+" to "+piece.name(), piece, piece)
}

// name leaves out the description, which the job outdates.
func (g *goods) name() string { return cmp.Or(g.line.Label, "the piece") }

// gathered is Supplies, taken out of their lots.
type gathered struct {
	parts []*goods
	lines []*custodyv1.BillLine
	text  string
}

func (j *job) gather(ctx context.Context, with Supplies, basis custodyv1.MassBasis) (in gathered, err error) {
	if in.lines, err = j.parseAdditions(ctx, with.Add); err != nil {
		return in, err
	}
	for _, pick := range with.Picks {
		g, err := j.source(ctx, pick.Item)
		if err != nil {
			return in, err
		}
		if pick.Take == nil && (g.Count > 1 || g.Form == custodyv1.Form_FORM_BULK) {
			return in, fault.New(fault.Missing, "take", "say how much of %s goes in, such as 1 or 0.3g", g.line.Title())
		}
		if g.line.State != j.plan.Goods.State {
			j.resold = append(j.resold, g.line)
		}
		if g, err = j.take(g, pick.Take, basis); err != nil {
			return in, err
		}
		in.parts = append(in.parts, g)
	}
	in.text = titles(in.parts, with.Add...)
	return in, nil
}

// setIn adds supplies to a piece. The rules join only goods of one owner, so stock that goes into a customer's piece
// is released to the customer, and becomes a line of the bill. The book notes which piece that stock went into.
func (j *job) setIn(piece *goods, in gathered) error {
	body := &custodyv1.Transform{Additions: in.lines}
	removed, err := j.removedLines(piece)
	if err != nil {
		return err
	}
	for i := range in.lines {
		j.work.Lines = append(j.work.Lines, removed.Stable(uint32(len(piece.Bill)+i+1)))
	}
	var repair book.RepairWork
	for _, g := range in.parts {
		switch {
		case g.line.State == piece.line.State:
			body.Inputs = append(body.Inputs, g.ref)
			j.work.In = append(j.work.In, wire.ItemID(g.ref.Item))
			continue
		case piece.line.State != stock.InRepair || g.line.State != stock.InStock:
			return errOwnersDiffer(piece, g)
		}
		lines, err := asLines(g)
		if err != nil {
			return err
		}
		firstLine := removed.Stable(uint32(len(piece.Bill) + len(body.Additions) + 1))
		body.Additions = append(body.Additions, lines...)
		j.work.Final = book.GivenAway
		country := j.plan.Goods.Raw().View.GetTitle().GetManagingOwner().GetOutside().GetCountry()
		release := j.record(&custodyv1.Release{Item: g.ref, Reason: custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER, Country: country})
		if repair == "" {
			repair = book.NewRepairWork()
		}
		release.Change().NotedAt = repair.PartSlot(firstLine, len(lines))
		j.notes = append(j.notes, cmp.Or(g.line.Label, "The new part")+
			" leaves your stock for the customer. Its origin stays on its own record; the piece lists it without one.")
	}
	if len(body.Inputs)+len(body.Additions) == 0 {
		return nil
	}
	rework := j.rework(piece, body)
	if repair != "" {
		rework.Change().NotedAt = repair.PieceSlot()
	}
	return nil
}

// asLines describes goods as additions, which have no origin.
func asLines(g *goods) (lines []*custodyv1.BillLine, err error) {
	if g.Form != finished {
		return []*custodyv1.BillLine{{
			Material: g.Material, Form: g.Form, Nature: g.Nature, Stage: g.Stage, Count: g.Count, CountBasis: g.CountBasis,
			Mass: &custodyv1.Mass{Micrograms: g.Micrograms, Basis: g.Basis}, Composition: g.Composition, Treatments: g.Treatments,
			Description: wire.SpeciesOnly(&custodyv1.Description{Species: g.Species}),
		}}, nil
	}
	if len(g.Children) > 0 || g.BillIncomplete {
		return nil, fault.New(fault.Invalid, "", "%s cannot go into a customer's piece as a whole; take it apart first", g.line.Title())
	}
	for _, line := range g.Bill {
		line = proto.CloneOf(line)
		line.Origin = nil
		lines = append(lines, line)
	}
	return lines, nil
}
