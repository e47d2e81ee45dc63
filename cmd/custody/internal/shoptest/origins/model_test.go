package origins

import (
	"fmt"
	"slices"
	"strings"

	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// style is a description of goods. A person can tell any two styles of the catalog apart.
type style struct {
	karat, grams   int    // of the gold in a piece; 0 for loose stones
	gem            string // "diamond", a species, or "" for a plain band
	stones, points int    // a point is 0.01 ct
}

var catalog = []style{
	{karat: 18, grams: 4}, {karat: 14, grams: 4}, {karat: 18, grams: 7},
	{18, 4, "diamond", 1, 50}, {18, 4, "diamond", 1, 100}, {18, 4, "diamond", 10, 50}, {14, 4, "diamond", 1, 50},
	{18, 4, "sapphire", 1, 50}, {18, 4, "ruby", 1, 50},
	{0, 0, "diamond", 1, 152}, {0, 0, "diamond", 1, 160}, {0, 0, "diamond", 1, 305}, {0, 0, "ruby", 1, 152},
	{0, 0, "diamond", 150, 152}, {0, 0, "diamond", 500, 500},
	{0, 0, "diamond", 1, 100}, // like the stone of a ring
}

func (s style) isLoose() bool { return s.karat == 0 }

// typed describes a lot of some goods of the style for typedgoods. source is added to each material.
func (s style) typed(count int, source string) (is string, bill []string) {
	stones := "material=gem species=" + s.gem
	if s.gem == "diamond" {
		stones = "material=diamond"
	}
	stones += fmt.Sprintf(" nature=natural stage=polished mass=%.2fct%s", float64(count*s.points)/100, source)
	if count*s.stones > 1 {
		stones += fmt.Sprint(" count=", count*s.stones)
	}
	if s.isLoose() {
		return stones, nil
	}
	bill = []string{fmt.Sprintf("gold %dk %dg%s", s.karat, s.grams, source)}
	if s.gem != "" {
		bill = append(bill, stones)
	}
	return "form=piece", bill
}

// material is the truth about one of the maker's goods.
type material struct {
	producer string   // no other material has it
	country  string   // "" while the maker does not know it
	said     []string // every country that the maker was ever told
	answer   string   // the action that recorded the last answer
	stopped  bool
}

// goods is an item in the book of one business.
type goods struct {
	style
	item   ledger.ItemID
	number string      // in that book, until it is renumbered after its sale
	later  []string    // the numbers that it got then
	truth  []*material // several for a lot
	twins  []*material // that the paperwork cannot tell from the truth

	invoice  string   // on which it was bought
	lines    []*goods // the seller's goods that it is
	theirs   string   // the seller's number, as it was typed in
	slips    []string // what was untidy about that purchase
	returned bool
}

func (g *goods) String() string {
	return fmt.Sprintf("%s %v of invoice %s %q", g.number, g.style, g.invoice, g.slips)
}

// check compares the records of a business with the model.
func (w *world) check(b *trader) {
	b.Fresh()
	for _, g := range b.goods {
		if g.returned {
			continue
		}
		recorded := Must(b.Records.Summaries(g.item))[g.item].Summary
		if wrong := g.wrongIn(recorded); wrong != "" {
			w.t.Errorf("the %s's %s %s", b.name, g, wrong)
		}
		if slices.ContainsFunc(g.truth, func(m *material) bool { return m.country == "" }) {
			continue
		}
		w.total.known++
		if slices.ContainsFunc(recorded.Parts, summary.Part.HasGap) {
			w.t.Logf("No origin has arrived for the %s's %s.", b.name, g)
		} else {
			w.total.arrived++
		}
	}
}

// wrongIn returns the first thing that a record has wrong about the goods, or "".
func (g *goods) wrongIn(recorded *summary.Summary) string {
	possible := slices.Concat(g.truth, g.twins)
	var allowed []string
	for _, m := range possible {
		allowed = append(append(allowed, m.producer), m.said...)
	}
	for _, part := range recorded.Parts {
		for _, o := range part.Origins {
			countries := strings.Fields(o.Countries)
			for _, m := range g.truth {
				if len(countries) > 0 && !slices.Contains(countries, m.country) {
					return fmt.Sprintf("is from %q, and has the origin %s", m.country, countries)
				}
			}
			for _, name := range slices.Concat(countries, o.Earlier.Countries, o.Earlier.Producers, []string{o.Producer}) {
				if name != "" && !slices.Contains(allowed, name) {
					return "names " + name + ", which belongs to other material"
				}
			}
		}
	}
	isStopped := func(m *material) bool { return m.stopped }
	switch {
	case recorded.Concerns.Rank() >= summary.Stop && !slices.ContainsFunc(g.truth, isStopped):
		return "has the stop of other material"
	case recorded.Concerns.Has(summary.OtherWarning) && !slices.ContainsFunc(possible, (*material).hasBadNews):
		return "has the warning of other material"
	case recorded.Concerns.Rank() < summary.Warning && slices.ContainsFunc(g.truth, isStopped):
		return "is stopped upstream, and has no warning"
	}
	return ""
}

func (m *material) hasBadNews() bool { return m.stopped || slices.Contains(m.said, "RU") }
