package telling

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// OriginSentence tells a customer in one sentence where the stones and metals of an item
// come from and who says so. What is unknown is said once, at the end.
func OriginSentence(item *provenance.Item) string {
	var clauses, unknown []string
	for _, g := range originGroups(item) {
		known := slices.DeleteFunc(slices.Clone(g.origins), isUnknown)
		findings, found := contraryFindings(g.origins)
		switch subject := "the " + g.name; {
		case len(known) > 0 && len(findings) > 0:
			recorded := placeClause(known)
			if len(known) < len(g.origins) {
				recorded = "some is " + recorded
			}
			clauses = append(clauses, "the origin of "+subject+" is disputed: "+List(findings, "and")+
				", but the record says "+recorded+" ("+whoClause(known)+")"+asides(g.origins, found...))
		case len(known) == 0:
			unknown = append(unknown, subject+asides(g.origins))
		case len(known) < len(g.origins):
			clauses = append(clauses, phrase("some of", subject, g.verb(), originClause(known))+asides(g.origins))
			unknown = append(unknown, "the rest of "+subject)
		default:
			clauses = append(clauses, phrase(subject, g.verb(), originClause(known))+asides(g.origins))
		}
	}
	if len(unknown) > 0 {
		clauses = append(clauses, "the origin of "+List(unknown, "and")+" is not known")
	}
	return Capital(strings.Join(clauses, "; ")) + "."
}

func isUnknown(o provenance.Origin) bool {
	kind := o.Said().Kind
	return kind == custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN || kind == custodyv1.OriginKind_ORIGIN_KIND_GRANDFATHERED
}

func isDowngraded(o provenance.Origin) bool { return o.GrownBy() != nil }

// contraryFindings says which documents name other mining countries than the record, and returns those countries.
func contraryFindings(origins []provenance.Origin) (clauses, found []string) {
	for _, o := range origins {
		for _, w := range o.Warnings {
			var countries []string
			switch {
			case w.Code != provenance.WarningContrary:
			case w.Advisory != nil:
				countries = provenance.FoundCountries(*w.Advisory)
			default:
				countries = w.Document.Attest.Countries
			}
			if !slices.ContainsFunc(o.Earlier().Countries, func(code string) bool { return slices.Contains(countries, code) }) {
				continue // it is about another part, or finds something else
			}
			place := Names{InWords: true}.Countries(phrase(countries...), "or")
			clause := "a document that is not shown here says " + place
			if a := w.Document; a != nil {
				clause = vocabulary.WithArticle(vocabulary.Word(a.Attest.Kind)) + " says " + place + " (" + WhoSays(a.Word()) + ")"
			}
			clauses, found = addOnce(clauses, clause), addOnce(found, countries...)
		}
	}
	return clauses, found
}

func originClause(origins []provenance.Origin) string {
	if slices.ContainsFunc(origins, func(o provenance.Origin) bool { return o.Disputed }) {
		return placeClause(origins) + ", which is disputed"
	}
	return placeClause(origins) + ", " + whoClause(origins)
}

func placeClause(origins []provenance.Origin) string {
	var countries, ways []string
	for _, o := range origins {
		said := o.Said()
		countries = addOnce(countries, strings.Fields(said.Countries)...)
		if said.Countries == "" {
			ways = addOnce(ways, vocabulary.Word(said.Kind))
		}
	}
	if len(countries) > 0 {
		ways = append(ways, "mined in "+Names{InWords: true}.Countries(phrase(countries...), "or"))
	}
	if len(ways) > 1 {
		return "partly " + strings.Join(ways, " and partly ")
	}
	return ways[0]
}

func whoClause(origins []provenance.Origin) string {
	var words []provenance.Word
	weakest := origins[0].Level
	for _, o := range origins {
		weakest = min(weakest, o.Level)
		words = append(words, o.Word())
	}
	if weakest == custodyv1.Evidence_EVIDENCE_STATED && slices.ContainsFunc(origins, isDowngraded) {
		return "according to an owner's correction"
	}
	return WhoSays(provenance.WeakestWord(words...))
}

// asides returns, in brackets, the refiners, the date of a reported origin, and countries that were stated before,
// other than those that the sentence has said.
func asides(origins []provenance.Origin, said ...string) string {
	var refiners, earlier, notes []string
	reported := uint64(0)
	for _, o := range origins {
		if refiner := o.Said().Refiner; refiner != "" {
			refiners = addOnce(refiners, refiner)
		}
		if o.Reported != nil {
			reported = max(reported, o.Reported.Document.RecordedAt)
		}
		earlier = addOnce(earlier, o.Ever.Countries...)
		if !isUnknown(o) {
			said = addOnce(said, strings.Fields(o.Said().Countries)...)
		}
	}
	if len(refiners) > 0 {
		notes = append(notes, "refiner named: "+List(refiners, "and"))
	}
	if reported != 0 {
		notes = append(notes, "reported on "+Day(reported))
	}
	if earlier = slices.DeleteFunc(earlier, func(code string) bool { return slices.Contains(said, code) }); len(earlier) > 0 {
		notes = append(notes, "the record also names "+Names{InWords: true}.Countries(phrase(earlier...), "and"))
	}
	if len(notes) == 0 {
		return ""
	}
	return " (" + joinCommas(notes) + ")"
}
