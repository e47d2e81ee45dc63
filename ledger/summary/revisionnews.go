package summary

import (
	"slices"
	"sort"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
)

// This file has two jobs (SPEC.md, sections 22.11 and 24.7). A restatement must not end a warning that other goods
// raise, unless it agrees with that warning. A restatement must also not change, or disclose anything to, the summaries
// of former owners and of later records.

// despiteRevisions calls news, which tests whether an event or a finding raises a concern for a part. If it raises none
// for the part as recorded today, it is tried on each of the part's earlier goods. So an owner cannot end a warning by
// restating a diamond as a sapphire, but only by accepting the value that the warning gives.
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

// evaded returns the changes of an amendment in the part's registered lot that must still warn the part, although a
// later owner has restated the part since. Those are the changes whose old value the goods had just before such a
// restatement. A change no longer warns once a restatement has given the goods its new value.
//
// For example, a dealer amends the rest of a lot from Botswana to Russia. A buyer of that lot then restates its own
// share from Botswana to Canada. The buyer's goods no longer have the old value, but they keep the warning.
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

// goesBelow reports whether a change lowers the fineness of a metal, and a restatement leaves every part of that metal
// with a still lower fineness. The warning would then add nothing.
func goesBelow(revision *provenance.Amendment, c Change) bool {
	if c.Field != FieldFineness || c.Upgrade {
		return false
	}
	parts := slices.DeleteFunc(partTraits(revision.After), func(t traits) bool { return !t.has(FieldMaterial, c.Of) })
	mayBeAsFine := func(t traits) bool { return t.has(FieldFineness, "") || number(t.get(FieldFineness)) >= number(c.Now) }
	return len(parts) > 0 && !slices.ContainsFunc(parts, mayBeAsFine)
}

// staleBefore returns those changes of an amendment in a registered lot whose old value any part of the restated goods
// had just before the restatement.
func staleBefore(revision, amendment *provenance.Amendment, lot *provenance.Lot, changes Changes) Changes {
	isStale := map[Change]bool{}
	for _, part := range partTraits(revision.Before) {
		for _, c := range staleChanges(changes, amendment, lot, revision.Before, part, isPiece(revision.Before.Matter)) {
			isStale[c] = true
		}
	}
	return changes.filter(func(c Change) bool { return isStale[c] })
}

// laterRevision returns the changes of a seller's restatement that the buyer outside the ledger must be warned of. It
// applies to a restatement beyond the horizon, such as one after a repair, which the view of the sale does not show.
//
// Like a later correction or downgrade, the warning has only changes of the material, nature, treatments, countries and
// fineness, and no upgrades.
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

// onOwnRecord rewrites the changes of a later correction so that they start from the part's own values. The values that
// the correction replaced may come from a later owner's restatement, which the reader must not learn. A change of
// countries becomes the part's countries plus the added ones, and a change of a place loses its old value.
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

// matter returns the item's present matter. If the item's next amendment after the part's material left it is a
// restatement, matter returns the matter from before that restatement.
func (p point) matter() rules.Matter {
	if p.left != p.item.End() {
		if later := p.item.AmendedAfter(p.left); later.IsRevision() {
			return later.Before.Matter
		}
	}
	return p.item.Matter
}

// undone returns the item's undone restatements from before the part's material left the item.
func (p point) undone() []*provenance.Amendment {
	all := p.item.Undone()
	if p.left == p.item.End() {
		return all
	}
	return all[:sort.Search(len(all), func(i int) bool { return all[i].Event.Index > p.left })]
}

// revisedRecord is a predecessor, with its first restatement after a later record was tied to it.
type revisedRecord struct {
	item     *provenance.Item
	revision *provenance.Event
}

// unrevised returns a predecessor as it was before a restatement, together with what documents have said of the goods
// since. A seller can restate goods that somebody else has already registered as a trade-in, but must have no say in
// that new record.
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

	// Both views have today's stops. A stop does not pass on if it rests on a name or a number that only a
	// restatement gave.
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
		if c.Code == Downgraded { // the seller said this after the later record was made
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

// isNewNumber reports whether the predecessor's restatement, or a later amendment, gives the number in an advisory's
// detail.
func isNewNumber(key revisedRecord, detail string) bool {
	isMeant := func(id provenance.OutsideID) bool { return strings.TrimSpace(id.Issuer+" "+id.Number) == detail }
	return slices.ContainsFunc(key.item.EventsFrom(key.revision.Index), func(e *provenance.Event) bool {
		return e.Amendment() != nil && slices.ContainsFunc(e.Amendment().After.OutsideIDs, isMeant)
	})
}

// concealLaterNames removes the producer's name from each recall whose name only a restatement after the cut-off
// states. A former owner must not learn names from a later owner's record.
func (a *assessment) concealLaterNames() {
	var isLater memo[string, bool]
	for i, c := range a.found {
		isOfName := c.Code == Recalled && c.Detail != "item" && c.Detail != "document" && c.Detail != ""
		if isOfName && isLater.get(c.Detail, a.isLaterName) {
			a.found[i].Detail = "item"
		}
	}
}

// isLaterName reports whether a restatement after the cut-off states a recalled name that the view does not have.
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
