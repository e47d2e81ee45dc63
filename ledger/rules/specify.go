package rules

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// specify fills in what was unknown about a piece. It never replaces a known value.
func (j *judge) specify(body *custodyv1.Specify) *ledger.Rejection {
	item, rejection := j.ownItem()
	if rejection != nil {
		return rejection
	}
	m := j.matter(item.ID)
	if m.Form != piece {
		return ledger.RejectField(ledger.FormInvalid, "specify.item", "only a piece has values that may be unknown; loose goods are reweighed")
	}
	wasExact := weightOf(j.parts(m)).exact(m.Incomplete)
	m.Bill = slices.Clone(m.Bill)
	for _, step := range []func(*Matter, *custodyv1.Specify) *ledger.Rejection{specifyGross, specifyLines, j.specifyBill} {
		if rejection = step(&m, body); rejection != nil {
			break
		}
	}
	if rejection == nil && !wasExact {
		rejection = j.settleGross(&m, body.BillComplete)
	}
	if rejection != nil {
		rejection.Field = "specify." + rejection.Field
		return rejection
	}
	j.state.putMatter(m)
	j.put(item)
	return nil
}

// ownItem returns the item that the event advances, if the acting party is its managing owner
// and may change it.
func (j *judge) ownItem() (Item, *ledger.Rejection) {
	item, rejection := j.item()
	switch {
	case rejection != nil:
		return Item{}, rejection
	case !item.Set() && !item.Owner().Is(j.party.ID):
		return Item{}, j.notOwner(item)
	}
	return item, free(item, change)
}

func specifyGross(m *Matter, body *custodyv1.Specify) *ledger.Rejection {
	switch {
	case body.Mass == nil && len(body.Lines)+len(body.Added) == 0 && !body.BillComplete:
		return ledger.RejectField(ledger.MissingField, "lines", "nothing is filled in")
	case body.Mass == nil:
		return nil
	case m.Mass != 0:
		return ledger.RejectField(ledger.AlreadyKnown, "mass", "the piece weighs %d micrograms", m.Mass)
	case body.Mass.Micrograms%uint64(max(m.Count, 1)) != 0:
		return ledger.RejectField(ledger.CountInvalid, "mass", "%d micrograms are not %d equal pieces", body.Mass.Micrograms, m.Count)
	}
	m.Mass, m.Basis = body.Mass.Micrograms, body.Mass.Basis
	return checkMass(body.Mass, m.Material, "mass")
}

func specifyLines(m *Matter, body *custodyv1.Specify) *ledger.Rejection {
	for i, details := range body.Lines {
		switch {
		case i > 0 && details.Line <= body.Lines[i-1].Line:
			return ledger.RejectField(ledger.NonCanonical, "lines", "lines must stand in ascending order, each once")
		case int(details.Line) > len(m.Bill):
			return noSuchLine("lines.line", details.Line, *m)
		}
		if rejection := specifyLine(&m.Bill[details.Line-1], details, max(m.Count, 1)); rejection != nil {
			return ledger.RejectField(rejection.Reason, "lines."+rejection.Field, "line %d: %s", details.Line, rejection.Message)
		}
	}
	return nil
}

func noSuchLine(field string, line uint32, m Matter) *ledger.Rejection {
	return ledger.RejectField(ledger.NotPart, field, "there is no line %d; the bill has %d", line, len(m.Bill))
}

