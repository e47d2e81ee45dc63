package summary

import (
	"cmp"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// ownFields describe one item of a lot. Other goods neither share them nor may learn them.
var ownFields = []Field{FieldForm, FieldCount, FieldTotalWeight, FieldNumbers}

func isShared(c Change) bool { return !slices.Contains(ownFields, c.Field) }

// addAmendments adds the amendments of a part, and those of the rest of its lots.
func (a *assessment) addAmendments(part int, r record) {
	var own []*provenance.Amendment
	var last []stage // of each amended lot
	for _, s := range slices.Backward(r.stages) {
		own = append(own, s.amendments()...)
		if s.Lot != nil && len(s.Lot.Amendments) > 0 && !slices.ContainsFunc(last, func(o stage) bool { return o.Lot == s.Lot }) {
			last = append(last, s)
		}
	}
	for _, s := range last {
		for _, amendment := range s.Lot.Amendments {
			switch {
			case !slices.Contains(own, amendment):
				a.addLotAmendment(part, r, s, amendment)
			case amendment.IsRevision(): // see addRevisions
			case r.Item.Matter.Form == custodyv1.Form_FORM_PIECE || slices.Contains(r.history.Amendments, amendment):
				a.addAmendment(part, r, amendment)
			}
		}
	}
}

func (a *assessment) addAmendment(part int, r record, amendment *provenance.Amendment) {
	event := amendment.Event
	changes := a.cache.changes.get(amendment, ChangesOf)
	if event.Named[0].ID != r.Item.ID {
		changes = a.cache.sharedOf(changes)
	}
	a.add(part, Concern{Code: Amended, At: event.RecordedAt, Changes: changes}, event)
	if r.avoidedKimberley(amendment) {
		a.add(part, Concern{Code: Upgraded, Ground: AtBorder, At: event.RecordedAt, Changes: changes}, event)
	}
	ground := a.cache.exposures.get(event, exposure)
	if ground == "" {
		return
	}
	upgrades := a.cache.upgradesOf(changes)
	if slices.Contains(r.history.Amendments, amendment) {
		upgrades = append(upgrades, r.refilled(changes)...)
	}
	if len(upgrades) > 0 {
		c := Concern{Code: Upgraded, Ground: ground, At: event.RecordedAt, Changes: upgrades}
		if ground == AfterDocument && a.cache.onlyRestamps(event, upgrades) {
			c.Rank = Note
		}
		a.add(part, c, event)
	}
	for _, c := range changes {
		if c.Field == FieldCountries && c.Was != "" && c.Now != "" && slices.Contains(r.history.Amendments, amendment) {
			was, now := Finding{Countries: strings.Fields(c.Was)}, Finding{Countries: strings.Fields(c.Now)}
			a.add(part, Concern{Code: OriginCorrected, At: event.RecordedAt, Was: was, Found: now}, event)
		}
	}
}

// refilled returns the upgrades from a value that a change made unknown to the value that the part has been given since.
func (r record) refilled(changes Changes) (list Changes) {
	present := r.traits()
	for _, c := range changes {
		if c.Now == "" && !c.Upgrade && present.has(FieldMaterial, c.Of) {
			if refill := newChange(c.Of, c.Field, c.Was, present.get(c.Field)); refill.Upgrade {
				list = append(list, refill)
			}
		}
	}
	return list
}

func (r record) traits() traits {
	if r.Line == 0 {
		return traitsOf(r.Matter, r.Description(), 0)
	}
	return traitsOf(r.Matter, r.Description(), max(r.Item.Matter.Count, 1))
}

// addLotAmendment warns if a part still has values that an amendment replaced in another item of its lot.
// The stage is the part's last in that lot.
func (a *assessment) addLotAmendment(part int, r record, s stage, amendment *provenance.Amendment) {
	followed := a.cache.followed.get(amendment, a.cache.followChanges)
	changes := followed.changes
	if amendment.LeavesUnchanged(0) { // as with a correction, the description is that of one item
		changes = changes.filter(func(c Change) bool { return slices.Contains(keptFields, c.Field) })
	}
	whole := provenance.Record{Matter: point{s.Item, s.left}.matter()}
	whole.Described, _ = s.DescribedBefore(s.left)
	stale := staleChanges(changes, amendment, s.Lot, whole, r.traits(), r.Line > 0)
	if evaded := a.evaded(r, s, amendment, changes); len(evaded) > 0 {
		isStale := map[Change]bool{}
		for _, c := range append(evaded, stale...) {
			isStale[c] = true
		}
		stale = changes.filter(func(c Change) bool { return isStale[c] })
	}
	if len(stale) > 0 {
		a.add(part, Concern{Code: LotAmended, Changes: followed.withSequels(stale)}, amendment.Event)
	}
}

// staleChanges returns those changes of an amendment whose old values a part of another item of the lot still has.
func staleChanges(
	changes Changes, amendment *provenance.Amendment, of *provenance.Lot, whole provenance.Record, present traits, isLine bool,
) Changes {
	lot := of.Registered.Described
	if first := of.Registered.AmendedAfter(amendment.Event.Index); first.HadOtherOwner() {
		lot = first.Before.Described // a buyer of the rest does not speak for the lot
	}
	whole.ProcessedIn = cmp.Or(whole.ProcessedIn, lot.ProcessedIn)
	whole.CustomsOrigin = cmp.Or(whole.CustomsOrigin, lot.CustomsOrigin)
	whole.ExportedFrom = cmp.Or(whole.ExportedFrom, lot.ExportedFrom)
	return changes.filter(func(c Change) bool {
		switch {
		case !isShared(c), c.Field == FieldHSCode, c.Field == FieldPartsList, c.Field == FieldWeight && !isLine:
			return false
		case c.Field == FieldMaterial && (c.Was == "" || c.Now == ""):
			sameBill := isLine && len(whole.Matter.Bill) == len(amendment.Before.Matter.Bill)
			return sameBill && (c.Was == "" || present.has(FieldMaterial, c.Was))
		case c.Was == "" && (c.Field != FieldTreatments || c.Now == untreated): // a gap says nothing false
			return false
		case c.Of == "":
			return itemTraits(whole).has(c.Field, c.Was)
		}
		return present.has(FieldMaterial, c.Of) && present.has(c.Field, c.Was)
	})
}
