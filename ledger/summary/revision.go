package summary

import (
	"slices"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// This file has the concerns that goods get from their own restatements (SPEC.md, section 22.11).

// ByOwner is the ground of Amended for a restatement, which any owner or the seller of the goods may have made.
const ByOwner = "owner"

// afterWork is the exposure of goods that were worked on. Their concern has no ground.
const afterWork = "work"

const monthLayout = "2006-01"

// RevisedMonth returns the start of the month of the restatement that raised the concern, in Unix milliseconds. It
// returns 0 for all other concerns. The month stands in Detail, because readers take At for a day.
func (c Concern) RevisedMonth() uint64 {
	if c.Code != Amended && c.Code != Upgraded && c.Code != OriginCorrected {
		return 0
	}
	month, err := time.Parse(monthLayout, c.Detail)
	if err != nil {
		return 0
	}
	return uint64(max(0, month.UnixMilli()))
}

func monthOfRevision(revision *provenance.Amendment) string {
	return time.UnixMilli(int64(revision.Event.RecordedAt)).UTC().Format(monthLayout)
}

// addPieceRevisions adds the restatements of a piece, and of the pieces set in it, as concerns of the whole item.
func (a *assessment) addPieceRevisions(piece *provenance.Item) {
	if !isPiece(piece.Matter) {
		return
	}
	for _, revision := range piece.Amendments {
		if revision.IsRevision() {
			a.addRevision(0, piece, revision)
		}
	}
	for _, child := range piece.Children {
		a.addPieceRevisions(child)
	}
}

// addRevisions adds the concerns of the restatements in the history of a part.
func (a *assessment) addRevisions(part int, r record) {
	if !r.isRevised() {
		return
	}
	for _, revision := range r.history.Amendments {
		if !revision.IsRevision() || revision.IsUndone() {
			continue
		}
		changes := a.addRevision(part, r.Item, revision)
		if r.avoidedKimberley(revision) {
			a.add(part, Concern{Code: Upgraded, Ground: AtBorder, Detail: monthOfRevision(revision), Changes: changes}, revision.Event)
		}
	}

	// Lines that were amended together share their history, so many edits may have the same change.
	seen := map[madeChange]bool{}
	for _, made := range r.madeChanges() {
		if seen[made] {
			continue
		}
		seen[made] = true
		if made.isRefill {
			a.addUpgrades(part, made.by, Changes{made.Change}.Upgrades())
		}
		a.addRetraction(part, r, made)
	}
}

// addRevision adds the note of a restatement and the warning of its upgrades. It returns the changes that the summary's
// reader may see.
func (a *assessment) addRevision(part int, item *provenance.Item, revision *provenance.Amendment) Changes {
	changes := a.cache.changes.get(revision, ChangesOf)
	if id := revision.Event.Named[0].ID; id != item.ID && id != a.item.ID {
		changes = a.cache.sharedOf(changes)
	}
	a.add(part, Concern{Code: Amended, Ground: ByOwner, Detail: monthOfRevision(revision), Changes: changes}, revision.Event)
	a.addUpgrades(part, revision, a.cache.upgradesOf(changes))
	return changes
}

// addUpgrades warns of some upgrades of an amendment, if anybody can have relied on the record before it.
func (a *assessment) addUpgrades(part int, amendment *provenance.Amendment, upgrades Changes) {
	event := amendment.Event
	if len(upgrades) == 0 {
		return
	}
	c := Concern{Code: Upgraded, Ground: a.cache.exposures.get(event, exposure), Detail: monthOfRevision(amendment), Changes: upgrades}
	// The registrant could correct the grades without a warning, so a restatement that does no more gets only a note.
	onlyCorrects := isAmendable(event) && !amendment.HadOtherOwner() && amendment.LeavesUnchanged(0)
	raisesOnlyWeight := !slices.ContainsFunc(upgrades, func(c Change) bool { return c.Field != FieldWeight })
	takesBackSizing := raisesOnlyWeight && amendment.StaysWithinOwnLoss()
	switch {
	case c.Ground == "":
		return
	case onlyCorrects, takesBackSizing, c.Ground == AfterDocument && a.cache.onlyRestamps(event, upgrades):
		c.Rank = Note
	}
	if c.Ground == afterWork {
		c.Ground = ""
	}
	a.add(part, c, event)
}

// retraction returns the warning of a change that replaces a country, takes back the nature "natural", or adds a
// treatment. ok is false for any other change.
func (made madeChange) retraction() (c Concern, ok bool) {
	amendment, change := made.by, made.Change
	was, now := strings.Fields(change.Was), strings.Fields(change.Now)
	added := without(without(now, was...), untreated)
	switch {
	case change.Field == FieldCountries && change.Was != "":
		c = Concern{Code: OriginCorrected, Detail: monthOfRevision(amendment), Was: Finding{Countries: was}, Found: Finding{Countries: now}}
	case change.Field == FieldNature && change.Was == name(custodyv1.Nature_NATURE_NATURAL):
		c = Concern{Code: Downgraded, Found: Finding{Nature: change.Now}}
	case change.Field == FieldTreatments && len(added) > 0:
		c = Concern{Code: Downgraded, Found: Finding{Treatments: added}}
	default:
		return c, false
	}
	return c, true
}

// addRetraction adds the warning of a retraction, if somebody may have relied on the record before its amendment.
func (a *assessment) addRetraction(part int, r record, made madeChange) {
	amendment, change := made.by, made.Change
	c, ok := made.retraction()
	if !ok {
		return
	}
	// Lines that were amended together share their history. The warning belongs to those that have the new value.
	hasValue := func(other record) bool {
		return slices.Contains(other.history.Amendments, amendment) && other.revised.traits.has(change.Field, change.Now)
	}
	isOfOtherPart := !hasValue(r) && a.hasValue.get(made, func(madeChange) bool { return slices.ContainsFunc(r.all, hasValue) })
	if !isOfOtherPart && a.cache.exposures.get(amendment.Event, exposure) != "" {
		a.add(part, c, amendment.Event)
	}
}

// isRevised reports whether the part's history has a restatement, even an undone one.
func (r record) isRevised() bool {
	return r.revised.traits != nil
}

// gainsMatter reports whether the edit gave the part more or other material than its earlier owners had recorded. The
// chain of owners then has a gap. Goods that are still amendable have no earlier owners to contradict.
func (e *edit) gainsMatter() bool {
	switch {
	case isAmendable(e.Amendment.Event) || e.KeepsDates():
		return false
	case isPiece(e.Amendment.Before.Matter) != isPiece(e.Amendment.After.Matter):
		return true
	case e.became == nil:
		return false
	}
	isFiner := number(e.after.get(FieldFineness)) > number(e.before.get(FieldFineness))
	return e.became.Mass > e.Matter.Mass || isFiner || MaterialOf(*e.became) != MaterialOf(e.Matter)
}

// withGaps returns chains that say that some owners are unknown.
func withGaps(chains []Chain) (list []Chain) {
	for _, c := range chains {
		c.Gap = true
		list = addChains(list, c)
	}
	return list
}

// isAmendable reports whether the first item of an event could have a plain amendment then.
func isAmendable(event *provenance.Event) bool {
	return slices.ContainsFunc(event.Changes.Items, func(i rules.Item) bool { return i.ID == event.Named[0].ID && i.Amendable })
}

// exposureOfItem is exposureBy for a restatement of goods that are not amendable. It looks only at the item and its
// ancestors, and not at other goods of the registered lot.
func exposureOfItem(revision *provenance.Amendment, isReliedOn func(*provenance.Attestation) bool) string {
	item := revision.Event.Named[0]
	isWorked, isDivided := item.Lot == nil, !item.Begins()
	for _, e := range item.Events[1 : len(item.Events)-len(item.EventsFrom(revision.Event.Index))] {
		_, works := e.Body.(*custodyv1.Transform)
		isWorked = isWorked || works
		isDivided = isDivided || len(e.Made) > 0
	}
	switch {
	case revision.HadOtherOwner():
		return AfterSale
	case isWorked:
		return afterWork
	case isDivided:
		return AfterSplit
	case slices.ContainsFunc(item.Attestations, isReliedOn):
		return AfterDocument
	}
	return ""
}

func isPiece(m rules.Matter) bool { return m.Form == custodyv1.Form_FORM_PIECE }
