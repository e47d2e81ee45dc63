package summary

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// This file has the concerns that goods get from their own revisions (SPEC.md, section 22.11).

// ByOwner is the ground of Amended for a revision, which any owner or the seller of the goods may have made.
const ByOwner = "owner"

// afterWork is the exposure of goods that were worked on. Their concern has no ground.
const afterWork = "work"

const monthLayout = "2006-01"

// RevisedMonth returns the start of the month of the revision that raised the concern, in Unix milliseconds. It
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

// addPieceRevisions adds the revisions of a piece, and of the pieces set in it, as concerns of the whole item.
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

// addRevisions adds the revisions in the history of a part.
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
	edits := r.edits()
	for n, e := range edits {
		for _, change := range e.changes() {
			if change.Now == "" {
				a.addRefill(part, r, change, edits[n:])
			} else if e.Amendment.IsRevision() {
				a.addRetraction(part, r, e.Amendment, change)
			}
		}
	}
}

// addRevision adds the note of a revision and the warning of its upgrades. It returns the changes that the reader of
// an item may see.
func (a *assessment) addRevision(part int, item *provenance.Item, revision *provenance.Amendment) Changes {
	changes := a.cache.changes.get(revision, ChangesOf)
	if id := revision.Event.Named[0].ID; id != item.ID && id != a.item.ID {
		changes = changes.filter(isShared)
	}
	a.add(part, Concern{Code: Amended, Ground: ByOwner, Detail: monthOfRevision(revision), Changes: changes}, revision.Event)
	a.addUpgrades(part, revision, changes.Upgrades())
	return changes
}

// addUpgrades warns of some upgrades of an amendment, if anybody can have relied on the record before it.
func (a *assessment) addUpgrades(part int, amendment *provenance.Amendment, upgrades Changes) {
	event := amendment.Event
	if len(upgrades) == 0 {
		return
	}
	c := Concern{Code: Upgraded, Ground: a.cache.exposures.get(event, exposure), Detail: monthOfRevision(amendment), Changes: upgrades}
	// The registrant's correction of grades raises no warning, so the same revision raises none.
	onlyCorrects := isAmendable(event) && !amendment.HadOtherOwner() && amendment.LeavesUnchanged(0)
	switch {
	case c.Ground == "":
		return
	case onlyCorrects, c.Ground == AfterDocument && a.cache.onlyRestamps(event, upgrades):
		c.Rank = Note
	case c.Ground == afterWork:
		c.Ground = ""
	}
	a.add(part, c, event)
}

// addRetraction warns if an exposed amendment takes back a country, or does what a downgrade does.
func (a *assessment) addRetraction(part int, r record, amendment *provenance.Amendment, change Change) {
	was, now := strings.Fields(change.Was), strings.Fields(change.Now)
	added := without(without(now, was...), untreated)
	var c Concern
	switch {
	case change.Field == FieldCountries && change.Was != "":
		c = Concern{Code: OriginCorrected, Detail: monthOfRevision(amendment), Was: Finding{Countries: was}, Found: Finding{Countries: now}}
	case change.Field == FieldNature && change.Was == name(custodyv1.Nature_NATURE_NATURAL):
		c = Concern{Code: Downgraded, Found: Finding{Nature: change.Now}}
	case change.Field == FieldTreatments && len(added) > 0:
		c = Concern{Code: Downgraded, Found: Finding{Treatments: added}}
	default:
		return
	}
	// Lines that were amended together share their history. The warning belongs to those that have the new value.
	hasValue := func(other record) bool {
		return slices.Contains(other.history.Amendments, amendment) && other.traits().has(change.Field, change.Now)
	}
	isOfOtherPart := !hasValue(r) && slices.ContainsFunc(r.all, hasValue)
	if !isOfOtherPart && a.cache.exposures.get(amendment.Event, exposure) != "" {
		a.add(part, c, amendment.Event)
	}
}

// addRefill compares a value that the first of some edits made unknown with the next value that the part was given.
func (a *assessment) addRefill(part int, r record, blanked Change, edits []edit) {
	by := edits[0].Amendment // it also answers for a value that a specify fills in
	var value string
	for _, e := range edits[1:] {
		if e.Amendment == by || !e.before.has(FieldMaterial, blanked.Of) {
			continue
		}
		if value = e.before.get(blanked.Field); value != "" {
			break
		}
		if value = e.after.get(blanked.Field); value != "" {
			by = e.Amendment
			break
		}
	}
	if present := r.traits(); value == "" && by.IsRevision() && present.has(FieldMaterial, blanked.Of) {
		value = present.get(blanked.Field)
	}
	if value == "" || value == blanked.Was {
		return
	}
	change := newChange(blanked.Of, blanked.Field, blanked.Was, value)
	a.addUpgrades(part, by, Changes{change}.Upgrades())
	a.addRetraction(part, r, by, change)
}

// edit is what an amendment did to one part.
type edit struct {
	provenance.Former
	before, after traits        // after is nil if the part was dropped
	became        *rules.Matter // likewise
}

func editOf(old provenance.Former) edit {
	a := old.Amendment
	e := edit{Former: old, before: traitsOfPart(a.Before, old.Line)}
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
	return e
}

func (e edit) changes() Changes {
	if e.after == nil {
		return nil
	}
	return e.before.changesTo(e.after)
}

// edits returns those of the amendments in the part's history that were not undone, by entry and line.
func (r record) edits() (list []edit) {
	var all []provenance.Former
	for _, c := range r.Components {
		all = append(all, c.Former()...)
	}
	compare := func(x, y provenance.Former) int {
		return cmp.Or(cmp.Compare(x.Amendment.Event.Index, y.Amendment.Event.Index), x.Line-y.Line)
	}
	all = slices.DeleteFunc(all, func(f provenance.Former) bool { return f.Unlisted || f.Amendment.IsUndone() })
	slices.SortFunc(all, compare)
	for _, old := range slices.CompactFunc(all, func(x, y provenance.Former) bool { return compare(x, y) == 0 }) {
		list = append(list, editOf(old))
	}
	return list
}

// isRevised reports whether the part's history has a revision, even an undone one.
func (r record) isRevised() bool {
	return slices.ContainsFunc(r.history.Amendments, (*provenance.Amendment).IsRevision)
}

// gainedMatter reports whether a revision gave the part matter that its earlier owners did not record.
func (r record) gainedMatter() bool {
	return r.isRevised() && slices.ContainsFunc(r.edits(), func(e edit) bool {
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
	})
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

// exposureOfItem is exposureBy for a revision of goods that are not amendable. It reads no other goods of the lot.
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
