package telling

import (
	"slices"
	"strconv"

	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// stoneChangedFormat takes the stone and its changes. A summary does not always show whether the report is older than
// the fix, so the sentence does not say so.
const stoneChangedFormat = "The origin of the %s rests on a laboratory's report, and a fix changed the stone: %s. " +
	"Check that the report describes this stone."

// changesUnderReport returns the changes that make a single stone another than the one that its laboratory's report
// may describe: a replaced shape, and the loss of more than a tenth of its weight in all. s describes one piece.
func changesUnderReport(s *summary.Summary, index int) (changes summary.Changes) {
	part := s.Parts[index]
	isSingleStone := IsStone(part.Matter.Material) && part.Matter.Form == custodyv1.Form_FORM_SINGLE
	if !isSingleStone || !slices.ContainsFunc(part.Origins, restsOnReport) {
		return nil
	}
	var heaviest, lightest uint64
	for _, change := range fixesOfStone(s, index) {
		was, now := numberOf(change.Was), numberOf(change.Now)
		switch {
		case change.Field == summary.FieldShape && change.Was != "" && !slices.Contains(changes, change):
			changes = append(changes, change)
		case change.Field == summary.FieldWeight && now != 0 && now < was:
			heaviest = max(heaviest, was)
			if lightest == 0 || now < lightest {
				lightest = now
			}
		}
	}
	// A later fix may have given some of the weight back.
	if lightest = max(lightest, part.Matter.Mass); 10*lightest < 9*heaviest {
		changes = append(changes, summary.Change{
			Of: summary.MaterialOf(part.Matter), Field: summary.FieldWeight,
			Was: strconv.FormatUint(heaviest, 10), Now: strconv.FormatUint(lightest, 10),
		})
	}
	return changes
}

func restsOnReport(origin summary.Origin) bool {
	return slices.ContainsFunc(origin.Word.Documents, func(d summary.Document) bool {
		return d.Kind == custodyv1.DocumentKind_DOCUMENT_KIND_ORIGIN_REPORT || d.Kind == custodyv1.DocumentKind_DOCUMENT_KIND_GRADING_REPORT
	})
}

// fixesOfStone returns the changes that fixes made to a stone, without those that were evidently made before its report.
func fixesOfStone(s *summary.Summary, index int) (fixes summary.Changes) {
	part := s.Parts[index]
	material := summary.MaterialOf(part.Matter)
	isWeight := func(change summary.Change) bool { return change.Field == summary.FieldWeight && change.Of == material }
	for _, note := range s.Concerns.OfPart(index + 1).Filter(isAmendment) {
		// No report outlasts a new weight, unless the fix is a restatement.
		isBeforeReport := slices.ContainsFunc(note.Changes, isWeight) && (!note.IsRestatement() || wasUndocumented(part))
		if !isBeforeReport {
			fixes = append(fixes, note.Changes...)
		}
	}
	for _, correction := range s.Corrections {
		fixes = append(fixes, correction.Changes...)
	}

	// A change names only its material. Among several such stones, it belongs to those that have its new value.
	hasTwin := false
	for n, other := range s.Parts {
		hasTwin = hasTwin || n != index && summary.MaterialOf(other.Matter) == material
	}
	return slices.DeleteFunc(fixes, func(change summary.Change) bool {
		hasNewValue := change.Now == part.Description.GetShape() || numberOf(change.Now) == part.Matter.Mass
		return change.Of != material || hasTwin && !hasNewValue
	})
}

// wasUndocumented reports whether the origin of a part has a document today, and had none in any replaced record.
func wasUndocumented(part summary.Part) bool {
	const stated = custodyv1.Evidence_EVIDENCE_STATED
	hadDocument := func(former summary.Former) bool { return former.Origin.Level > stated }
	return !part.Screening.FormerOmitted && !slices.ContainsFunc(part.Origins, func(origin summary.Origin) bool {
		return origin.Level <= stated || len(origin.Former) == 0 || slices.ContainsFunc(origin.Former, hadDocument)
	})
}

// numberOf reads a weight or a fineness of a change. It returns 0 for an unknown value.
func numberOf(value string) uint64 {
	n, _ := strconv.ParseUint(value, 10, 64)
	return n
}
