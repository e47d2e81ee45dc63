package telling

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// correctableValue is one value that a correction can change.
type correctableValue struct{ name, value string }

func gradeFields(d *custodyv1.Description) []correctableValue {
	return []correctableValue{{"color", d.GetColour()}, {"clarity", d.GetClarity()}, {"cut", d.GetCut()}, {"grade", Grade(d)}}
}

func (n Names) correctableValues(d provenance.Described, origin []rules.Component) []correctableValue {
	var origins, numbers []string
	for _, c := range origin {
		origins = addOnce(origins, n.Origin(provenance.Component{Component: c}))
	}
	for _, id := range d.OutsideIDs {
		numbers = addOnce(numbers, joinWords(id.Issuer, id.Number))
	}
	percent := func(permyriad uint32) string {
		if permyriad == 0 {
			return ""
		}
		return fmt.Sprintf("%d.%02d %%", permyriad/100, permyriad%100)
	}
	return slices.Concat([]correctableValue{{"origin", List(origins, "and")}}, gradeFields(d.Description), []correctableValue{
		{"shape", d.Description.GetShape()}, {"size", Size(d.Description, " × ", Millimetres)},
		{"depth", percent(d.Description.GetDepthPermyriad())}, {"table", percent(d.Description.GetTablePermyriad())},
		{"number", List(numbers, "and")}, {"country of processing", n.Countries(d.ProcessedIn, "")},
		{"customs origin", n.Countries(d.CustomsOrigin, "")}, {"country of export", n.Countries(d.ExportedFrom, "")}, {"tariff code", d.HSCode},
	})
}

func changedValuesText(before, after []correctableValue) (list []string) {
	for i, old := range before {
		if old.value != after[i].value {
			list = append(list, fmt.Sprintf("%s was %s, now %s", old.name, cmp.Or(old.value, "not given"), cmp.Or(after[i].value, "not given")))
		}
	}
	return list
}

// Changes lists the old and new values of a correction: colour was K, now D.
func (n Names) Changes(c provenance.Correction) string {
	if c.Event != nil && len(c.Event.Named) > 0 {
		n = n.For(c.Event.Named[0].Matter.Material)
	}
	return strings.Join(changedValuesText(n.correctableValues(c.Before, c.OriginBefore), n.correctableValues(c.After, c.OriginAfter)), "; ")
}

// Corrections has one sentence for each correction of an item or of what it was made of. It leaves out
// corrected origins, which are warnings.
func (n Names) Corrections(item *provenance.Item) (list []string) {
	for _, up := range provenance.Upstream(item) {
		for _, c := range up.Corrected() {
			c.OriginBefore, c.OriginAfter = nil, nil
			what := "Corrected"
			if up != item {
				what = "Corrected for the " + QualifiedNoun(up.Matter) + " that went into it,"
			}
			if text := n.Changes(c); text != "" {
				list = addOnce(list, what+" on "+n.Date(c.Event.RecordedAt)+": "+text+".")
			}
		}
	}
	return list
}

// CorrectionsOf has one sentence for each correction of a summary.
func (n Names) CorrectionsOf(s *summary.Summary) (list []string) {
	for _, c := range s.Corrections {
		what := "Corrected"
		if c.Of != "" {
			what = "Corrected for the " + withNaturesOfPart(s, 0, c.Of) + " that went into it,"
		}
		list = addOnce(list, what+" on "+n.Date(c.At)+": "+strings.Join(Amended(qualifiedChanges(s, 0, c.Changes)), "; ")+".")
	}
	if s.CorrectionsOmitted > 0 {
		list = append(list, "The record has "+Count(s.CorrectionsOmitted, "earlier correction")+".")
	}
	return list
}
