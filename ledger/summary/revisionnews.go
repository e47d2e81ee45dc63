package summary

import (
	"slices"
	"sort"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
)

// This file keeps a revision from ending the warnings that other goods raise, and from reaching goods that it is not
// about (SPEC.md, section 22.11).

// despiteRevisions returns what some news says against the part or else against a record that a revision of the part
// replaced. So a revision ends a warning only by adopting what the warning says.
func (r record) despiteRevisions(news func(record) (Concern, bool)) (Concern, bool) {
	if c, ok := news(r); ok || !r.isRevised() {
		return c, ok
	}
	for _, goods := range r.revised.earlier {
		earlier := r
		earlier.Matter = goods
		c, ok := news(earlier)
		if !ok {
			continue
		}
		c.Changes = c.Changes.filter(func(change Change) bool {
			return !slices.ContainsFunc(r.revised.stated, func(t traits) bool { return t.adopts(change) })
		})
		isOtherMaterial := MaterialOf(goods) != MaterialOf(r.Matter)
		if len(c.Changes) > 0 || c.Code == TreatmentFound && isOtherMaterial {
			return c, true
		}
	}
	return Concern{}, false
}

// adopts reports whether a part has the new value of a change.
func (t traits) adopts(c Change) bool {
	if c.Field == FieldTreatments {
		return len(without(strings.Fields(c.Now), strings.Fields(t.get(c.Field))...)) == 0
	}
	return t != nil && t.has(c.Field, c.Now)
}

// evaded returns the changes of a lot's amendment that were stale until a later owner's revision of the part, which
// did not adopt them.
func (a *assessment) evaded(r record, s stage, amendment *provenance.Amendment, changes Changes) (stale Changes) {
	for _, stage := range r.stages {
		for _, revision := range stage.amendments() {
			if !revision.IsRevision() || revision.SpeaksOfLot() || revision.Event.Index < amendment.Event.Index {
				continue
			}
			pair := [...]*provenance.Amendment{amendment, revision}
			stale = append(stale, a.cache.stale.get(pair, func([2]*provenance.Amendment) Changes {
				return staleBefore(revision, amendment, s.Lot, changes)
			})...)
			made := a.cache.changes.get(revision, ChangesOf)
			adopted := map[trait]bool{}
			for _, c := range made {
				adopted[trait{c.Field, c.Now}] = true
			}
			stale = stale.filter(func(c Change) bool { return !adopted[trait{c.Field, c.Now}] && !goesBelow(revision, c) })
		}
	}
	return stale
}

// goesBelow reports whether a change lowers the fineness of a metal, and a revision leaves all of that metal lower still.
func goesBelow(revision *provenance.Amendment, c Change) bool {
	if c.Field != FieldFineness || c.Upgrade {
		return false
	}
	parts := slices.DeleteFunc(partTraits(revision.After), func(t traits) bool { return !t.has(FieldMaterial, c.Of) })
	mayBeAsFine := func(t traits) bool { return t.has(FieldFineness, "") || number(t.get(FieldFineness)) >= number(c.Now) }
	return len(parts) > 0 && !slices.ContainsFunc(parts, mayBeAsFine)
}

// staleBefore returns the changes of a lot's amendment that were stale for any part just before a revision.
func staleBefore(revision, amendment *provenance.Amendment, lot *provenance.Lot, changes Changes) Changes {
	isStale := map[Change]bool{}
	for _, part := range partTraits(revision.Before) {
		for _, c := range staleChanges(changes, amendment, lot, revision.Before, part, isPiece(revision.Before.Matter)) {
			isStale[c] = true
		}
	}
	return changes.filter(func(c Change) bool { return isStale[c] })
}

// laterRevision returns what a seller's revision says against the view of its sale, which hides the revision after a repair.
// Like a later correction or downgrade, it tells only of the nature, treatments and countries, and of lower fineness.
func (r record) laterRevision(revision *provenance.Amendment) Changes {
	if !revision.IsRevision() || revision.IsUndone() || revision.SpeaksOfLot() {
		return nil
	}
	if revision.Event.Named[0].ID != r.Item.ID || slices.Contains(r.Item.Amendments, revision) {
		return nil
	}
	if !r.Item.EndsWithSaleBy(revision.Event.Party) {
		return nil
	}
	present := r.traits()
	followed := r.cache.followed.get(revision, r.cache.followChanges)
	news := followed.changes.filter(func(c Change) bool {
		isNews := slices.Contains([]Field{FieldMaterial, FieldNature, FieldTreatments, FieldCountries, FieldFineness}, c.Field)
		wasStated := c.Was != "" || c.Field == FieldTreatments
		return isNews && wasStated && !c.Upgrade && present.has(FieldMaterial, c.Of) && present.has(c.Field, c.Was)
	})
	return followed.withSequels(news)
}

// onOwnRecord returns the changes of a later correction without the values that it built on, which may be those of a
// later owner's revision. The added countries go with the part's own, and the old places are left out.
func (r record) onOwnRecord(changes Changes) (list Changes) {
	own := r.traits()
	for _, c := range changes {
		was := own.get(c.Field)
		if c.Field == FieldCountries && c.Now != "" {
			added := without(strings.Fields(c.Now), strings.Fields(c.Was)...)
			c.Now = strings.Join(union(strings.Fields(was), added...), " ")
		}
		c.Was = was
		if c.Now != was {
			list = append(list, c)
		}
	}
	return list
}

// matter returns the item's matter of today, or that before its first revision after the part's matter left it.
func (p point) matter() rules.Matter {
	if p.left != p.item.End() {
		if later := p.item.AmendedAfter(p.left); later.IsRevision() {
			return later.Before.Matter
		}
	}
	return p.item.Matter
}

