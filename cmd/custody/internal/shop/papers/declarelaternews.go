package papers

import (
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// laterNews is what today's records of a line's goods, parts and products say beyond the line's summary as shipped.
type laterNews struct {
	concerns     summary.Concerns // stops and findings
	isDocumented bool             // later documents give other facts
	countries    []string         // of origin, which only those documents name
	// answeredOn has, by index of a shipped part, the items that got a supplier's answer about it.
	answeredOn map[int][]ledger.ItemID
}

// addConcerns adds the stops and findings of a part or product that the summary of the line lacks.
func (n *laterNews) addConcerns(now, line *summary.Summary) {
	findings := []summary.Code{summary.NatureFound, summary.OriginFound, summary.TreatmentFound}
	isNews := func(c summary.Concern) bool {
		isStopOrFinding := c.Rank == summary.Stop || slices.Contains(findings, c.Code)
		return isStopOrFinding && lacks(line.Concerns, c)
	}
	n.concerns = n.concerns.With(now.Concerns.Filter(isNews)...)
}

func lacks(list summary.Concerns, c summary.Concern) bool { return len(list.With(c)) > len(list) }

// addDocuments notes that documents have changed the facts of an earlier summary.
func (n *laterNews) addDocuments(now, then *summary.Summary) {
	n.isDocumented = true
	known := countriesOfOrigin(then)
	for _, country := range slices.Sorted(maps.Keys(countriesOfOrigin(now))) {
		if !known[country] {
			n.addCountry(country)
		}
	}
}

func (n *laterNews) addCountry(country string) { n.countries = words.AppendOnce(n.countries, country) }

func countriesOfOrigin(s *summary.Summary) map[string]bool {
	all := map[string]bool{}
	for _, part := range s.Parts {
		for _, o := range part.Origins {
			for country := range strings.FieldsSeq(o.Countries) {
				all[country] = true
			}
		}
	}
	return all
}

// text returns sentences without the final period, or "" if there is no news.
func (n laterNews) text() string {
	var concerns, documents string
	if len(n.concerns) > 0 {
		concerns = "Later news about a part or product of these goods: " + strings.Join(telling.Clauses(n.concerns), "; ")
	}
	if n.isDocumented {
		var names []string
		for _, country := range n.countries {
			names = append(names, telling.Country(country))
		}
		documents = "Later documents about these goods, or about a part or product of them, give other facts" +
			words.After(", and name as origin ", strings.Join(names, ", "))
	}
	return words.Join(". ", concerns, documents)
}

// warnings returns the news that speaks against the goods. Later documents do so only if they name a sanctioned country.
func (n laterNews) warnings() (all []declaration.LaterNews) {
	for _, c := range n.concerns {
		all = append(all, declaration.LaterNews{Text: validText(telling.Clause(c)), Stop: c.Rank == summary.Stop, Countries: c.Found.Countries})
	}
	for _, country := range n.countries {
		if declaration.IsSanctioned(country) {
			all = append(all, declaration.LaterNews{Text: "a document names " + telling.Country(country) + " as origin", Countries: []string{country}})
		}
	}
	return all
}

// addLaterNews adds the news of each line as the declarant's warnings. It also puts the news after the declarant's name
// for the line, so that every list of the goods shows it.
func (c *selection) addLaterNews(own *declaration.Declarant) {
	own.LaterNews = map[string][]declaration.LaterNews{}
	for line, news := range c.laterNews {
		if item, isDeclared := own.Items[line.String()]; isDeclared {
			item.Name = words.Join(". ", item.Name, news.text())
			own.Items[line.String()] = item
			if warnings := news.warnings(); warnings != nil {
				own.LaterNews[line.String()] = warnings
			}
		}
	}
}

// tellSigner fills in the concerns that no summary has. The files have the later news, so that news is not private.
func (d *Declared) tellSigner(unfiled map[ledger.ItemID]summary.Concerns, news map[ledger.ItemID]laterNews) {
	private, all := maps.Clone(unfiled), maps.Clone(unfiled)
	for line, n := range news {
		private[line] = unfiled[line].Filter(func(c summary.Concern) bool { return lacks(n.concerns, c) })
		all[line] = unfiled[line].With(n.concerns...)
	}
	d.Private, _ = d.ForSigner(private)
	_, d.AllConcerns = d.ForSigner(all)
}
