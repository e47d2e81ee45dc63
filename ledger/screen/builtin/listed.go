package builtin

import (
	"slices"
	"strings"
	"sync"

	"github.com/custodyledger/custodyledger/ledger/screen"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

var parsed = sync.OnceValue(func() *screen.Policy {
	all := &screen.Policy{}
	for _, name := range []string{"us", "eu", "uk"} {
		all.Rules = append(all.Rules, Policy(name).Rules...)
	}
	return all
})

// Listed returns the countries of a part that the rules of the US, the EU or the UK name for its material.
func Listed(part summary.Part) []string { return parsed().Lists(part) }

// Listings returns the countries, mines, producers, refiners and makers of bars that those rules list for some goods. A certificate, an
// invoice and the check page all warn of them.
func Listings(goods *summary.Summary) telling.Listings {
	all := telling.ListingsOf(goods, Listed)
	for _, part := range goods.Parts {
		for _, o := range part.Origins {
			for _, listed := range ListedNames(part, o) {
				name := strings.Join(strings.Fields(listed.Name), " ")
				who, verb := whoNames(goods, o, listed.Name), " names "
				if like, isLike := strings.CutPrefix(name, LikePrefix); isLike && who == bySupplier {
					name, verb = like, " gives "+LikePrefix
				}
				text := who + verb + name + " as the " + string(listed.Role) + " of the " + summary.MaterialOf(part.Matter)
				if !slices.ContainsFunc(all, func(l telling.Listing) bool { return l.Text == text }) {
					all = append(all, telling.Listing{Countries: []string{}, Name: name, Text: text})
				}
			}
		}
	}
	return all
}

// LikePrefix begins the text that stands for a supplier's withheld name which only resembles a listed one. The listed
// name follows.
const LikePrefix = "a name like "

const bySupplier = "a supplier"

// whoNames tells a name on the record from one that only summary.Summary.WithAnswers has added to an origin.
func whoNames(goods *summary.Summary, o summary.Origin, name string) string {
	isAnswered := slices.ContainsFunc(goods.Concerns, func(c summary.Concern) bool {
		return c.IsContraryAnswer() && (c.Found.Producer == name || c.Found.Refiner == name)
	})
	if isAnswered && name != o.Producer && name != o.Refiner {
		return bySupplier
	}
	return "the record"
}
