package telling

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// CalmLine words a concern of which IsCalm is true for a customer. It gives the old value, the new value and the date,
// as far as the summary has them. home is the shop's country, for the form of dates; it may be "".
func CalmLine(s *summary.Summary, c summary.Concern, home string) string {
	var ofMaterial string
	if c.Material != "" {
		ofMaterial = " of the " + withNaturesOfPart(s, c.Part, c.Material)
	}
	dated, clause := c, ""
	switch c.Code {
	case summary.OriginCorrected:
		clause = "the origin" + ofMaterial + " was corrected from " + cmp.Or(Finding(c.Was), "unknown") + " to " + cmp.Or(Finding(c.Found), "unknown")
	case summary.DocumentWithdrawn:
		document := "a supplier's statement on the origin"
		if c.Document == "invoice" {
			document = "an invoice in the record"
		}
		clause = document + ofMaterial + " was withdrawn, because it had been filed by mistake"
	case summary.Downgraded:
		var from string
		if note, change, ok := downgradeIn(s, c); ok {
			dated = note
			if change.Was != "" {
				from = " from " + changedValue(change, change.Was)
			}
		} else if c.Found.Nature != "" {
			from = " from natural"
		}
		clause = "the description" + ofMaterial + " was corrected" + from + " to " + Finding(c.Found)
	default:
		var clauses []string
		for _, change := range CalmChanges(s, c) {
			clauses = addOnce(clauses, correctedValue(s, change))
		}
		clause = "the record was corrected: " + strings.Join(clauses, "; ")
	}
	switch {
	case dated.At != 0:
		clause = "on " + DayIn(home, dated.At) + ", " + clause
	case dated.RevisedMonth() != 0:
		clause = "in " + Month(dated.RevisedMonth()) + ", " + clause
	}
	return Capital(clause) + "."
}

// WithoutLot returns a prominent concern as it is worded for a customer. The words for some grounds of an upgrade speak
// of a lot, which a customer's piece may never have had. The result is only for wording.
func WithoutLot(c summary.Concern) summary.Concern {
	if c.Code == summary.Upgraded && (c.Ground == summary.AfterSale || c.Ground == summary.AfterSplit) {
		c.Ground = ""
	}
	return c
}

// CalmChanges returns the changes that CalmLine tells of. Beside the upgrades of a fix, they include its other weights,
// which explain why a metal became heavier.
func CalmChanges(s *summary.Summary, c summary.Concern) summary.Changes {
	if _, change, ok := downgradeIn(s, c); ok {
		return summary.Changes{change}
	}
	notes := notesOfFix(s, c)
	if c.Code != summary.Upgraded || len(notes) == 0 {
		return c.Changes
	}
	return slices.DeleteFunc(slices.Clone(notes[0].Changes), func(change summary.Change) bool {
		isOtherWeight := change.Field == summary.FieldWeight && change.Was != "" && change.Now != ""
		return !isOtherWeight && !slices.Contains(c.Changes, change)
	})
}

// downgradeIn finds the fix that raised a downgrade. A downgrade that was recorded by itself has none.
func downgradeIn(s *summary.Summary, c summary.Concern) (note summary.Concern, change summary.Change, ok bool) {
	if c.Code != summary.Downgraded {
		return note, change, false
	}
	for _, note := range concernsOfSamePart(s, c).Filter(isAmendment) {
		for _, change := range note.Changes {
			isAdded := func(code string) bool {
				return slices.Contains(strings.Fields(change.Now), code) && !slices.Contains(strings.Fields(change.Was), code)
			}
			isNature := change.Field == summary.FieldNature && change.Now != "" && change.Now == c.Found.Nature
			isTreatment := change.Field == summary.FieldTreatments && slices.ContainsFunc(c.Found.Treatments, isAdded)
			if isNature || isTreatment {
				return note, change, true
			}
		}
	}
	return note, change, false
}

// correctedValue words a new material, weight or fineness: "the gold is 18K, not 14K".
func correctedValue(s *summary.Summary, change summary.Change) string {
	if change.Field == summary.FieldMaterial {
		return "the stone is " + withNaturesOfPart(s, 0, change.Now) + ", not " + change.Was
	}
	subject := "the " + cmp.Or(withNaturesOfPart(s, 0, change.Of), "piece")
	if change.Field == summary.FieldWeight {
		now, was := correctedWeights(change)
		return subject + " weighs " + now + ", not " + was
	}
	return subject + " is " + changedValue(change, change.Now) + ", not " + changedValue(change, change.Was)
}

// correctedWeights writes both weights of a change in grams or in carats, as ScaleWeight does. They get more decimals
// only if they would otherwise look equal.
func correctedWeights(change summary.Change) (now, was string) {
	material := custodyv1.Material_MATERIAL_GEM
	if change.Of == "" || change.Of == "metal" || enumOf[custodyv1.Metal](change.Of) != 0 {
		material = custodyv1.Material_MATERIAL_METAL
	}
	newMass, oldMass := numberOf(change.Now), numberOf(change.Was)
	now, was = ScaleWeight(newMass, material), ScaleWeight(oldMass, material)
	for decimals := 3; now == was && newMass != oldMass && decimals <= 6; decimals++ {
		now, was = weightWithDecimals(newMass, material, decimals), weightWithDecimals(oldMass, material, decimals)
	}
	return now, was
}

// weightWithDecimals writes a mass with up to six decimals. As in ScaleWeight, grams are rounded and carats are cut.
func weightWithDecimals(micrograms uint64, material custodyv1.Material, decimals int) string {
	step := uint64(1_000_000)
	for range decimals {
		step /= 10
	}
	unit, millionths := "g", micrograms+step/2
	if IsStone(material) {
		unit, millionths = "ct", 5*micrograms
	}
	return fmt.Sprintf("%d.%0*d %s", millionths/1_000_000, decimals, millionths%1_000_000/step, unit)
}
