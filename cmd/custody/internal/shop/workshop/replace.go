package workshop

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Disposal is what becomes of a stone that leaves its piece.
type Disposal string

// The fates. A stone that has no record of its own simply leaves the piece's, unless it is kept.
const (
	Kept   Disposal = "kept" // as loose goods of the piece's owner
	Broken Disposal = "broken"
	Lost   Disposal = "lost"
)

// AllStones is the count of a whole line or parcel.
const AllStones = math.MaxUint32

// ParseStones reads a number of stones, or "all".
func ParseStones(text string) (uint32, error) {
	if strings.EqualFold(text, "all") {
		return AllStones, nil
	}
	return ParseCount(text)
}

// Replacement takes stones out of a piece, and sets others in. Without supplies the setting stays empty.
type Replacement struct {
	Stone string          // a Component's key or stock number; empty for the only one
	Count uint32          // 0 for one
	Mass  *custodyv1.Mass // of the old stones; nil if they were not weighed
	Old   Disposal
	Supplies
}

// PlanReplacement plans replacing stones.
func (s *Service) PlanReplacement(ctx context.Context, t stock.Target, r Replacement) (*planning.Plan, error) {
	if !slices.Contains([]Disposal{Kept, Broken, Lost}, r.Old) {
		return nil, fault.New(fault.Missing, "old", "say what became of the old stone: kept, broken or lost")
	}
	r.Count = max(r.Count, 1)
	j, piece, err := s.startOnPiece(ctx, t)
	if err != nil {
		return nil, err
	}
	old, err := j.component("stone", r.Stone, telling.IsStone)
	if err != nil {
		return nil, err
	}
	if len(r.Picks) == 1 && r.Picks[0].Take == nil && r.Count != AllStones { // as many go in as come out
		lot, err := s.core.Stock.ItemOrNil(r.Picks[0].Item)
		if err != nil {
			return nil, err
		}
		if lot != nil && lot.Raw().Goods.GetCount() > 1 {
			r.Picks = []Pick{{lot.ID, &custodyv1.Portion{Count: r.Count}}}
		}
	}
	in, err := j.gather(ctx, r.Supplies, weighed)
	if err != nil {
		return nil, err
	}
	// A piece must keep a part at every step. Otherwise the removal goes first, since it may take the last unweighed
	// line, which would refuse an unweighed addition.
	pending := in
	if len(piece.Bill)+len(piece.Children) == 1 {
		if err := j.setIn(piece, in); err != nil {
			return nil, err
		}
		pending = gathered{}
	}
	remove := j.removeFromLine
	if old.line == 0 {
		remove = j.removeSet
	}
	all, err := remove(ctx, piece, old, r)
	if err != nil {
		return nil, err
	}
	if err := j.setIn(piece, pending); err != nil {
		return nil, err
	}
	what := "the " + old.Name
	if !all {
		what = fmt.Sprint(r.Count, " of ", what)
		if r.Mass == nil && old.mass != 0 {
			j.notes = append(j.notes, "The old weight is that of the average stone, and is recorded as calculated.")
		}
	}
	if r.Old != Kept {
		j.notes = append(j.notes, "What came out is "+string(r.Old)+".")
	}
	if len(j.loose) == 0 {
		j.work.Final = book.WrittenOff
	}
	if in.text == "" {
		return j.finishTask(ctx, "Take", "Took", what+" out of "+piece.name(), piece, piece)
	}
	return j.finishTask(ctx, "Replace", "Replaced", what+" in "+piece.name()+" with "+in.text, piece, piece)
}

// takesAll reports whether all of some stones come out, and checks count and weight against them.
func (r Replacement) takesAll(m rules.Matter) (bool, error) {
	counted := m.Form != custodyv1.Form_FORM_BULK && m.CountBasis != custodyv1.CountBasis_COUNT_BASIS_ESTIMATED
	all := r.Count == AllStones || counted && r.Count == max(m.Count, 1)
	recorded := telling.TagWeight(m.Mass, m.Material)
	switch {
	case !all && counted && r.Count > m.Count:
		return false, fault.New(fault.Invalid, "count", "the piece has only %d of these; enter that number or fewer", max(m.Count, 1))
	case m.Mass == 0:
	case all && r.Mass != nil && !rules.WithinTolerance(m.Mass, r.Mass.Micrograms):
		return false, fault.New(fault.Invalid, "mass", "what comes out is recorded with %s, and keeps that; leave the weight out", recorded)
	case !all && r.Mass.GetMicrograms() >= m.Mass:
		return false, fault.New(fault.Invalid, "mass", "all these stones together weigh %s: expected less", recorded)
	case !all && !counted && r.Mass == nil:
		return false, fault.New(fault.Missing, "mass", "these stones are not counted, so there is no average; weigh what comes out")
	}
	return all, nil
}

