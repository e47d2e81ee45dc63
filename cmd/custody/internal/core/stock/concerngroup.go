package stock

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// groupItemsShown bounds the items that a heading names.
const groupItemsShown = 200

// briefItemsShown bounds those of Brief.
const briefItemsShown = 5

// ConcernGroup is a concern with the items that have it.
type ConcernGroup struct {
	telling.Concern
	Items []string `json:"items"` // their labels
}

// Heading returns the rank and the items: "Stop for ."
func (g ConcernGroup) Heading() string { return g.heading(groupItemsShown) }

// Brief is like Heading, but counts all but the first few items.
func (g ConcernGroup) Brief() string { return g.heading(briefItemsShown) }

func (g ConcernGroup) heading(shown int) string {
	return telling.Capital(g.Rank.String()) + " for " + words.Some(g.Items, shown, "and") + "."
}

func (g ConcernGroup) String() string { return g.Heading() + " " + g.Text }

// GroupConcerns groups the concerns of goods, the most serious first. Goods with the same label must be adjacent.
func GroupConcerns[T any](goods []T, of func(T) (label string, concerns []telling.Concern)) []ConcernGroup {
	groups := []ConcernGroup{}
	index := map[string]int{}
	for _, one := range goods {
		label, concerns := of(one)
		for _, c := range concerns {
			c.Part = 0
			key := book.JSONText(c.Concern)
			if at, ok := index[key]; !ok {
				index[key] = len(groups)
				groups = append(groups, ConcernGroup{c, []string{label}})
			} else if g := &groups[at]; g.Items[len(g.Items)-1] != label {
				g.Items = append(g.Items, label)
			}
		}
	}
	slices.SortStableFunc(groups, func(a, b ConcernGroup) int { return cmp.Compare(b.Rank, a.Rank) })
	return groups
}
