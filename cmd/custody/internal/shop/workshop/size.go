package workshop

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Sizing makes a piece larger with metal, or smaller.
type Sizing struct {
	Size string // the new one, for the book; may be empty
	// Mass is the weight afterwards, and Less that of the metal taken off. At most one is set.
	Mass, Less *custodyv1.Mass
	Metal      string // the Component that got lighter; empty for the only metal
	// With Mass, a sole pick needs no amount: it is what the piece has gained.
	Supplies
}

// sizingLossPercentMax is the most of its metal that a piece loses by sizing. More is likelier a typing error.
const sizingLossPercentMax = 40

// PlanSizing plans sizing a piece up or down.
func (s *Service) PlanSizing(ctx context.Context, t stock.Target, r Sizing) (*planning.Plan, error) {
	if r.Mass != nil && r.Less != nil {
		return nil, fault.New(fault.Invalid, "less", "give the weight now or the metal taken off, not both")
	}
	j, piece, err := s.startOnPiece(ctx, t)
	if err != nil {
		return nil, err
	}
	before := len(j.steps)
	was := j.accountedWeight(piece)
	if r.Mass != nil && slices.ContainsFunc(j.plan.Goods.Figures, func(f book.Figure) bool { return f.Field == summary.FieldWeight }) {
		return nil, fault.New(fault.Invalid, "mass", "your book says that the recorded weight of %s is wrong; "+
			"fix its record first, or give the metal taken off or added", piece.name())
	}
	basis := weighed
	if now := r.Mass.GetMicrograms(); len(r.Picks) == 1 && r.Picks[0].Take == nil && len(r.Add) == 0 && 0 < was && was < now {
		r.Picks = []Pick{{r.Picks[0].Item, &custodyv1.Portion{Micrograms: now - was}}}
		basis = calculated
	}
	in, err := j.gather(ctx, r.Supplies, basis)
	if err != nil {
		return nil, err
	}
	lost, err := r.loss(was, in)
	if err != nil {
		return nil, err
	}
	if err := j.setIn(piece, in); err != nil {
		return nil, err
	}
	change := words.After("adding ", in.text)
	if lost > 0 {
		change = words.Join(" and ", change, "taking off "+r.weight(lost)+" of metal")
		err = j.loseMetal(ctx, piece, r, lost)
	} else if r.Mass != nil && was == 0 {
		change = words.Join(", ", change, "to a weight of "+r.weight(r.Mass.Micrograms))
		err = j.weighFirstTime(piece, r.Mass, in.text != "")
		j.work.Weighed = true
	} else if r.Mass != nil && in.text == "" { // stretched
		j.record(&custodyv1.Reweigh{Item: piece.ref, Mass: r.Mass})
		j.work.Weighed = true
	}
	if err != nil {
		return nil, err
	}
	if len(j.steps) == before {
		return nil, fault.New(fault.Missing, "mass", "give the weight now, the metal taken off, or the metal added")
	}
	key, size := format.DetailKey(piece.label.Details, "size"), r.Size
	if hadSize := piece.label.Details[key] != "" || format.NamesSize(piece.label.Name); hadSize {
		size = cmp.Or(size, format.SizeNotNoted) // so that no paper gives the old size
	}
	if size != "" {
		j.steps[len(j.steps)-1].Change().Label.Details = map[string]string{key: size}
		// The log of the work fills in the item, whose id may not be known yet.
		j.edits = []book.Edit{{Slot: book.DetailNote(key).Slot(ledger.ItemID{}), Was: piece.label.Details[key], Now: size}}
	}
	return j.finishTask(ctx, "Size", "Sized", words.Join(", ", piece.name()+words.After(" to ", words.OneLine(r.Size)), change), piece, piece)
}

func (r Sizing) weight(micrograms uint64) string {
	return vocabulary.Rounded(micrograms, cmp.Or(r.Mass.GetUnit(), r.Less.GetUnit(), custodyv1.Unit_UNIT_GRAM), 3)
}

// accountedWeight returns the weight from which the rules calculate that of the reworked piece, or 0.
func (j *job) accountedWeight(piece *goods) (sum uint64) {
	for _, c := range j.Components(j.plan.Record(), func(custodyv1.Material) bool { return true }) {
		if c.mass == 0 || piece.BillIncomplete {
			return piece.Micrograms
		}
		sum += c.mass
	}
	return sum
}