// removeFromLine takes stones off a line of the bill, and reports whether those are all of it.
func (j *job) removeFromLine(ctx context.Context, piece *goods, old Component, r Replacement) (all bool, err error) {
	line := piece.Bill[old.line-1]
	if all, err = r.takesAll(telling.MatterOf(line)); err != nil {
		return false, err
	}
	removal := &custodyv1.LineRemoval{BillLine: old.line}
	if !all {
		removal.Count = r.Count
		removal.Micrograms = r.Mass.GetMicrograms()
	} else if line.Mass == nil && r.Mass != nil {
		if err := j.fillIn(piece, &custodyv1.LineDetails{Line: old.line, Mass: r.Mass}); err != nil {
			return false, fault.At("mass", err)
		}
	}
	otherUnweighed := slices.ContainsFunc(piece.Bill, func(l *custodyv1.BillLine) bool { return l != line && l.Mass == nil })
	if line.Mass == nil && r.Mass == nil && piece.Micrograms != 0 && (!all || otherUnweighed || piece.BillIncomplete) {
		return false, fault.New(fault.Missing, "mass",
			"the piece has a recorded weight and these stones have none; give the weight of what comes out, or how much lighter the piece is")
	}
	body := &custodyv1.Transform{LineRemoval: removal}
	step := j.rework(piece, body)
	switch {
	case r.Old != Kept:
		return all, nil
	case IsOpen(line) && piece.line.State != stock.InStock:
		j.notes = append(j.notes, "The old stone is the owner's, and gets no record.")
		return all, nil
	case line.Mass == nil && all:
		return false, fault.New(fault.Missing, "mass", "a loose stone in stock needs its weight; weigh the old one")
	case IsOpen(line):
		return false, fault.New(fault.Missing, "old",
			"the old stone can go into stock only once the total weight and the nature of the %s are filled in", old.Name)
	}
	out, err := removedOutput(line, removal)
	if err != nil {
		return false, err
	}
	body.Outputs = []*custodyv1.Output{out}
	number, err := j.nextNumber(piece.label.Stock)
	j.loose = append(j.loose, made(step, 0, piece, piece.labelOfLine(int(old.line), number)))
	return all, err
}

// removedOutput returns what the rules make of a removal from a weighed line.
func removedOutput(line *custodyv1.BillLine, removal *custodyv1.LineRemoval) (*custodyv1.Output, error) {
	m := telling.MatterOf(line)
	m.Basis = line.Mass.Basis
	m.Origin = []rules.Component{{Micrograms: m.Mass}}
	taken, _, rejection := rules.RemoveFromBill(rules.Matter{Bill: []rules.Line{m}, Incomplete: true},
		&custodyv1.LineRemoval{BillLine: 1, Count: removal.Count, Micrograms: removal.Micrograms})
	if rejection != nil {
		return nil, fault.New(fault.Invalid, "mass", "%s", rejection.Message)
	}
	out := outputOfLine(line, removal.BillLine)
	out.Form = taken.Form
	out.Count = taken.Count
	out.CountBasis = taken.CountBasis
	out.Mass = &custodyv1.Mass{Micrograms: taken.Mass, Basis: taken.Basis}
	return out, nil
}

// removeSet is like removeFromLine for an item. Of a parcel, the rest is set in again.
func (j *job) removeSet(ctx context.Context, piece *goods, old Component, r Replacement) (all bool, err error) {
	stones, err := j.child(ctx, old.item)
	if err != nil {
		return false, err
	}
	if all, err = r.takesAll(telling.MatterOf(stones.line.Raw().Goods)); err != nil {
		return false, err
	}
	j.rework(piece, &custodyv1.Transform{Removed: []*custodyv1.ItemRef{stones.ref}})
	if !all {
		var rest *goods
		if rest, stones, err = j.split(stones, &custodyv1.Portion{Count: r.Count, Micrograms: r.Mass.GetMicrograms()}, weighed); err != nil {
			return false, err
		}
		j.rework(piece, &custodyv1.Transform{Inputs: []*custodyv1.ItemRef{rest.ref}})
	}
	switch {
	case r.Old == Kept, r.Old == Broken && piece.line.State != stock.InStock: // only the owner writes goods off
		j.loose = append(j.loose, stones)
	case r.Old == Broken:
		j.record(&custodyv1.Incident{Item: stones.ref, Kind: custodyv1.IncidentKind_INCIDENT_KIND_DESTROYED})
	default:
		j.record(&custodyv1.Incident{Item: stones.ref, Kind: custodyv1.IncidentKind_INCIDENT_KIND_LOST})
	}
	return all, nil
}
