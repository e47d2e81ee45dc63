package washing

import (
	"context"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/proposal"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/proposals"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger"
)

// This file has the steps of rules version 5.

const bannedProposal = "banned-proposal"

// memberSale is the sale of a whole item, or of the piece that it was set in.
type memberSale struct {
	*kind
	seller *trader
	item   ledger.ItemID
	name   string
	closed bool // it has a proposal, or the seller has sold the item again
}

func (w *world) noteSale(g *goods) {
	for _, earlier := range g.sales {
		earlier.closed = earlier.closed || earlier.seller == g.owner
	}
	if g.kind != piece {
		g.sales = union(g.sales, []*memberSale{{kind: g.kind, seller: g.owner, item: g.item, name: g.name}})
	}
	for _, part := range g.parts {
		w.noteSale(part)
	}
}

func (p past) hasProposedTaint() bool { return slices.Contains(p.taints, bannedProposal) }

// fixOf gives the material of some goods one value.
func fixOf(k *kind, name, value string) registry.Fix {
	if k.line > 0 {
		name = typedgoods.LinePrefix(int(k.line)) + name
	}
	return registry.Fix{Values: typedgoods.Values{name: value}}
}

// fixAsOwner restates goods wherever they are: bought, set, on memo or with a customer.
func (w *world) fixAsOwner() {
	need(w.revises)
	g := w.choose(func(g *goods) bool { return g.kind != piece })
	choices := [][2]string{{"origin", "CA"}, {"origin", "CA"}, {"origin", ""}, {"producer", ""}}
	if g.material == "gold" {
		choices = append(choices, [2]string{"material", "gold 14k"})
	} else {
		choices = append(choices, [2]string{"weight", grams(g.matter().Micrograms / 10 * 9)}, [2]string{"treatments", "F@2020"})
	}
	choice := pick(w, choices)
	w.fix(g, choice[0], choice[1])
}

// fix leaves the rest of the lot honest, unless the owner recorded that lot.
func (w *world) fix(g *goods, name, value string) {
	g.owner.execute(g.owner.Registry.PlanFix(w.ctx, g.target(), fixOf(g.kind, name, value)))
	g.doubted = true
	for _, l := range filter(g.lots, func(l *lot) bool { return l.recorder == g.owner }) {
		l.restated = true
		w.doubt(l)
	}
	w.tell(g.lots, "The %s fixes the %s of %s to %q.", g.owner, name, g, value)
}

func (w *world) fixToBanned() {
	need(w.revises)
	g := w.honest(func(g *goods) bool { return !g.hasRecorder(g.owner) })
	w.fix(g, "origin", g.banned)
	g.taints = []string{w.step}
}

// undoFix also undoes adoptions.
func (w *world) undoFix() {
	g := w.choose(func(g *goods) bool {
		_, err := g.owner.Undo.LastFix(g.item)
		return err == nil && Must(g.owner.Stock.Item(g.item)).Raw().View.Undoable
	})
	w.reverse(g.owner, Must(g.owner.Undo.LastFix(g.item)).ID)
	w.tell(g.lots, "The %s undoes its fix of %s.", g.owner, g)
}

// propose has a former owner propose an origin, and returns all goods that have come of its sale.
func (w *world) propose(country func(*kind) string) []*goods {
	need(w.revises && len(w.traders) > 1)
	isOpen := func(s *memberSale) bool { return !s.closed }
	if !slices.ContainsFunc(pastOf(w.goods...).sales, isOpen) {
		w.sellWhole(w.atHand(nil))
		w.check(w.changed)
	}
	sale := pick(w, filter(pastOf(w.goods...).sales, isOpen))
	b := sale.seller
	need(Must(b.Fresh().Proposals.IsSold(w.ctx, sale.item)))
	b.execute(b.Proposals.PlanFix(w.ctx, stock.Target{Item: sale.item}, fixOf(sale.kind, "origin", country(sale.kind))))
	sale.closed, w.proposed = true, true
	reached := filter(w.goods, func(g *goods) bool { return slices.Contains(g.sales, sale) })
	lots := pastOf(reached...).lots
	for _, l := range lots {
		l.restated = true
		w.doubt(l)
	}
	w.tell(lots, "The %s proposes %s for %s, which it has sold.", b, country(sale.kind), sale.name)
	return reached
}

func (w *world) proposeCanada() { w.propose(func(*kind) string { return "CA" }) }

func (w *world) proposeBanned() {
	for _, g := range w.propose(func(k *kind) string { return k.banned }) {
		g.taints = union(g.taints, []string{bannedProposal})
	}
}

// deliverProposals syncs all traders until no letter is under way.
func (w *world) deliverProposals() {
	for range stepsCount {
		isUnderWay := false
		for _, b := range w.traders {
			for _, p := range Must(b.Fresh().Proposals.List()) {
				isUnderWay = isUnderWay || p.State == proposals.Sent
			}
		}
		if !isUnderWay {
			return
		}
	}
	panic("a proposal does not arrive")
}

func (w *world) adopt()   { w.decide("adopts", (*proposals.Service).PlanAdopt) }
func (w *world) decline() { w.decide("declines", (*proposals.Service).PlanDecline) }

func (w *world) decide(verb string, plan func(*proposals.Service, context.Context, string) (*planning.Batch, error)) {
	b := pick(w, filter(w.traders, func(b *trader) bool { return len(Must(b.Proposals.Waiting())) > 0 }))
	waiting := Must(b.Proposals.Waiting())
	slices.SortFunc(waiting, func(p, q *proposals.Proposal) int { // ids differ from run to run
		return strings.Compare(p.Partner+proposal.Text(p.Changes), q.Partner+proposal.Text(q.Changes))
	})
	p := pick(w, waiting)
	b.execute(plan(b.Proposals, w.ctx, p.ID))
	about := filter(w.goods, func(g *goods) bool {
		return slices.ContainsFunc(p.Changes, func(c proposal.Change) bool { return c.Item == g.item })
	})
	w.tell(pastOf(about...).lots, "The %s %s the proposal for %s: %s.", b, verb, about, proposal.Text(p.Changes))
}
