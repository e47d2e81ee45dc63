package transfer

import (
	"cmp"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// documents returns the supplier's declarations on a part. The last one has its origin and owners.
func (by Filer) documents(p part, line uint32) (all []*custodyv1.Attest) {
	var ever provenance.Mentions
	for _, o := range p.Origins {
		ever = join(ever, o.Earlier)
		for _, other := range o.Alternatives {
			all = append(all, document(line, other, nil))
		}
	}
	past := by.owners(p.Chains)
	past.ProcessedIn = set(p.Route.ProcessedIn, p.Screening.ProcessedIn.Countries)
	past.CustomsOrigin = set(p.Route.CustomsOrigin, p.Screening.CustomsOrigin.Countries)
	past.ExportedFrom = set(p.Route.ExportedFrom, p.Screening.ExportedFrom.Countries)
	past.ImportedTo = set(p.Route.ImportedTo)
	// Screening counts the owners of every document, and a chain shows only those of the last.
	others := by.otherHands(p, past)
	concerns := pastConcerns(p.concerns)
	fill := func(past *custodyv1.Past) *custodyv1.Past {
		past.StatedCountries = take(&ever.Countries, ledger.CountriesMax)
		past.StatedProducers = take(&ever.Producers, ledger.PastValuesMax)
		past.StatedRefiners = take(&ever.Refiners, ledger.PastValuesMax)
		past.Concerns = take(&concerns, ledger.PastValuesMax)
		return past
	}
	last := document(line, p.commonSource(), fill(past))
	for len(others)+len(ever.Countries)+len(ever.Producers)+len(ever.Refiners)+len(concerns) > 0 {
		more := &custodyv1.Past{OwnersUnordered: len(others) > 0}
		for _, country := range take(&others, ledger.PastValuesMax) {
			more.Owners = append(more.Owners, &custodyv1.PastOwner{Country: country})
		}
		all = append(all, document(line, rules.Source{}, fill(more)))
	}
	return append(all, last)
}

// take removes up to count values from a list, and returns them.
func take[T any](list *[]T, count int) []T {
	first := slices.Clip((*list)[:min(count, len(*list))])
	*list = (*list)[len(first):]
	return first
}

func document(line uint32, s rules.Source, past *custodyv1.Past) *custodyv1.Attest {
	d := &custodyv1.Attest{
		Kind: custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION, BillLine: line,
		Claims:    []*custodyv1.ClaimMade{{Claim: custodyv1.Claim_CLAIM_ORIGIN, Level: stated}},
		Countries: strings.Fields(s.Countries), Producer: s.Producer, Refiner: s.Refiner, RefinerId: s.RefinerID,
	}
	if s.Kind != unknown {
		d.OriginKind = s.Kind
	}
	if s.Producer != "" {
		d.Claims = append(d.Claims, &custodyv1.ClaimMade{Claim: custodyv1.Claim_CLAIM_PRODUCER, Level: stated})
	}
	if proto.Size(past) > 0 {
		d.Past = past
	}
	return d
}

// commonSource returns what holds for all of a part or, of an alloy, for its main metal.
func (p part) commonSource() (common rules.Source) {
	for i, o := range p.mainOrigins() {
		switch {
		case p.Unlisted, i > 0 && (o.Kind != common.Kind || o.Countries == "" != (common.Countries == "")):
			return rules.Source{}
		case i == 0:
			common = o.Source
		default:
			common = rules.Source{Kind: o.Kind, Countries: strings.Join(set(strings.Fields(common.Countries+" "+o.Countries)), " ")}
		}
	}
	return common
}

// owners returns a past with the owners before the filer. Those of several lots have no order.
func (by Filer) owners(chains []summary.Chain) *custodyv1.Past {
	var all []summary.Owner
	past := &custodyv1.Past{FromSource: true, OwnersUnordered: len(chains) > 1}
	for _, c := range chains {
		if last := len(c.Owners) - 1; last >= 0 && by.IsLastOwner && cmp.Or(c.Owners[last].Country, by.Country) == by.Country {
			c.Owners = c.Owners[:last]
		}
		all = slices.Concat(all, c.Earlier.Owners, c.Pooled, c.Owners)
		past.OwnersUnordered = past.OwnersUnordered || c.Earlier.Unordered || len(c.Pooled) > 0
		wasOutside := func(o summary.Owner) bool { return o.Role == summary.NonMember || o.Role == summary.Consumer }
		past.FromSource = past.FromSource && !c.Gap && !slices.ContainsFunc(slices.Concat(c.Pooled, c.Owners), wasOutside)
	}
	if len(all) == 0 {
		return &custodyv1.Past{}
	}
	past.OwnersUnordered = past.OwnersUnordered || len(all) > ledger.PastValuesMax
	for i, o := range all {
		if !past.OwnersUnordered || !slices.Contains(all[:i], o) {
			owner := &custodyv1.PastOwner{Role: named[custodyv1.Role](o.Role), Country: o.Country, Consumer: o.Role == summary.Consumer}
			past.Owners = append(past.Owners, owner)
		}
	}
	return past
}

// otherHands returns the countries of holders, workshops and voided sales that a past lacks.
func (by Filer) otherHands(p part, past *custodyv1.Past) []string {
	replaced := without(p.Route.Replaced, slices.Concat(past.ProcessedIn, past.CustomsOrigin, past.ExportedFrom, past.ImportedTo)...)
	others := without(set(p.Screening.Hands, p.Screening.Voided, p.Route.Businesses, replaced), by.Country)
	for _, o := range past.Owners {
		others = without(others, o.Country)
	}
	return others
}

// hasPastCode reports whether a past can give a concern by its own code. A past has no ranks, and late news may lower one.
func hasPastCode(c summary.Concern) bool {
	return slices.Contains(summary.Codes(), c.Code) && c.Code.Rank() == c.Rank
}

func pastConcerns(concerns summary.Concerns) (all []*custodyv1.PastConcern) {
	for _, c := range concerns {
		if !hasPastCode(c) {
			c.Code = summary.OtherWarning
			if c.Rank >= summary.Stop {
				c.Code = summary.OtherStop
			}
		}
		next := &custodyv1.PastConcern{Code: string(c.Code), Countries: set(c.Found.Countries), Nature: named[custodyv1.Nature](c.Found.Nature)}
		if len(c.Found.Treatments) > 0 {
			next.Treatments = &custodyv1.Treatments{List: treatmentList, Codes: set(c.Found.Treatments)}
		}
		all = append(all, next)
	}
	return distinctConcerns(all)
}

// named returns the value that has a name in summaries, or zero.
func named[E vocabulary.Enum](name string) E {
	for _, value := range vocabulary.Choices[E]() {
		if vocabulary.Name(value.Descriptor().Values().ByNumber(value.Number())) == name {
			return value
		}
	}
	return 0
}

// Mention returns a document for goods that are only partly those of d. It names the origin of d without stating it,
// and has no owners.
func Mention(d *custodyv1.Attest) *custodyv1.Attest {
	past := proto.CloneOf(cmp.Or(d.Past, &custodyv1.Past{}))
	past.Owners = nil
	past.OwnersUnordered = false
	past.FromSource = false
	past.StatedCountries = set(past.StatedCountries, d.Countries)
	past.StatedProducers = set(past.StatedProducers, []string{d.Producer})
	past.StatedRefiners = set(past.StatedRefiners, []string{d.Refiner, d.RefinerId})
	mention := document(0, rules.Source{}, nil)
	mention.Past = past
	return mention
}
