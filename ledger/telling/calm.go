package telling

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// calmGainPercent is how far a weight may rise above the lowest weight that the record shows for its material.
const calmGainPercent = 5

// calmDocuments are the kinds of documents that a shop may withdraw as a mistake without alarming its customer.
var calmDocuments = []string{"invoice", "supplier-declaration"}

// notCommonGems are the materials, other than metals, that are no gems of tier 2 (SPEC.md, section 22.9).
var notCommonGems = []string{
	"", "other", "gem", "pearl", "diamond", "ruby", "sapphire", "padparadscha", "emerald", "alexandrite", "paraiba", "jadeite",
}

// gradeScales list grades from the best to the worst, as section 22.9 does.
var gradeScales = map[summary.Field][]string{
	summary.FieldStage:   {"polished", "rough"},
	summary.FieldColor:   strings.Split("DEFGHIJKLMNOPQRSTUVWXYZ", ""),
	summary.FieldClarity: strings.Fields("FL IF VVS1 VVS2 VS1 VS2 SI1 SI2 SI3 I1 I2 I3"),
	summary.FieldCut:     {"Ideal", "Excellent", "Premium", "Very Good", "Good", "Fair", "Poor"},
	summary.FieldGrade:   {"premium", "standard"},
}

// IsCalm reports whether a warning of s only tells of an honest correction. A customer then reads CalmLine in place of
// an alarm. The concern keeps its rank, and trade papers and screening do not ask this.
func IsCalm(s *summary.Summary, c summary.Concern) bool {
	if c.Rank >= summary.Stop || c.Via != "" || c.Past || c.Scope != "" {
		return false
	}
	switch c.Code {
	case summary.OriginCorrected, summary.Downgraded:
		return true
	case summary.DocumentWithdrawn:
		return c.Ground == "mistake" && slices.Contains(calmDocuments, c.Document)
	case summary.Upgraded:
		return isHarmlessUpgrade(s, c)
	}
	return false
}

func isHarmlessUpgrade(s *summary.Summary, c summary.Concern) bool {
	repeats := concernsOfSamePart(s, c).Filter(func(other summary.Concern) bool {
		return other.Code == summary.Upgraded && (other.Part == 0 || other.Part == c.Part)
	})
	mayHideAnother := len(repeats) >= repeatsMax
	if len(c.Changes) == 0 || c.Ground == summary.AtBorder || mayHideAnother {
		return false
	}
	for _, change := range c.Changes {
		var isCalm bool
		switch change.Field {
		case summary.FieldWeight:
			isCalm = isSmallGain(s, c, change) || isMetal(change.Of) && holdsForFixes(s, c, onlyMovesWeightToMetal)
		case summary.FieldFineness:
			isCalm = c.Ground == summary.AfterDocument
		case summary.FieldMaterial:
			// A new material suppresses the flags of its other upgrades, so the note of the fix must show them all.
			improvesNothing := func(fix summary.Changes) bool {
				return !slices.ContainsFunc(fix, func(other summary.Change) bool { return other.Of == change.Of && mayImprove(other) })
			}
			isCalm = isCommonGem(change.Was) && isCommonGem(change.Now) && !mayConcealWeight(s, change) && holdsForFixes(s, c, improvesNothing)
		}
		if !isCalm {
			return false
		}
	}
	return true
}

// concernsOfSamePart returns the concerns of the part that c is about, or all concerns if c is about the whole item.
func concernsOfSamePart(s *summary.Summary, c summary.Concern) summary.Concerns {
	if c.Part == 0 {
		return s.Concerns
	}
	return s.Concerns.OfPart(c.Part)
}

// notesOfFix returns the notes of the fixes that may have raised the warning of an upgrade.
func notesOfFix(s *summary.Summary, upgrade summary.Concern) summary.Concerns {
	return concernsOfSamePart(s, upgrade).Filter(func(note summary.Concern) bool {
		isMissing := func(change summary.Change) bool { return !slices.Contains(note.Changes, change) }
		return isAmendment(note) && note.Detail == upgrade.Detail && note.At == upgrade.At && !slices.ContainsFunc(upgrade.Changes, isMissing)
	})
}

// holdsForFixes reports whether the summary has the note of an upgrade, and a condition holds for each such note.
func holdsForFixes(s *summary.Summary, upgrade summary.Concern, holds func(summary.Changes) bool) bool {
	notes := notesOfFix(s, upgrade)
	return len(notes) > 0 && !slices.ContainsFunc(notes, func(note summary.Concern) bool { return !holds(note.Changes) })
}

// isSmallGain compares with the lowest weight shown, so that many small raises count together.
func isSmallGain(s *summary.Summary, c summary.Concern, gain summary.Change) bool {
	lowest := numberOf(gain.Was)
	for _, other := range concernsOfSamePart(s, c) {
		for _, change := range other.Changes {
			if change.Field == summary.FieldWeight && change.Of == gain.Of && change.Was != "" {
				lowest = min(lowest, numberOf(change.Was))
			}
		}
	}
	return 100*numberOf(gain.Now) <= (100+calmGainPercent)*lowest
}

// onlyMovesWeightToMetal reports whether the metals of a fix gained no more than its stones lost.
func onlyMovesWeightToMetal(fix summary.Changes) bool {
	var before, after uint64
	for _, change := range fix {
		was, now := numberOf(change.Was), numberOf(change.Now)
		isKnownWeight := change.Field == summary.FieldWeight && change.Of != "" && was != 0 && now != 0
		isLighterMetal := isMetal(change.Of) && now < was // silver that became gold is no honest sum
		if isKnownWeight && !isLighterMetal {
			before += was
			after += now
		}
	}
	return after <= before
}

// mayConcealWeight reports whether a change of material is about a loose parcel, whose weights a signed summary hides.
func mayConcealWeight(s *summary.Summary, change summary.Change) bool {
	wasParcel := func(former summary.Former) bool {
		return !former.OnBill && former.Matter.Form != custodyv1.Form_FORM_SINGLE && summary.MaterialOf(former.Matter) == change.Was
	}
	return slices.ContainsFunc(s.Parts, func(part summary.Part) bool {
		isParcel := part.Line == 0 && part.Matter.Form != custodyv1.Form_FORM_SINGLE && summary.MaterialOf(part.Matter) == change.Now
		return isParcel || slices.ContainsFunc(part.Origins, func(o summary.Origin) bool { return slices.ContainsFunc(o.Former, wasParcel) })
	})
}

// mayImprove reports whether a change raises a weight, betters a grade or takes a treatment back. A grade that is not
// on its scale may be better.
func mayImprove(change summary.Change) bool {
	const untreated = "N"
	if change.Field == summary.FieldTreatments {
		isLost := func(code string) bool { return code != untreated && !slices.Contains(strings.Fields(change.Now), code) }
		return change.Now == untreated || slices.ContainsFunc(strings.Fields(change.Was), isLost)
	}
	if change.Was == "" || change.Now == "" {
		return false
	}
	if change.Field == summary.FieldWeight {
		return numberOf(change.Now) > numberOf(change.Was)
	}
	scale, isGrade := gradeScales[change.Field]
	was, now := slices.Index(scale, change.Was), slices.Index(scale, change.Now)
	return isGrade && (was < 0 || now < was)
}

func isMetal(material string) bool {
	return material == "metal" || material != "other" && enumOf[custodyv1.Metal](material) != 0
}

func isCommonGem(material string) bool {
	return !isMetal(material) && !slices.Contains(notCommonGems, material)
}
