package telling

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger/summary"
)

// repeatsMax is the number of concerns of one code and part after which a signed summary may drop further ones
// (SPEC.md, section 22).
const repeatsMax = 8

// restatedFormat takes the month.
const restatedFormat = "An owner restated these goods%s. Earlier owners may have had less, or other goods."

// IsRestated reports whether an origin of s.Parts[index] has the mark: an owner's restatement began the origin anew, so
// that the earlier owners in its chain do not stand behind its weight. A lower weight leaves no mark.
func IsRestated(s *summary.Summary, index int, origin summary.Origin) bool {
	_, isMarked := restatedIn(s, index, origin)
	return isMarked
}

// restatedIn is IsRestated with the latest month of such a restatement. The month is 0 if the summary does not show it.
func restatedIn(s *summary.Summary, index int, origin summary.Origin) (month uint64, isMarked bool) {
	isOmitted := s.Parts[index].Screening.FormerOmitted
	if len(origin.Former) == 0 && !isOmitted {
		return 0, false
	}
	notes := s.Concerns.OfPart(index + 1).Filter(summary.Concern.IsRestatement)
	for _, former := range origin.Former {
		// The first recorder's amendment also begins an origin anew, so the month must be that of a restatement.
		begun := former.Dates.Begun
		isOfMonth := func(note summary.Concern) bool { return note.RevisedMonth() == begun }
		if begun != 0 && (len(notes) >= repeatsMax || slices.ContainsFunc(notes, isOfMonth)) {
			month = max(month, begun)
		}
	}
	if isOmitted { // any of the restatements may have been the one
		for _, note := range notes {
			month = max(month, note.RevisedMonth())
		}
	}
	return month, month != 0 || isOmitted && len(notes) > 0
}
