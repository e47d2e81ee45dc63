package telling

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// evidenceClauses end a statement of origin.
var evidenceClauses = map[custodyv1.Evidence]string{
	custodyv1.Evidence_EVIDENCE_STATED:         "as the supplier states",
	custodyv1.Evidence_EVIDENCE_DOCUMENTED:     "as documents show",
	custodyv1.Evidence_EVIDENCE_EXAMINED:       "as a laboratory found",
	custodyv1.Evidence_EVIDENCE_SOURCE_MATCHED: "as a match with the producer's records shows",
}

// OriginSentence tells a customer in one sentence where the stones and metals of an item
// come from and how well that is shown. What is unknown is said once, at the end.
func OriginSentence(item *provenance.Item) string {
	var clauses, unknown []string
	for _, g := range groupByNoun(item) {
		known := slices.DeleteFunc(slices.Clone(g.components), func(c provenance.Component) bool {
			return c.Kind == custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN || c.Kind == custodyv1.OriginKind_ORIGIN_KIND_GRANDFATHERED
		})
		switch subject := "the " + g.noun; {
		case len(known) == 0:
			unknown = append(unknown, subject)
		case len(known) < len(g.components):
			clauses = append(clauses, phrase("some of", subject, g.verb, originClause(known)))
			unknown = append(unknown, "the rest of "+subject)
		default:
			clauses = append(clauses, phrase(subject, g.verb, originClause(known)))
		}
	}
	if len(unknown) > 0 {
		clauses = append(clauses, "the origin of "+List(unknown, "and")+" is not known")
	}
	return Capital(strings.Join(clauses, "; ")) + "."
}

// nounGroup is all that a customer calls by one word.
type nounGroup struct {
	noun, verb string
	components []provenance.Component
}

// groupByNoun leaves out the metals that are only alloyed with the main one.
func groupByNoun(item *provenance.Item) (groups []nounGroup) {
	parts := append(Stones(item), Metals(item)...)
	if len(parts) == 0 {
		parts = item.Parts()
	}
	for _, part := range parts {
		g := nounGroup{noun: Noun(part.Matter), verb: "was"}
		if IsStone(part.Matter.Material) && part.Matter.Count > 1 {
			g.verb = "were"
			if slices.ContainsFunc(groups, func(single nounGroup) bool { return single.noun+"s" == g.noun }) {
				g.noun = "other " + g.noun
			}
		}
		at := slices.IndexFunc(groups, func(other nounGroup) bool { return other.noun == g.noun })
		if at < 0 {
			at = len(groups)
			groups = append(groups, g)
		}
		for _, c := range part.Components {
			if c.Metal == mainMetal(part.Matter).Metal {
				groups[at].components = append(groups[at].components, c)
			}
		}
	}
	return groups
}

func originClause(components []provenance.Component) string {
	var countries, ways []string
	weakest, disputed := components[0].Level, false
	for _, c := range components {
		weakest = min(weakest, c.Level)
		disputed = disputed || c.Disputed
		countries = addOnce(countries, strings.Fields(c.Countries)...)
		if c.Countries == "" {
			ways = addOnce(ways, vocabulary.Word(c.Kind))
		}
	}
	if len(countries) > 0 {
		ways = append(ways, "mined in "+Names{InWords: true}.Countries(phrase(countries...), "or"))
	}
	text := ways[0]
	if len(ways) > 1 {
		text = "partly " + strings.Join(ways, " and partly ")
	}
	if disputed {
		return text + ", which is disputed"
	}
	return text + ", " + evidenceClauses[weakest]
}
