package provenance

import (
	"math/bits"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// This file decides which documents each part keeps in a restatement (SPEC.md, section 19.12). The names in the code
// call a restatement a revision.

// revised holds the values that a restatement has and a plain amendment lacks.
type revised struct {
	oldLines []int // the old number of each line that was not dropped, ascending
	// effects has the effect on the goods as a whole, followed by the effect on each line of the old bill.
	effects []effect

	// Only a recorded restatement has the fields below. The result of PreviewRevision lacks them.
	described     Described // the item's own description before the restatement, which an undo restores
	undoneBy      *Event
	hadOtherOwner bool
}

// effect is what a restatement does to the documents of a part. A greater effect keeps more documents.
type effect uint8

const (
	endsDocuments effect = iota
	keepsOriginDocuments
	keepsAllDocuments
)

// PreviewRevision returns the amendment that a restatement would make. The amendment has no Event. The bills of before
// and after leave out set items.
func PreviewRevision(before, after *custodyv1.ItemRegister, dropped []*custodyv1.DroppedLine) *Amendment {
	return RevisionBetween(RecordOf(before), RecordOf(after), dropped)
}

// RevisionBetween is PreviewRevision for two records. A record may lack the descriptions of its lines, which
// [Amendment.KeepsOriginOf] does not depend on.
func RevisionBetween(before, after Record, dropped []*custodyv1.DroppedLine) *Amendment {
	r := &revised{effects: make([]effect, 1+len(before.Matter.Bill))}
	a := &Amendment{Before: before, After: after, revised: r}
	for line := 1; line <= len(before.Matter.Bill) && len(r.oldLines) < len(after.Matter.Bill); line++ {
		if !slices.ContainsFunc(dropped, func(d *custodyv1.DroppedLine) bool { return int(d.GetLine()) == line }) {
			r.oldLines = append(r.oldLines, line)
			r.effects[line] = a.effectOnLine(line, len(r.oldLines))
		}
	}
	r.effects[0] = a.effectOnWhole()
	return a
}

// IsRevision reports whether the amendment is a restatement, and not a plain amendment. The receiver may be nil.
func (a *Amendment) IsRevision() bool { return a != nil && a.revised != nil }

// IsUndone reports whether the amendment is a restatement that was undone. The values that it stated then count only in
// screening.
func (a *Amendment) IsUndone() bool { return a.IsRevision() && a.revised.undoneBy != nil }

// HadOtherOwner reports whether the amendment is a restatement of goods that somebody other than the restating party
// had owned before. Owners of the goods that the item was parted from count too.
func (a *Amendment) HadOtherOwner() bool { return a.IsRevision() && a.revised.hadOtherOwner }

// SpeaksOfLot reports whether a recorded amendment can raise warnings for the other goods of its registered lot. A
// restatement can do so only if the goods never had another owner, because a buyer must have no say in other buyers'
// records.
func (a *Amendment) SpeaksOfLot() bool { return a.Event.Named[0].Lot != nil && !a.HadOtherOwner() }

// StaysWithinOwnLoss reports whether a recorded restatement only takes back weight that its own party had recorded as
// lost, as after sizing a ring. The loss must have made the item's previous version, and the owners must not have
// changed since. Neither a line nor the piece may become heavier than it was before the loss.
func (a *Amendment) StaysWithinOwnLoss() bool {
	item := a.Event.Named[0]
	work := item.versionAt(a.Event.Index - 1).event
	body, _ := work.Body.(*custodyv1.Transform)
	if !a.IsRevision() || body.GetLineLoss() == nil || work.Party != a.Event.Party {
		return false
	}
	spans := item.graph.Holders(item)
	isSameOwner := func(x, y rules.Share) bool { return x.Owner.Equal(y.Owner) }
	for n := 1; n < len(spans); n++ {
		isBetween := work.Index < spans[n].From.Index && spans[n].From.Index < a.Event.Index
		if isBetween && !slices.EqualFunc(spans[n-1].Title, spans[n].Title, isSameOwner) {
			return false
		}
	}
	was, now := item.versionAt(work.Index-1).matter, a.After.Matter
	hasSameLines := len(a.revised.oldLines) == len(was.Bill) && now.Count == was.Count
	isNoHeavier := func(line, old rules.Line) bool { return line.Mass <= old.Mass }
	return hasSameLines && now.Mass <= was.Mass && slices.EqualFunc(now.Bill, was.Bill, isNoHeavier)
}

// KeepsOriginOf reports whether a part keeps its origin documents. oldLine numbers the bill before the amendment,
// from 1. The value 0 stands for loose goods, or for all of a piece.
func (a *Amendment) KeepsOriginOf(oldLine int) bool {
	return a.effectOn(oldLine) >= keepsOriginDocuments
}

// LeavesUnchanged reports whether a part keeps all its documents. oldLine is as for KeepsOriginOf. A part that only
// gains a treatment counts as unchanged, and so does an item that only gets another description. A downgrade or a
// correction could make those changes, and would end no document either.
func (a *Amendment) LeavesUnchanged(oldLine int) bool {
	return a.effectOn(oldLine) == keepsAllDocuments
}

// LineAfter returns the new number of a line of the old bill, or 0 if the line was dropped.
func (a *Amendment) LineAfter(oldLine int) int {
	switch {
	case a.IsRevision():
		return slices.Index(a.revised.oldLines, oldLine) + 1
	case oldLine > len(a.After.Matter.Bill):
		return 0
	}
	return oldLine
}

// lineBefore returns the old number of a line of the new bill, or 0 if a restatement added the line.
func (a *Amendment) lineBefore(newLine int) int {
	switch {
	case !a.IsRevision():
		return newLine
	case newLine < 1 || newLine > len(a.revised.oldLines):
		return 0
	}
	return a.revised.oldLines[newLine-1]
}

// effectOn returns the effect on a line of the old bill or, for 0, on the goods as a whole. A plain amendment keeps
// only the documents of lines that stay the same, at the same position.
func (a *Amendment) effectOn(oldLine int) effect {
	switch {
	case a.IsRevision() && oldLine >= 0 && oldLine < len(a.revised.effects):
		return a.revised.effects[oldLine]
	case a.hasSameLine(oldLine, oldLine):
		return keepsAllDocuments
	}
	return endsDocuments
}

// effectOnLine returns the effect of a restatement on a line that is not dropped.
func (a *Amendment) effectOnLine(oldLine, newLine int) effect {
	before, after := a.Before.Matter, a.After.Matter
	was := before.Bill[oldLine-1]
	if was.Mass == 0 && after.Count > max(before.Count, 1) { // more pieces would hold more of the unweighed material
		return endsDocuments
	}
	e := effectOnMatter(was, after.Bill[newLine-1])
	if before.Count != after.Count || !proto.Equal(a.Before.lineDescription(oldLine), a.After.lineDescription(newLine)) {
		return min(e, keepsOriginDocuments)
	}
	return e
}

// effectOnWhole returns the effect on loose goods. For a piece it returns the worst effect on any part.
func (a *Amendment) effectOnWhole() effect {
	before, after := a.Before.Matter, a.After.Matter
	switch {
	case isPiece(before) != isPiece(after), !a.keepsReportNumbers():
		return endsDocuments
	case !isPiece(before):
		return effectOnMatter(before, after)
	case len(after.Bill) > len(a.revised.oldLines), after.Incomplete && !a.keepsUnlisted():
		return endsDocuments
	}
	worst := keepsAllDocuments
	if before.Mass != after.Mass || before.Count != after.Count {
		worst = keepsOriginDocuments
	}
	for _, e := range a.revised.effects[1:] {
		worst = min(worst, e)
	}
	return worst
}

// keepsReportNumbers reports whether the item still has each report number that it had.
func (a *Amendment) keepsReportNumbers() bool {
	for _, old := range a.Before.OutsideIDs {
		isReport := old.Kind == custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_LABORATORY_REPORT && old.Struck == nil
		if isReport && !slices.ContainsFunc(a.After.OutsideIDs, func(id OutsideID) bool { return id.OutsideID == old.OutsideID }) {
			return false
		}
	}
	return true
}

// effectOnMatter compares loose goods, or a line, before and after a restatement.
func effectOnMatter(before, after rules.Matter) effect {
	isSameKind := sameMaterial(before, after) && before.Nature == after.Nature && before.Stage == after.Stage
	if !isSameKind || !onlyAddsTreatments(before, after) || !keepsSources(before, after) || coversMore(before, after) {
		return endsDocuments
	}
	// The origin is kept. The other documents are kept too if nothing but the components and treatments differs.
	before.Origin = after.Origin
	before.Treatments = after.Treatments
	if sameLine(before, after) {
		return keepsAllDocuments
	}
	return keepsOriginDocuments
}

// onlyAddsTreatments reports whether the treatments are the same, or changed as a downgrade could change them.
func onlyAddsTreatments(before, after rules.Matter) bool {
	const untreated = "N"
	isLost := func(code string) bool { return code != untreated && !slices.Contains(after.Treatments, code) }
	isTreated := len(after.Treatments) > 0 && !slices.Contains(after.Treatments, untreated)
	return slices.Equal(before.Treatments, after.Treatments) || isTreated && !slices.ContainsFunc(before.Treatments, isLost)
}

// keepsSources reports whether a part has the same sources as before, and none of them gains weight. An unknown origin
// counts as a source, because a supplier's answer may fill it in later. The unknown origin of an alloying metal does
// not count.
func keepsSources(before, after rules.Matter) bool {
	old, now := documentable(before), documentable(after)
	var gained uint64
	for _, c := range now {
		at := slices.IndexFunc(old, func(o rules.Component) bool { return o.Source == c.Source })
		if at < 0 {
			return false
		}
		gained += c.Micrograms - min(c.Micrograms, old[at].Micrograms)
	}
	// After a reweighing, the goods may weigh more than their sources. A restatement has to give that surplus to
	// some source, so such a gain is allowed.
	surplus := before.Mass - min(before.Mass, before.Book())
	return len(old) == len(now) && (before.Unweighed() || gained <= surplus)
}

// documentable returns the components of a part without its alloying metals of unknown origin.
func documentable(m rules.Matter) []rules.Component {
	main := MainMetal(m)
	return slices.DeleteFunc(slices.Clone(m.Origin), func(c rules.Component) bool {
		return c.Metal != main && c.Source == rules.Source{Metal: c.Metal, Kind: unknown}
	})
}

// coversMore reports whether a part may have grown in a way that the weights of its sources do not show.
func coversMore(before, after rules.Matter) bool {
	// A value that becomes unknown could be filled in with a greater one.
	losesWeight := before.Mass != 0 && after.Mass == 0 || !before.Unweighed() && after.Unweighed()
	switch {
	case losesWeight:
		return true
	case before.Unweighed():
		isFiner := before.Fineness != 0 && (finenessOf(after) == 0 || finenessOf(after) > uint64(before.Fineness))
		isHeavier := before.Mass != 0 && after.Mass > before.Mass
		hasMore := countOf(before) != 0 && (countOf(after) == 0 || countOf(after) > countOf(before))
		return isFiner || isHeavier || hasMore
	case before.Material == custodyv1.Material_MATERIAL_METAL:
		return false
	}
	return after.Mass > before.Mass || averageWeight(after) > averageWeight(before)
}

// finenessOf returns the share of the main metal in 1/10,000, rounded down; 0 if it is unknown.
func finenessOf(m rules.Matter) uint64 {
	for _, c := range m.Composition {
		if c.Metal == MainMetal(m) && m.Mass > 0 {
			high, low := bits.Mul64(min(c.Micrograms, m.Mass), 10_000)
			share, _ := bits.Div64(high, low, m.Mass)
			return share
		}
	}
	return uint64(m.Fineness)
}

// countOf returns 0 for goods that were not counted.
func countOf(m rules.Matter) uint64 {
	if m.Form == custodyv1.Form_FORM_BULK {
		return uint64(m.Count)
	}
	return uint64(max(m.Count, 1))
}

// averageWeight returns 0 for goods that were not counted.
func averageWeight(m rules.Matter) uint64 {
	if countOf(m) == 0 {
		return 0
	}
	return m.Mass / countOf(m)
}

func isPiece(m rules.Matter) bool { return m.Form == custodyv1.Form_FORM_PIECE }

// measures reports whether a document is about the identity, weight or fineness of its goods.
func measures(document *custodyv1.Attest) bool {
	return document.Kind == custodyv1.DocumentKind_DOCUMENT_KIND_GRADING_REPORT ||
		slices.ContainsFunc(document.Claims, func(c *custodyv1.ClaimMade) bool { return isMeasurement(c.Claim) })
}

func isMeasurement(claim custodyv1.Claim) bool {
	return claim == custodyv1.Claim_CLAIM_IDENTITY || claim == custodyv1.Claim_CLAIM_MASS || claim == custodyv1.Claim_CLAIM_FINENESS
}

// outlastsRevision reports whether a document still counts for a part that a restatement changed, but that keeps its
// origin.
func outlastsRevision(document *custodyv1.Attest) bool {
	isAboutOrigin := func(c *custodyv1.ClaimMade) bool { return c.Claim == claimOrigin || c.Claim == claimProducer }
	return slices.ContainsFunc(document.Claims, isAboutOrigin) || !measures(document)
}
