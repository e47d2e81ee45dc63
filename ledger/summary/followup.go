package summary

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger/provenance"
)

// This file keeps the warnings of an amendment up to date when its party amends the item again (SPEC.md, section 22.11).

// followedChanges are the changes of an amendment, with the values that its follow-ups have left.
type followedChanges struct {
	changes Changes
	// sequels has the step to the latest value for each change that keeps its own, because that is bad news.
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

// followUps returns the next amendments of the same item that speak to the same readers. It returns nil unless the
// amendment or one of those is a revision.
func followUps(first *provenance.Amendment) []*provenance.Amendment {
	all := first.Event.Named[0].Amendments
	later := all[slices.Index(all, first)+1:]
	speaksToOthers := func(a *provenance.Amendment) bool {
		return a.Event.Party != first.Event.Party || a.SpeaksOfLot() != first.SpeaksOfLot()
	}
	if end := slices.IndexFunc(later, speaksToOthers); end >= 0 {
		later = later[:end]
	}
	if !first.IsRevision() && !slices.ContainsFunc(later, (*provenance.Amendment).IsRevision) {
		return nil
	}
	return later
}

// followChanges brings the changes of an amendment, which must not be undone, up to date.
func (cache *Cache) followChanges(first *provenance.Amendment) followedChanges {
	changes, later := cache.changes.get(first, ChangesOf), followUps(first)
	if len(later) == 0 {
		return followedChanges{changes: changes}
	}
	f := followedChanges{sequels: map[Change]Change{}}
	outcomes := outcomesOf(first, later)
	for _, c := range changes {
		if len(outcomes[c]) == 0 { // such as an added line
			f.changes = append(f.changes, c)
			continue
		}
		latest := outcomes[c][0]
		outcomes[c] = outcomes[c][1:]
		sequel := newChange(c.Of, c.Field, c.Now, latest.get(c.Field))
		switch {
		case latest.has(c.Field, c.Now):
			f.changes = append(f.changes, c)
		case cache.hidesBadNews(sequel, latest):
			f.changes = append(f.changes, c)
			f.sequels[c] = sequel
		case !latest.has(c.Field, c.Was):
			f.changes = append(f.changes, newChange(c.Of, c.Field, c.Was, sequel.Now))
		}
	}
	return f
}

// outcomesOf returns, for each change of an amendment, the latest values of the parts or the item that had the change.
func outcomesOf(first *provenance.Amendment, later []*provenance.Amendment) map[Change][]traits {
	outcomes := map[Change][]traits{}
	for _, c := range itemTraits(first.Before).changesTo(itemTraits(first.After)) {
		outcomes[c] = []traits{itemTraits(later[len(later)-1].After)}
	}
	for n, before := range partTraits(first.Before) {
		line, ok := continuation(first, n+1)
		if !ok {
			continue
		}
		after := traitsOfPart(first.After, line)
		record := first.After
		for _, next := range later {
			nextLine, continues := continuation(next, max(line, 1))
			if lostLine := len(next.Before.Matter.Bill) < len(record.Matter.Bill); lostLine || !continues {
				break
			}
			record, line = next.After, nextLine
		}
		latest := traitsOfPart(record, line)
		for _, c := range before.changesTo(after) {
			outcomes[c] = append(outcomes[c], latest)
			if c.Upgrade { // ChangesOf excuses the recount of a parcel
				c.Upgrade = false
				outcomes[c] = append(outcomes[c], latest)
			}
		}
	}
	return outcomes
}

// continuation returns the line that a part, counted from 1, is after an amendment. The line 0 stands for loose goods.
func continuation(a *provenance.Amendment, part int) (line int, ok bool) {
	before, after := a.Before.Matter, a.After.Matter
	switch {
	case !isPiece(after):
		return 0, len(before.Bill) <= 1
	case !isPiece(before):
		return 1, len(after.Bill) == 1
	}
	line = a.LineAfter(part)
	if line == 0 || part > len(before.Bill) {
		return 0, false
	}
	// A plain amendment may have moved its lines.
	return line, a.IsRevision() || MaterialOf(before.Bill[part-1]) == MaterialOf(after.Bill[line-1])
}

// hidesBadNews reports whether other goods must still be told of the value that a follow-up replaced.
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
		return !cache.LateNews // version 2 keeps these in the screening of the whole lot
	case FieldOwnership, FieldProcessedIn, FieldCustomsOrigin, FieldExportedFrom:
		return true
	}
	return false
}
