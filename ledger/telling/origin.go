package telling

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// OriginOf tells a customer in one sentence where the stones and metals of an item
// come from and who says so. What is unknown is said once, at the end.
func OriginOf(s *summary.Summary) string { return ShopNotes{}.originOf(s) }

func (n ShopNotes) originOf(s *summary.Summary) string { return originSentence(originGroups(s, n)) }

// OriginNaming is OriginOf for a seller whose law asks for other names of some alloys. rename returns "" for all other parts.
func (n ShopNotes) OriginNaming(s *summary.Summary, rename func(summary.Part) string) string {
	return originSentence(renamedGroups(s, func(part summary.Part) string { return cmp.Or(n.CoatingName(s, part), rename(part)) }))
}

func originSentence(groups []originGroup) string {
	var clauses, unknown []string
	for _, g := range groups {
		known := slices.DeleteFunc(slices.Clone(g.origins), isUnknown)
		findings, found := g.contraryFindings()
		switch subject := "the " + g.name; {
		case len(known) > 0 && len(findings) > 0:
			recorded := placeClause(known, g.isGrown())
			if len(known) < len(g.origins) {
				recorded = "some is " + recorded
			}
			clauses = append(clauses, "the origin of "+subject+" is disputed: "+List(findings, "and")+
				", but the record says "+recorded+" ("+whoClause(known)+")"+g.bracketedDetails(found...))
		case len(known) == 0:
			unknown = append(unknown, subject+g.bracketedDetails())
		case len(known) < len(g.origins):
			clauses = append(clauses, joinWords("some of", subject, g.verb(), g.originClause(known))+g.bracketedDetails())
			unknown = append(unknown, "the rest of "+subject)
		case g.onlyRepeatsNature():
			clauses = append(clauses, joinWords(subject, g.verb(), "grown in a laboratory (country not recorded),", whoClause(known)))
		default:
			clauses = append(clauses, joinWords(subject, g.verb(), g.originClause(known))+g.bracketedDetails())
		}
	}
	if len(unknown) > 0 {
		clauses = append(clauses, "the origin of "+List(unknown, "and")+" is not known")
	}
	return Capital(strings.Join(clauses, "; ")) + "."
}

// onlyRepeatsNature reports whether the origins say no more than the name: laboratory-grown.
func (g originGroup) onlyRepeatsNature() bool {
	saysMore := func(o summary.Origin) bool {
		return o.Kind != custodyv1.OriginKind_ORIGIN_KIND_LAB_GROWN || o.Countries != "" || o.Disputed
	}
	return g.isGrown() && !slices.ContainsFunc(g.origins, saysMore) && g.bracketedDetails() == ""
}

func (g originGroup) isGrown() bool {
	return g.parts[0].Matter.Nature == custodyv1.Nature_NATURE_LAB_GROWN
}

// RestsOnSeller reports whether OriginOf gives an origin on the seller's word or copy, so that it needs SellerLegend.
func RestsOnSeller(s *summary.Summary) bool {
	bySeller := func(o summary.Origin) bool {
		return !isUnknown(o) && !o.Downgraded && !o.Late && o.Word.Basis < provenance.BasisIssuer
	}
	return slices.ContainsFunc(originGroups(s, ShopNotes{}), func(g originGroup) bool { return slices.ContainsFunc(g.origins, bySeller) })
}

func isUnknown(o summary.Origin) bool {
	return o.Unknown() || o.Kind == custodyv1.OriginKind_ORIGIN_KIND_GRANDFATHERED
}

func isDowngraded(o summary.Origin) bool { return o.Downgraded }

func isLate(o summary.Origin) bool { return o.Late }

func isAllLate(origins []summary.Origin) bool {
	return !slices.ContainsFunc(origins, func(o summary.Origin) bool { return !o.Late })
}

// contraryFindings says which documents name other countries than the record, and returns those countries.
func (g originGroup) contraryFindings() (clauses, found []string) {
	isOther := func(country string) bool {
		return slices.ContainsFunc(g.origins, func(o summary.Origin) bool { return slices.Contains(o.Earlier.Countries, country) })
	}
	for _, c := range g.concerns.Adverse() {
		isOnOrigin := c.Code == summary.OriginFound || c.Code == summary.DocumentsDiffer || c.IsContraryAnswer()
		if !isOnOrigin || !slices.ContainsFunc(c.Found.Countries, isOther) {
			continue // it is about another part, or finds something else
		}
		says := " says " + Finding(summary.Finding{Countries: c.Found.Countries})
		switch {
		case c.IsContraryAnswer():
			clauses = addOnce(clauses, "a supplier"+says)
		case c.Document == "":
			clauses = addOnce(clauses, "a document that is not shown here"+says)
		case len(c.Issuers) > 0:
			clauses = addOnce(clauses, valueOf(c, "document")+says+" (confirmed by "+accreditedIssuersText(c.Issuers)+")")
		default:
			clauses = addOnce(clauses, valueOf(c, "document")+says+" (not checked with its issuer)")
		}
		found = addOnce(found, c.Found.Countries...)
	}
	return clauses, found
}

