package summary

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
)

// earlierGoodsMax bounds the earlier goods of a part. Findings on other goods are compared with each of them.
const earlierGoodsMax = 64

// revisedPart is what amendments did to a part. It is zero unless the part's history has a restatement.
type revisedPart struct {
	traits traits // the part's present values
	editHistory
	own    []*edit  // the edits that the part descends from
	stated []traits // the present values, and the values after each restatement among own

	adoptedOrigin bool // dropAdopted has removed a finding on its origin
}

// sharedChangesMax bounds the changes of one field that warn a part which does not descend from their edits.
const sharedChangesMax = 16

// editHistory has all edits in the history of a part, except undone ones. Lines that were amended together share one
// editHistory.
type editHistory struct {
	edits   map[provenance.AmendedLine][]*edit // the key with line 0 has all edits of its amendment
	made    map[*edit][]madeChange             // Now is empty if no later edit gave the field a value
	shared  []madeChange                       // the changes that warn every part with this history
	earlier []rules.Matter                     // the earlier goods: the different parts that restatements replaced
	gained  bool                               // a restatement added material that earlier owners did not record
}

// editPath is a list of replacements, linked from the last to the first. The cache keeps one pointer for each list, so
// the pointer serves as the key of an editHistory.
type editPath struct {
	before *editPath
	last   provenance.Replacement
}

// edit is what an amendment did to one part.
type edit struct {
	provenance.Former
	before, after traits        // after is nil if the part was dropped
	became        *rules.Matter // nil if the part was dropped
	changes       Changes
	continued     []provenance.AmendedLine // the earlier edits that the edited part descends from
}

// readRevisions collects the edits in the part's history, and finds those that the part descends from.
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

// readEdits makes an edit of each part that some replacements replaced. It skips unlisted parts and undone
// restatements.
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

// sharedChanges returns the changes that also warn the parts which only share their history: retractions, and refills
// that are upgrades, by exposed amendments. Each field has a separate limit for retractions, for upgrades, and for
// changes that are both.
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

// newEdit compares a replaced part with the part that it continues as, if there is one.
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

// madeChange is a change of an edit, with the amendment for which the change raises its warnings.
type madeChange struct {
	Change
	by       *provenance.Amendment
	isRefill bool // the value was unknown between Was and Now
}

// madeChanges returns the changes that may warn the part. The list may have repeats. If a restatement made a value
// unknown, and no later edit gave a new value, the old value is compared with the part's present value. record.refilled
// does the same for a plain amendment.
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

// madeChangesOf returns, for each edit, the changes that a restatement made. If any amendment, even a plain one, made a
// value unknown and a later edit has a new value, the result has the refill from the old value to the new one.
func madeChangesOf(edits []*edit) map[*edit][]madeChange {
	later := map[provenance.AmendedLine][]*edit{} // for each amended line, the later edits that descend from it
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

// nextValue returns the first value that later edits have for a field which this edit made unknown, or "". by is the
// amendment that gave the value. If an event between the edits filled the value in, such as a specify, by is this
// edit's own amendment.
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