// specifyLine fills in a line in the bill of so many equal pieces.
func specifyLine(line *Line, d *custodyv1.LineDetails, pieces uint32) *ledger.Rejection {
	switch {
	case d.Mass == nil && d.Count == 0 && d.FinenessPermyriad == 0 && d.Nature == 0:
		return ledger.RejectField(ledger.MissingField, "mass", "nothing is filled in")
	case d.Mass != nil && line.Mass != 0:
		return ledger.RejectField(ledger.AlreadyKnown, "mass", "it weighs %d micrograms", line.Mass)
	case d.Count != 0 && (line.Form != bulk || line.Count != 0):
		return ledger.RejectField(ledger.AlreadyKnown, "count", "only bulk without a count is counted later")
	case d.FinenessPermyriad != 0 && (line.Metal == 0 || line.Fineness != 0):
		return ledger.RejectField(ledger.AlreadyKnown, "fineness_permyriad", "it is no metal of unknown fineness")
	case d.Nature != 0 && !line.NatureUnknown():
		return ledger.RejectField(ledger.AlreadyKnown, "nature", "it is no stone or pearl of unknown nature")
	}
	if rejection := checkMass(d.Mass, line.Material, "mass"); rejection != nil {
		return rejection
	}
	if d.Mass != nil {
		line.Mass, line.Basis = d.Mass.Micrograms, d.Mass.Basis
	}
	if d.Count != 0 {
		line.Form, line.CountBasis = parcel, counted
		recount(line, d.Count)
	}
	line.Fineness = max(line.Fineness, d.FinenessPermyriad)
	switch {
	case line.Mass%uint64(pieces) != 0 || d.Count%pieces != 0:
		return ledger.RejectField(ledger.CountInvalid, "count", "it is not the same in each of %d equal pieces", pieces)
	case line.Mass != 0 && line.Mass < uint64(line.Count):
		return ledger.RejectField(ledger.CountInvalid, "count", "%d pieces cannot weigh %d micrograms together", line.Count, line.Mass)
	case line.Mass != 0 && alike(*line) && line.Mass%uint64(line.Count) != 0:
		return ledger.RejectField(ledger.CountInvalid, "count", "%d micrograms are not %d equal parts", line.Mass, line.Count)
	}
	if rejection := checkFineMass(line.Mass, line.Fineness, line.Metal, "fineness_permyriad"); rejection != nil {
		return rejection
	}
	line.deriveComposition()
	if d.Nature == 0 {
		return nil
	}
	line.Nature = d.Nature
	return checkNature(*line)
}

// checkNature checks that a new nature fits the material and origin of goods.
func checkNature(m Matter) *ledger.Rejection {
	g := goods{material: m.Material, form: m.Form, nature: m.Nature, stage: m.Stage}
	if rejection := g.checkKind(); rejection != nil {
		return rejection
	}
	for _, c := range m.Origin {
		if rejection := g.checkOriginKind(c.Kind); rejection != nil {
			return ledger.RejectField(ledger.NatureMismatch, "nature", "%s goods cannot be of %s origin", vocabulary.Word(m.Nature), vocabulary.Word(c.Kind))
		}
	}
	return nil
}

// specifyBill adds lines to an incomplete bill, and may close it.
func (j *judge) specifyBill(m *Matter, body *custodyv1.Specify) *ledger.Rejection {
	switch {
	case len(body.Added) == 0 && !body.BillComplete:
		return nil
	case !m.Incomplete:
		return ledger.RejectField(ledger.AlreadyKnown, "added", "the bill is complete; further parts are set in by a rework")
	case len(m.Bill)+len(body.Added) > ledger.BillLinesMax:
		return ledger.RejectField(ledger.TooLarge, "added", "more than %d lines in the bill of one piece", ledger.BillLinesMax)
	case len(m.Bill)+len(body.Added)+len(m.Children) == 0:
		return ledger.RejectField(ledger.MissingField, "added", "a complete bill has at least one line")
	}
	for _, line := range body.Added {
		rejection := checkLine(line, m.Count)
		if rejection == nil {
			rejection = j.asOf(line.Origin, "origin")
		}
		if rejection != nil {
			rejection.Field = "added." + rejection.Field
			return rejection
		}
	}
	m.Bill, m.Incomplete = append(m.Bill, lines(body.Added)...), !body.BillComplete
	return nil
}

// settleGross keeps the parts within the gross mass. If all are weighed and fall short of it,
// the bill is incomplete; rejecting the last weighing instead would leave it unknown for good.
func (j *judge) settleGross(m *Matter, saidComplete bool) *ledger.Rejection {
	parts := weightOf(j.parts(*m))
	if rejection := parts.within(m.Mass, "mass"); rejection != nil {
		return rejection
	}
	m.deriveGross(parts)
	if !parts.exact(m.Incomplete) || WithinTolerance(parts.known, m.Mass) {
		return nil
	}
	if saidComplete {
		return ledger.RejectField(ledger.MassMismatch, "bill_complete", "the parts weigh %d micrograms and the piece %d; add a line for the rest", parts.known, m.Mass)
	}
	m.Incomplete = true
	return nil
}