// loss returns the metal that is missing from a piece and its additions.
func (r Sizing) loss(was uint64, in gathered) (uint64, error) {
	if r.Mass == nil || was == 0 {
		return r.Less.GetMicrograms(), nil
	}
	typed := typedgoods.BillMass(in.lines)
	if typed == nil {
		return 0, fault.New(fault.Missing, "add", "the added metal needs its weight, such as gold 14k 0.3g")
	}
	was += typed.Micrograms
	for _, g := range in.parts {
		was += g.Micrograms
	}
	now := r.Mass.Micrograms
	if hint := UnitHint(r.Mass, was); hint != "" || now > was && !rules.WithinTolerance(was, now) {
		return 0, fault.New(fault.Invalid, "mass", "it weighs %s, and %s are accounted for. %s",
			r.weight(now), r.weight(was), cmp.Or(hint, "Say which metal was added."))
	}
	return was - min(was, now), nil
}

// weighFirstTime gives a piece of unknown weight its gross weight, unless that would hide a loss from a weighed metal.
func (j *job) weighFirstTime(piece *goods, mass *custodyv1.Mass, hasGrown bool) error {
	if !hasGrown && slices.ContainsFunc(j.Components(j.plan.Record(), IsMetal), func(c Component) bool { return c.mass != 0 }) {
		return fault.New(fault.Missing, "less", "the record has no earlier weight of the whole piece; give the metal taken off instead")
	}
	if piece.line.State != stock.InStock {
		return fault.New(fault.Invalid, "mass", "the record has no weight to change, and only the owner can fill one in; ask the owner to do that first")
	}
	j.record(&custodyv1.Specify{Item: piece.ref, Mass: mass})
	return nil
}

func (j *job) loseMetal(ctx context.Context, piece *goods, r Sizing, lost uint64) error {
	c, err := j.component("metal", r.Metal, IsMetal)
	whole := cmp.Or(c.mass, piece.Micrograms)
	switch {
	case err != nil:
		return err
	case whole == 0:
		return fault.New(fault.Invalid, "less", "the record has no weight to take that from; give the weight now instead")
	case lost > whole*sizingLossPercentMax/100:
		return fault.New(fault.Invalid, "", "%s is over %d %% of the %s, more than sizing takes; check the weight and its unit",
			r.weight(lost), sizingLossPercentMax, c.Name)
	}
	j.notes = append(j.notes, "You sign that only metal was taken off, and that every stone is there.")
	j.work.Lost = book.Figure{Item: c.item, Change: summary.Change{Field: summary.FieldWeight, Was: fmt.Sprint(whole - lost), Now: fmt.Sprint(whole)}}
	if c.item == (ledger.ItemID{}) {
		return j.loseFromLine(piece, c.line, lost)
	}
	mounting, err := j.child(ctx, c.item)
	if err != nil {
		return err
	}
	if c.line != 0 {
		// The rules take metal off a line only while its piece is not set in another. So the mounting comes out and goes
		// back in, within the same group of events.
		if len(piece.Children)+len(piece.Bill) == 1 {
			return fault.New(fault.Invalid, "", "%s consists only of %s; take it apart, and size that piece", piece.name(), mounting.name())
		}
		j.rework(piece, &custodyv1.Transform{Removed: []*custodyv1.ItemRef{mounting.ref}})
		err := j.loseFromLine(mounting, c.line, lost)
		j.rework(piece, &custodyv1.Transform{Inputs: []*custodyv1.ItemRef{mounting.ref}})
		return err
	}
	j.work.Lost.Of = summary.MaterialOf(telling.MatterOf(mounting.line.Raw().Goods))
	body := &custodyv1.Transform{Filings: []*custodyv1.Filing{{Item: mounting.ref, Micrograms: lost}}}
	filed, _ := drawMetal(mounting.Composition, lost)
	for _, c := range filed {
		body.Balances = append(body.Balances, &custodyv1.Balance{Material: metal, Metal: c.Metal, LossMicrograms: c.Micrograms})
	}
	j.rework(piece, body)
	return nil
}

func (j *job) loseFromLine(piece *goods, line uint32, lost uint64) error {
	removed, err := j.removedLines(piece)
	j.work.Lost.Line, j.work.Lost.Of = removed.Stable(line), summary.MaterialOf(telling.MatterOf(piece.Bill[line-1]))
	j.rework(piece, &custodyv1.Transform{LineLoss: &custodyv1.LineLoss{BillLine: line, Micrograms: lost}})
	return err
}
