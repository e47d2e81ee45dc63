package papers

import (
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/deploy/policies"
	"github.com/custodyledger/custodyledger/ledger/report/certificate"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// listingsOf returns the countries, refiners and makers of bars that the built-in import rules list for some goods.
func listingsOf(goods *summary.Summary) certificate.Listings {
	all := certificate.ListingsOf(goods, policies.Listed)
	for _, part := range goods.Parts {
		for _, o := range part.Origins {
			for _, listed := range policies.ListedNames(part, o) {
				if listed.Role != policies.Refiner && listed.Role != policies.Maker {
					continue
				}
				name := words.OneLine(listed.Name)
				text := "the record names " + name + " as the " + string(listed.Role) + " of the " + summary.MaterialOf(part.Matter)
				if !slices.ContainsFunc(all, func(l certificate.Listing) bool { return l.Text == text }) {
					all = append(all, certificate.Listing{Countries: []string{}, Name: name, Text: text})
				}
			}
		}
	}
	return all
}
