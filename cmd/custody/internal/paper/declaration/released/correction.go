package released

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

type field struct{ name, value string }

func gradeFields(d *custodyv1.Description) []field {
	return []field{{"colour", d.GetColour()}, {"clarity", d.GetClarity()}, {"cut", d.GetCut()}, {"grade", grade(d)}}
}

func correctable(d provenance.Described, origin []rules.Component) []field {
	var origins, numbers []string
	for _, c := range origin {
		origins = addOnce(origins, recordedOrigin(c))
	}
	for _, id := range d.OutsideIDs {
		numbers = addOnce(numbers, phrase(id.Issuer, id.Number))
	}
	percent := func(permyriad uint32) string {
		if permyriad == 0 {
			return ""
		}
		return fmt.Sprintf("%d.%02d %%", permyriad/100, permyriad%100)
	}
	return slices.Concat([]field{{"origin", listOf(origins, "and")}}, gradeFields(d.Description), []field{
		{"shape", d.Description.GetShape()}, {"size", sizeText(d.Description)},
		{"depth", percent(d.Description.GetDepthPermyriad())}, {"table", percent(d.Description.GetTablePermyriad())},
		{"number", listOf(numbers, "and")}, {"country of processing", countryList(d.ProcessedIn, "")},
		{"customs origin", countryList(d.CustomsOrigin, "")}, {"country of export", countryList(d.ExportedFrom, "")}, {"tariff code", d.HSCode},
	})
}

func changes(before, after []field) (list []string) {
	for i, old := range before {
		if old.value != after[i].value {
			list = append(list, fmt.Sprintf("%s was %s, now %s", old.name, cmp.Or(old.value, "not given"), cmp.Or(after[i].value, "not given")))
		}
	}
	return list
}

func correctionText(c provenance.Correction) string {
	return strings.Join(changes(correctable(c.Before, c.OriginBefore), correctable(c.After, c.OriginAfter)), "; ")
}

func corrections(item *provenance.Item) (list []string) {
	for _, up := range provenance.Upstream(item) {
		for _, c := range up.Corrected() {
			c.OriginBefore, c.OriginAfter = nil, nil
			what := "Corrected"
			if up != item {
				what = "Corrected for the " + noun(up.Matter) + " that went into it,"
			}
			if text := correctionText(c); text != "" {
				list = addOnce(list, what+" on "+day(c.Event.RecordedAt)+": "+text+".")
			}
		}
	}
	return list
}

func recordedOrigin(c rules.Component) string {
	text := enumWord(c.Kind)
	switch countries := countryList(c.Countries, "or"); {
	case countries == "":
	case c.Kind == custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN:
		text += "; some of it " + countries
	case strings.Contains(c.Countries, " "):
		text += " in " + countries + "; nothing shows in which"
	default:
		text += " in " + countries
	}
	if c.Refiner != "" {
		text += "; refined by " + refinerName(c.Source)
	}
	return text
}

func sizeText(d *custodyv1.Description) string {
	var sides []string
	for _, um := range []uint32{d.GetLengthUm(), d.GetWidthUm(), d.GetHeightUm()} {
		if um > 0 {
			sides = append(sides, strings.TrimSuffix(fmt.Sprintf("%d.%03d", um/1000, um%1000), "0"))
		}
	}
	if sides == nil {
		return ""
	}
	return strings.Join(sides, " × ") + " mm"
}
