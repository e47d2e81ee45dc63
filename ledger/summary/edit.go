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
	traits traits // of today
	editHistory
	own    []*edit  // of the parts that it continues, or was made of
	stated []traits // today's, and those that revisions gave the part itself

	adoptedOrigin bool // dropAdopted has removed a finding on its origin
}

// sharedChangesMax bounds the changes of one field that raise a warning for parts which only share their history.
const sharedChangesMax = 16

// editHistory is all edits in the history of a part that were not undone. Lines that were amended together share one.
type editHistory struct {
	edits   map[provenance.AmendedLine][]*edit // the line 0 has all edits of its amendment
	made    map[*edit][]madeChange             // a change that no later edit refills has no Now
	shared  []madeChange                       // those that warn every part
	earlier []rules.Matter                     // the different goods that revisions replaced
	gained  bool                               // a revision gave the part matter that its earlier owners did not record
}

// editPath identifies a list of replacements.
type editPath struct {
	before *editPath
	last   provenance.Replacement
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
	var path *editPath
	for _, c := range r.Components {
		for _, replacement := range c.Replacements() {
			path = r.cache.paths.get(editPath{path, replacement}, func(path editPath) *editPath { return &path })
		}
	}
	p = revisedPart{traits: r.traits(), editHistory: r.cache.histories.get(path, r.cache.readEdits)}
	for _, at := range r.Continued() {
		p.own = append(p.own, p.edits[at]...)
	}
	p.own = sortEdits(p.own)
	p.stated = []traits{p.traits}
	for _, e := range p.own {
		if e.Amendment.IsRevision() {
			p.stated = append(p.stated, e.after)
		}
	}
	return p
}

// sortEdits orders edits by entry and line, and drops repeats.
func sortEdits(edits []*edit) []*edit {
	slices.SortFunc(edits, func(x, y *edit) int {
		return cmp.Or(cmp.Compare(x.Amendment.Event.Index, y.Amendment.Event.Index), x.Line-y.Line)
	})
	return slices.Compact(edits)
}

func (cache *Cache) readEdits(path *editPath) editHistory {
	var edits []*edit
	for ; path != nil; path = path.before {
		for n := range path.last.Len() {
			if old := path.last.At(n); !old.Unlisted && !old.Amendment.IsUndone() {
				edits = append(edits, cache.editOf(old))
			}
		}
	}
	edits = sortEdits(edits)

	h := editHistory{edits: map[provenance.AmendedLine][]*edit{}, made: madeChangesOf(edits)}
	h.shared = cache.sharedChanges(edits, h.made)
	h.gained = slices.ContainsFunc(edits, (*edit).gainsMatter)
	seen := map[[4]string]bool{}
	for _, e := range edits {
		for _, line := range slices.Compact([]int{0, e.Line}) {
			at := provenance.AmendedLine{Amendment: e.Amendment, Line: line}
			h.edits[at] = append(h.edits[at], e)
		}
		was := e.before
		kind := [...]string{was.get(FieldMaterial), was.get(FieldNature), was.get(FieldTreatments), was.get(FieldCountries)}
		if e.Amendment.IsRevision() && !seen[kind] && len(h.earlier) < earlierGoodsMax {
			seen[kind] = true
			h.earlier = append(h.earlier, e.Matter)
		}
	}
	return h
}

// sharedChanges returns the first different changes of each field that can raise a warning. It counts upgrades apart.
func (cache *Cache) sharedChanges(edits []*edit, made map[*edit][]madeChange) (list []madeChange) {
	type kind struct {
		field              Field
		retracts, upgrades bool
	}
	seen, counts := map[madeChange]bool{}, map[kind]int{}
	for _, e := range edits {
		for _, c := range made[e] {
			if c.Now == "" || seen[c] {
				continue
			}
			seen[c] = true
			_, retracts := c.retraction()
			k := kind{c.Field, retracts, c.isRefill && c.Upgrade}
			if (k.retracts || k.upgrades) && counts[k] < sharedChangesMax && cache.exposures.get(c.by.Event, exposure) != "" {
				counts[k]++
				list = append(list, c)
			}
		}
	}
	return list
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

// madeChange is a change to a known value, with the amendment that answers for it.
type madeChange struct {
	Change
	by       *provenance.Amendment
	isRefill bool // the value was unknown in between
}

// madeChanges returns the changes that may warn the part, perhaps twice. A value that a revision made unknown, and that
// no later edit gave, is compared with the part's own. For a plain amendment, see record.refilled.
func (r record) madeChanges() []madeChange {
	list, present := slices.Clone(r.revised.shared), r.revised.traits
	for _, e := range r.revised.own {
		for _, c := range r.revised.made[e] {
			if c.Now != "" {
				list = append(list, c)
			} else if value := present.get(c.Field); value != "" && value != c.Was && present.has(FieldMaterial, c.Of) {
				list = append(list, madeChange{newChange(c.Of, c.Field, c.Was, value), c.by, true})
			}
		}
	}
	return list
}

// madeChangesOf returns the changes of the revisions among some edits. A value that any amendment made unknown is
// compared with the next value that an edit gave the part.
func madeChangesOf(edits []*edit) map[*edit][]madeChange {
	later := map[provenance.AmendedLine][]*edit{} // the edits that continue a line of an amendment
	for _, e := range edits {
		for _, at := range e.continued {
			later[at] = append(later[at], e)
		}
	}
	made := map[*edit][]madeChange{}
	for _, e := range edits {
		line, whole := provenance.AmendedLine{Amendment: e.Amendment, Line: e.Line}, provenance.AmendedLine{Amendment: e.Amendment}
		for _, c := range e.changes {
			var value string
			var by *provenance.Amendment
			if c.Now == "" {
				value, by = e.nextValue(c, slices.Concat(later[line], later[whole]))
			}
			if value == "" && e.Amendment.IsRevision() {
				made[e] = append(made[e], madeChange{Change: c, by: e.Amendment})
			} else if value != "" && value != c.Was {
				made[e] = append(made[e], madeChange{newChange(c.Of, c.Field, c.Was, value), by, true})
			}
		}
	}
	return made
}

// nextValue returns the value that follows one which the edit made unknown, or "". The edit's own amendment answers
// for a value that a specify filled in.
func (e *edit) nextValue(blanked Change, later []*edit) (value string, by *provenance.Amendment) {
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
	return "", nil
}