// undone returns the item's undone revisions from before the matter left it.
func (p point) undone() []*provenance.Amendment {
	all := p.item.Undone()
	if p.left == p.item.End() {
		return all
	}
	return all[:sort.Search(len(all), func(i int) bool { return all[i].Event.Index > p.left })]
}

// revisedRecord is an earlier record, with its first revision after a later record was tied to it.
type revisedRecord struct {
	item     *provenance.Item
	revision *provenance.Event
}

// unrevised returns an earlier record from before a revision, with what documents have said of the goods since.
// A seller can revise goods that somebody else has registered as a trade-in, and has no say in that record.
func (cache *Cache) unrevised(key revisedRecord) earlierRecord {
	view := key.item.BeforeRevision(key.revision)
	then, today := cache.earlierRecord(view), cache.earlierRecord(key.item)
	all := earlierRecord{parts: slices.Clone(then.parts)}
	before := assessment{item: view, records: cache.readOwn(view)}
	producers := producersOf(before.records)

	// Today's parts add only the names that later documents state.
	for n, r := range cache.readOwn(key.item) {
		var stated provenance.Mentions
		for _, d := range r.history.Documents {
			if d.Index > key.revision.Index {
				stated = provenance.UnionOf(stated, d.Mentions(), provenance.MentionsOf(provenance.Stated(d.Attest)))
			}
		}
		producers = slices.Concat(producers, stated.Producers, stated.Refiners)
		part := earlierPart{material: today.parts[n].material, isMetal: today.parts[n].isMetal, isRevised: true}
		for _, o := range today.parts[n].origins {
			unstated := o.firm.Without(stated)
			part.origins = append(part.origins, earlierOrigin{metal: o.metal, isMain: o.isMain, firm: o.firm.Without(unstated)})
		}
		all.parts = append(all.parts, part)
	}

	// Both have today's stops, of which some may rest on a name or a number that only a revision gave.
	passes := func(c Concern) bool {
		switch {
		case c.Past || c.Via != "":
			return true
		case c.Code == Recalled && c.Detail != "item" && c.Detail != "document":
			return hasProducer(producers, c.Detail)
		case c.Code == StolenNumber:
			return !isNewNumber(key, c.Detail) || before.hasNumber(c.Detail)
		}
		return true
	}
	all.concerns = then.concerns.Filter(passes)
	for _, c := range today.concerns.Filter(passes) {
		if c.Code == Downgraded { // the seller's own word, which is too late for that record
			continue
		}
		if slices.ContainsFunc(then.concerns, func(known Concern) bool { return known.covers(c) }) {
			continue
		}
		if c.Part > 0 {
			c.Part += len(then.parts)
		}
		all.concerns = append(all.concerns, c)
	}
	return all
}

// producersOf returns the producers and refiners in the own history of some parts, without those of late news.
func producersOf(records []record) (names []string) {
	for _, r := range records {
		for _, o := range r.Origins {
			names = slices.Concat(names, o.Ever.Producers, o.Ever.Refiners)
		}
		for _, refining := range r.course.refinings {
			names = append(names, refining.name)
		}
	}
	return names
}

// hasProducer reports whether some names have a producer under any spelling.
func hasProducer(names []string, producer string) bool {
	wanted := advisory.ProducerKeys(producer)
	return slices.ContainsFunc(names, func(name string) bool {
		keys := advisory.ProducerKeys(name)
		return keys[0] == wanted[0] || keys[1] == wanted[1]
	})
}

// isNewNumber reports whether the revision of a record, or a later one, gives the number in an advisory's detail.
func isNewNumber(key revisedRecord, detail string) bool {
	isMeant := func(id provenance.OutsideID) bool { return strings.TrimSpace(id.Issuer+" "+id.Number) == detail }
	return slices.ContainsFunc(key.item.EventsFrom(key.revision.Index), func(e *provenance.Event) bool {
		return e.Amendment() != nil && slices.ContainsFunc(e.Amendment().After.OutsideIDs, isMeant)
	})
}

// concealLaterNames takes the name out of each recall that reaches a view only by a revision which the view lacks.
func (a *assessment) concealLaterNames() {
	var isLater memo[string, bool]
	for i, c := range a.found {
		isOfName := c.Code == Recalled && c.Detail != "item" && c.Detail != "document" && c.Detail != ""
		if isOfName && isLater.get(c.Detail, a.isLaterName) {
			a.found[i].Detail = "item"
		}
	}
}

// isLaterName reports whether a revision after the cut-off states a recalled name that the view does not have.
func (a *assessment) isLaterName(name string) bool {
	items := map[*provenance.Item]bool{a.item: true}
	for _, r := range a.records {
		if slices.ContainsFunc(r.late.concerns, func(c Concern) bool { return c.Code == Recalled && c.Detail == name }) {
			return false
		}
		for at := r.Item; at != nil && !items[at]; at = at.Piece {
			items[at] = true
		}
	}
	var stated []string
	for item := range items {
		for _, e := range item.EventsFrom(item.End()) {
			if revision := e.Amendment(); revision.IsRevision() {
				stated = addNames(stated, revision.After.Matter)
			}
		}
	}
	return len(stated) > 0 && hasProducer(stated, name) && !hasProducer(producersOf(a.records), name)
}

// addNames adds the producers and refiners of goods to an ascending set.
func addNames(names []string, m rules.Matter) []string {
	for _, c := range m.Origin {
		names = union(names, c.Producer, c.Refiner)
	}
	for _, line := range m.Bill {
		names = addNames(names, line)
	}
	return names
}