func (g originGroup) originClause(origins []summary.Origin) string {
	if slices.ContainsFunc(origins, func(o summary.Origin) bool { return o.Disputed }) {
		return placeClause(origins, g.isGrown()) + ", which is disputed"
	}
	return placeClause(origins, g.isGrown()) + ", " + whoClause(origins)
}

// placeClause says where goods are from. namedGrown means that their name already calls them laboratory-grown.
func placeClause(origins []summary.Origin, namedGrown bool) string {
	names := Names{InWords: true, harvested: origins[0].Harvested, namedGrown: namedGrown}
	var ways []string
	countries := map[custodyv1.OriginKind][]string{}
	for _, o := range origins {
		if o.Countries == "" {
			ways = addOnce(ways, names.originKindName(o.Kind))
			continue
		}
		if !provenance.Cultivated(o.Kind) {
			o.Kind = custodyv1.OriginKind_ORIGIN_KIND_MINED
		}
		countries[o.Kind] = addOnce(countries[o.Kind], strings.Fields(o.Countries)...)
	}
	for _, kind := range slices.Sorted(maps.Keys(countries)) {
		ways = append(ways, names.Source(rules.Source{Kind: kind, Countries: joinWords(countries[kind]...)}))
	}
	if len(ways) > 1 {
		return "partly " + strings.Join(ways, " and partly ")
	}
	return ways[0]
}

func whoClause(origins []summary.Origin) string {
	weakest := origins[0].Level
	for _, o := range origins {
		weakest = min(weakest, o.Level)
	}
	if weakest == custodyv1.Evidence_EVIDENCE_STATED && slices.ContainsFunc(origins, isDowngraded) {
		return "according to an owner's correction"
	}
	word := weakestWord(origins)
	switch {
	case word.Basis == provenance.BasisCopy && slices.ContainsFunc(origins, isLate):
		return "according to " + SayerOf(word, "") // the asides say who filed it
	case word.Basis == provenance.BasisSeller && isAllLate(origins):
		return "according to " + Recorder
	}
	return whoSaysOrigin(word)
}

// weakestWord returns the word for several origins together: the lowest basis, with its documents and issuers.
func weakestWord(origins []summary.Origin) (weakest summary.Word) {
	weakest.Basis = provenance.BasisIssuer
	for _, o := range origins {
		weakest.Basis = min(weakest.Basis, o.Word.Basis)
	}
	for _, o := range origins {
		if o.Word.Basis == weakest.Basis {
			weakest.Issuers = append(weakest.Issuers, o.Word.Issuers...)
			weakest.MoreIssuers += o.Word.MoreIssuers
			weakest.Documents = append(weakest.Documents, o.Word.Documents...)
		}
	}
	return weakest
}

// bracketedDetails returns, in brackets, the refiners and makers, the date of a reported origin, and countries that were stated before,
// other than those that the sentence has said.
func (g originGroup) bracketedDetails(said ...string) string {
	if notes := append(originNotes(g.origins, said...), g.removed.Clauses()...); len(notes) > 0 {
		return " (" + joinCommas(notes) + ")"
	}
	return ""
}

func originNotes(origins []summary.Origin, said ...string) []string {
	var makers, earlier []string
	var latest summary.Origin
	for _, o := range origins {
		makers = addOnce(makers, o.Makers...)
		latest.ReportedAt = max(latest.ReportedAt, o.ReportedAt)
		latest.Late = latest.Late || o.Late
		latest.ReportedMonth = max(latest.ReportedMonth, o.ReportedMonth)
		earlier = addOnce(earlier, append(strings.Fields(o.Countries), o.AlsoNamed().Countries...)...)
		if !isUnknown(o) {
			said = addOnce(said, strings.Fields(o.Countries)...)
		}
	}
	notes := Refining(origins...)
	if slices.Sort(makers); len(makers) == 1 {
		notes = append(notes, "maker named on its bars: "+makers[0])
	} else if len(makers) > 1 {
		notes = append(notes, "makers named on its bars: "+List(makers, "and"))
	}
	if reported := (Names{InWords: true}).Reported(latest); reported != "" {
		notes = append(notes, reported)
	}
	if earlier = slices.DeleteFunc(earlier, func(code string) bool { return slices.Contains(said, code) }); len(earlier) > 0 {
		notes = append(notes, "the record also names "+Names{InWords: true}.Countries(joinWords(earlier...), "and"))
	}
	return notes
}
