package report

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

const (
	madeByOthers = "made by another business"
	// ConfidentialLineage is the notice of a lineage that NewSummarizedLineage makes.
	ConfidentialLineage = "This lineage is not complete, because other businesses' trade is confidential. " +
		"It has the steps that you may see, and the origins of the signed summaries, which cover the whole history."
)

// NewSummarizedLineage makes the lineage of an item as far as its reader sees the entries. g only names the ledger.
func NewSummarizedLineage(g *provenance.Graph, item *Summarized, names map[ledger.PartyID]string) *Lineage {
	b, l := newLineage(g, item.ID, item.Summary, names)
	l.Notice = ConfidentialLineage

	// Collect each item once, and order them as a graph does.
	items := []*Summarized{item}
	for n := 0; n < len(items); n++ {
		for _, input := range items[n].Inputs {
			if !slices.Contains(items, input.Summarized) {
				items = append(items, input.Summarized)
			}
		}
	}
	slices.Reverse(items)
	slices.SortStableFunc(items, func(a, b *Summarized) int { return cmp.Compare(a.Made.Index, b.Made.Index) })
	for _, seen := range items {
		l.Nodes = append(l.Nodes, b.summarizedNode(seen))
	}

	l.Edges = []Edge{}
	for to, seen := range items {
		for _, input := range seen.Inputs {
			from := slices.Index(items, input.Summarized)
			l.Nodes[to].inputs = append(l.Nodes[to].inputs, from)
			l.Nodes[from].outputs = append(l.Nodes[from].outputs, to)
			l.Edges = append(l.Edges, Edge{From: l.Nodes[from].Item, To: l.Nodes[to].Item, How: cmp.Or(input.By.What, "set"), Index: input.By.Index})
		}
	}
	return l
}

func (b *builder) summarizedNode(seen *Summarized) Node {
	n := Node{Item: seen.ID.String(), Status: status(seen.Summary.Status, seen.Holding.Within), Made: madeByOthers}
	n.describe(seen.Summary)
	if made := seen.Made; made.Index != 0 {
		n.Made, n.Index, n.Time, n.Party = made.What, made.Index, made.Time, b.names.Party(made.By)
		n.details = []string{made.What + ", " + telling.Date(made.Time), b.names.Parties[made.By]}
	}
	if seen.Summary.Status == rules.Live && seen.Holding.Within == (ledger.ItemID{}) {
		n.Holder = b.who(seen.Holding.Custody)
	}
	b.addSummarizedOrigins(&n, goodsOfSummary(seen), seen.ID, true)
	return n
}
