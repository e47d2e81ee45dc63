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
		switch subject := "the " + g.name; {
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

func originClause(origins []provenance.Origin) string {
	var countries, ways []string
	var words []provenance.Word
	weakest, disputed := origins[0].Level, false
	for _, o := range origins {
		said := o.Said()
		weakest = min(weakest, o.Level)
		words = append(words, o.Word())
		disputed = disputed || o.Disputed
		countries = addOnce(countries, strings.Fields(said.Countries)...)
		if said.Countries == "" {
			ways = addOnce(ways, vocabulary.Word(said.Kind))
		}
	}
	if len(countries) > 0 {
		ways = append(ways, "mined in "+Names{InWords: true}.Countries(phrase(countries...), "or"))
	}
	text := ways[0]
	if len(ways) > 1 {
		text = "partly " + strings.Join(ways, " and partly ")
	}
	switch {
	case disputed:
		return text + ", which is disputed"
	case weakest == custodyv1.Evidence_EVIDENCE_STATED && slices.ContainsFunc(origins, isDowngraded):
		return text + ", according to an owner's correction"
	}
	return text + ", " + WhoSays(provenance.WeakestWord(words...))
}

// asides returns, in brackets, the refiners, the date of a reported origin, and countries that were stated before.
func asides(origins []provenance.Origin) string {
	var refiners, earlier, said, notes []string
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
