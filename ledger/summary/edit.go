package summary

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
)

// earlierGoodsMax bounds the replaced records of a part that the news of other goods is compared with.
const earlierGoodsMax = 64

// revisedPart is what amendments did to a part. It is zero unless the part's history has a revision.
type revisedPart struct {
	traits    traits  // of today
	edits     []*edit // that were not undone, by entry and line
	continued []provenance.AmendedLine
	earlier   []rules.Matter // the different goods that revisions replaced
	stated    []traits       // today's, and those that revisions gave the part itself

	adoptedOrigin bool // dropAdopted has removed a finding on its origin
}

// edit is what an amendment did to one part.
type edit struct {
	provenance.Former
	before, after traits        // after is nil if the part was dropped
	became        *rules.Matter // likewise
	changes       Changes
	continued     []provenance.AmendedLine // by the part before the amendment
}

func (r record) readRevisions() (p revisedPart) {
	if !slices.ContainsFunc(r.history.Amendments, (*provenance.Amendment).IsRevision) {
		return p
	}
	p = revisedPart{traits: r.traits(), continued: r.Continued()}
	for _, c := range r.Components {
		for _, old := range c.Former() {
			if !old.Unlisted && !old.Amendment.IsUndone() {
				p.edits = append(p.edits, r.cache.editOf(old))
			}
		}
	}
	slices.SortFunc(p.edits, func(x, y *edit) int {
		return cmp.Or(cmp.Compare(x.Amendment.Event.Index, y.Amendment.Event.Index), x.Line-y.Line)
	})
	p.edits = slices.Compact(p.edits)

	p.stated = []traits{p.traits}
	seen := map[[4]string]bool{}
	for _, e := range p.edits {
		if !e.Amendment.IsRevision() {
			continue
		}
		if e.isAmong(p.continued) {
			p.stated = append(p.stated, e.after)
		}
		was := e.before
		kind := [...]string{was.get(FieldMaterial), was.get(FieldNature), was.get(FieldTreatments), was.get(FieldCountries)}
		if !seen[kind] && len(p.earlier) < earlierGoodsMax {
			seen[kind] = true
			p.earlier = append(p.earlier, e.Matter)
		}
	}
	return p
}

func (cache *Cache) editOf(old provenance.Former) *edit {
	key := provenance.AmendedLine{Amendment: old.Amendment, Line: old.Line}
	return cache.edits.get(key, func(provenance.AmendedLine) *edit { return newEdit(old) })
}

func newEdit(old provenance.Former) *edit {
	a := old.Amendment
	e := &edit{Former: old, before: traitsOfPart(a.Before, old.Line), continued: old.Continued()}
	switch line := a.LineAfter(old.Line); {
	case line > 0:
		e.after = traitsOfPart(a.After, line)
		e.became = &a.After.Matter.Bill[line-1]
	case !isPiece(a.After.Matter) && len(a.Before.Matter.Bill) <= 1:
		e.after = traitsOfPart(a.After, 0)
		e.became = &a.After.Matter
	case old.Line == 0: // loose goods became a piece
		for n, line := range slices.Backward(a.After.Matter.Bill) {
			if MaterialOf(line) == MaterialOf(old.Matter) {
				e.after = traitsOfPart(a.After, n+1)
				e.became = &line
			}
		}
	}
	if e.after != nil {
		e.changes = e.before.changesTo(e.after)
	}
	return e
}

// isAmong reports whether the edited part is in a result of provenance.Part.Continued.
func (e *edit) isAmong(continued []provenance.AmendedLine) bool {
	return slices.ContainsFunc(continued, func(at provenance.AmendedLine) bool {
		return at.Amendment == e.Amendment && (at.Line == e.Line || at.Line == 0)
	})
}

// madeChange is a change to a known value, with the amendment that answers for it.
type madeChange struct {
	Change
	by       *provenance.Amendment
	isRefill bool // the value was unknown in between
}

// madeChanges returns the changes of the part's revisions. A value that any amendment made unknown is compared with
// the next value that the part was given.
func (r record) madeChanges() (list []madeChange) {
	later := map[*provenance.Amendment]map[int][]*edit{} // the edits that continue a line of an amendment
	for _, e := range r.revised.edits {
		for _, at := range e.continued {
			if later[at.Amendment] == nil {
				later[at.Amendment] = map[int][]*edit{}
			}
			later[at.Amendment][at.Line] = append(later[at.Amendment][at.Line], e)
		}
	}
	for _, e := range r.revised.edits {
		for _, c := range e.changes {
			if c.Now != "" {
				if e.Amendment.IsRevision() {
					list = append(list, madeChange{Change: c, by: e.Amendment})
				}
				continue
			}
			value, by := r.nextValue(e, c, slices.Concat(later[e.Amendment][e.Line], later[e.Amendment][0]))
			if value != "" && value != c.Was {
				list = append(list, madeChange{newChange(c.Of, c.Field, c.Was, value), by, true})
			}
		}
	}
	return list
}

// nextValue returns the value that follows one which an edit made unknown, or "". The edit's own amendment answers
// for a value that a specify filled in.
func (r record) nextValue(e *edit, blanked Change, later []*edit) (value string, by *provenance.Amendment) {
	for _, next := range later {
		if !next.before.has(FieldMaterial, blanked.Of) {
			continue
		}
		if value := next.before.get(blanked.Field); value != "" {
			return value, e.Amendment
		}
		if value := next.after.get(blanked.Field); value != "" {
			return value, next.Amendment
		}
	}
	present := r.revised.traits
	if e.Amendment.IsRevision() && present.has(FieldMaterial, blanked.Of) && e.isAmong(r.revised.continued) {
		return present.get(blanked.Field), e.Amendment
	}
	return "", nil // for a plain amendment, see record.refilled
}
