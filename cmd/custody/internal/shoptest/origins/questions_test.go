package origins

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/matching"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/relay"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/transfer"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
)

// trueLines names the lines of the seller's invoice that goods are.
func (g *goods) trueLines() string {
	if g.returned {
		return matching.None
	}
	var numbers []string
	for _, line := range g.lines {
		numbers = append(numbers, line.number)
	}
	return strings.Join(numbers, ",")
}

func (w *world) answerAsSeller(seller, buyer *trader, c *relay.Customer) {
	chosen := map[string]string{}
	for _, u := range c.Unmatched {
		g := buyer.goods[slices.IndexFunc(buyer.goods, func(g *goods) bool { return g.invoice == u.Invoice && g.hasHad(u.Number) })]
		// The buyer may have given its number to other goods since. The seller then cannot tell which goods are meant.
		if !slices.ContainsFunc(buyer.goods, func(other *goods) bool { return other != g && other.invoice == g.invoice && other.hasHad(u.Number) }) {
			chosen[u.Key] = g.trueLines()
			w.tell("The %s is asked about %s (%s), and says %s.", seller.name, g, u.Reason, g.trueLines())
		}
	}
	w.total.questions += len(chosen)
	Must(0, seller.Relay.Match(buyer.name, chosen))
}

func (g *goods) hasHad(number string) bool {
	return g.number == number || slices.Contains(g.later, number)
}

func (w *world) answerAsBuyer(buyer *trader, p *transfer.Purchase) {
	for range 3 { // an answer can raise a further question
		if len(p.Questions) == 0 {
			return
		}
		var decision transfer.Decision
		for _, q := range p.Questions {
			g := buyer.goods[slices.IndexFunc(buyer.goods, func(g *goods) bool { return g.item == q.Item })]
			decision.Same = append(decision.Same, transfer.Match{Theirs: g.trueLines(), Ours: q.Item.String()})
			w.tell("The %s is asked about its %s (%s %s), and says %s.", buyer.name, g, q.Kind, q.Reason, g.trueLines())
		}
		w.total.questions += len(decision.Same)
		Must(0, buyer.Received.Decide(w.t.Context(), p, decision))
	}
}
