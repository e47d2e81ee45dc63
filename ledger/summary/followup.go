package summary

import (
	"github.com/custodyledger/custodyledger/ledger/provenance"
)

// This file updates the warning that an amendment raises for other goods, after the amendment's party has fixed the
// amended goods again (SPEC.md, section 22.11).

// followedChanges are the changes of an amendment, updated to the values that its follow-ups gave.
type followedChanges struct {
	changes Changes
	// sequels has the second change that follows some of the changes in a warning. If a change ends at an adverse
	// value, its sequel leads from that value to the latest one. If its line was dropped since, the sequel is the drop.
	sequels map[Change]Change
}

// withSequels returns some of the changes, each followed by its sequel if it has one.
func (f followedChanges) withSequels(changes Changes) (list Changes) {
	for _, c := range changes {
		list = append(list, c)
		if sequel, ok := f.sequels[c]; ok {
			list = append(list, sequel)
		}
	}
	return list
}

// followChanges brings the changes of an amendment, which must not be undone, up to date.
func (cache *Cache) followChanges(first *provenance.Amendment) followedChanges {
	changes := cache.changes.get(first, ChangesOf)
	t := cache.trailOf(first)
	if t == nil {
		return followedChanges{changes: changes}
	}
	f := followedChanges{sequels: map[Change]Change{}}
	for _, part := range t.parts {
		switch {
		case part.was == nil && part.isGone: // the added line was dropped again
		case part.was == nil:
			f.changes = append(f.changes, addedLine(part.latest()))
		case part.wasDropped && part.isGone:
			f.changes = append(f.changes, droppedLine(part.was, first))
		default:
			for _, c := range part.was.changesTo(part.states[0]) {
				cache.addLatest(&f, c, part)
			}
		}
	}
	for _, c := range changes {
		if isOfItem := c.Of == "" && c.Field != FieldMaterial; isOfItem {
			cache.addLatest(&f, c, t.whole)
		}
	}
	return f
}

// addLatest adds a change whose new value is the latest value of its field, unless that is the old value again. If the
// field had an adverse value in between, the change ends at the first such value instead, and gets a sequel.
func (cache *Cache) addLatest(f *followedChanges, c Change, part *followedPart) {
	changeTo := func(state traits) Change {
		if state.has(c.Field, c.Now) {
			return c
		}
		return newChange(c.Of, c.Field, c.Was, state.get(c.Field))
	}
	latest := part.latest()
	for _, state := range part.states {
		sequel := newChange(c.Of, c.Field, state.get(c.Field), latest.get(c.Field))
		if !state.has(c.Field, c.Was) && !latest.has(c.Field, sequel.Was) && cache.hidesBadNews(sequel, latest) {
			f.changes = append(f.changes, changeTo(state))
			f.sequels[changeTo(state)] = sequel
			return
		}
	}
	if latest.has(c.Field, c.Was) {
		return
	}
	f.changes = append(f.changes, changeTo(latest))
	if part.isGone {
		f.sequels[changeTo(latest)] = Change{Of: c.Of, Field: FieldMaterial, Was: c.Of}
	}
}

// hidesBadNews reports whether a value that a follow-up replaced is adverse, so that other goods must still be told of
// it. sequel is the change from that value to the latest value.
func (cache *Cache) hidesBadNews(sequel Change, latest traits) bool {
	if sequel.Was == "" || sequel.Now == "" {
		return sequel.Now == ""
	}
	switch sequel.Field {
	case FieldNature, FieldTreatments:
		return sequel.Upgrade
	case FieldMaterial:
		return sequel.Upgrade && latest.has(FieldFineness, "")
	case FieldCountries, FieldProducer, FieldRefiner:
		return !cache.lateNews // version 2 keeps these in the screening of the whole lot
	case FieldOwnership, FieldProcessedIn, FieldCustomsOrigin, FieldExportedFrom:
		return true
	}
	return false
}
