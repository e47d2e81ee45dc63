package declaration

import (
	"cmp"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

func materials(items []*Item) iter.Seq[*Material] {
	return func(yield func(*Material) bool) {
		for _, item := range items {
			for _, m := range item.Materials {
				if !yield(m) {
					return
				}
			}
		}
	}
}

// sortedValues never returns nil, so that JSON has a list.
func sortedValues[K comparable, V any](m map[K]V, compare func(a, b V) int) []V {
	return append([]V{}, slices.SortedFunc(maps.Values(m), compare)...)
}

func count(items []*Item) Counts {
	c := Counts{Items: len(items)}
	for m := range materials(items) {
		if m.Alloying {
			continue
		}
		c.Materials++
		c.Unweighed += m.Mass.Unweighed
		if m.Unknown() {
			c.Unknown++
		} else if m.Disputed {
			c.Disputed++
		}
	}
	return c
}

func totals(items []*Item) []*Total {
	sums := map[string]*Total{}
	for m := range materials(items) {
		key := totalKey(m.Code, m.Origin)
		if sums[key] == nil {
			sums[key] = &Total{Material: m.Material, Code: m.Code, Origin: m.Origin, unit: m.unit, plainName: m.plainName}
		}
		sums[key].Lines++
		if m.ofAlloy {
			sums[key].alloyLines++
		} else if sums[key].ofAlloy {
			sums[key].Origin = m.Origin
		}
		if total := sums[key]; total.ofAlloy == m.ofAlloy && total.Text != m.Text { // not all lines lost the same stone
			total.Text = cmp.Or(total.unattributed, total.Text)
		}
		if m.correction != nil {
			sums[key].Corrected++
		}
		if m.answers != nil {
			sums[key].Contradicted++
			sums[key].answers = append(sums[key].answers, m.answers...)
		}
		sums[key].Mass.add(m.Mass, m.unit)
	}
	return sortedValues(sums, func(a, b *Total) int {
		return cmp.Or(strings.Compare(a.Material, b.Material), strings.Compare(a.Text, b.Text),
			strings.Compare(totalKey(a.Code, a.Origin), totalKey(b.Code, b.Origin)))
	})
}

func totalKey(material string, o Origin) string {
	return strings.Join([]string{
		material, o.Kind, strings.Join(o.Countries, " "), strings.Join(o.Others, " "), strconv.FormatBool(o.Disputed),
	}, "|")
}

func refiners(items []*Item) []*Refiner {
	sums := map[[2]string]*Refiner{}
	for m := range materials(items) {
		if !m.gold {
			continue
		}
		key := [2]string{m.Refiner, m.RefinerID}
		if sums[key] == nil {
			sums[key] = &Refiner{Name: m.Refiner, ID: m.RefinerID}
		}
		sums[key].Lines++
		sums[key].Mass.add(m.Mass, m.unit)
	}
	return sortedValues(sums, func(a, b *Refiner) int { return cmp.Or(strings.Compare(a.Name, b.Name), strings.Compare(a.ID, b.ID)) })
}

// suppliers counts what a supplier can be asked about: listed precious parts, and of an alloy the main metal.
func suppliers(items []*Item, own Declarant, rulesVersion uint32) []*Supplier {
	byName := map[string]*Supplier{}
	for m := range materials(items) {
		if m.cultivated && rulesVersion < ledger.RulesVersion4 { // no answer could be recorded, so none was asked for
			continue
		}
		counted := map[string]bool{"": true}
		bought := slices.Clone(m.Bought)
		for _, first := range m.lots {
			bought = append(bought, Purchase{Supplier: own.about(first).Name, SaidUnknown: own.Purchases[first.lot].SaidUnknown})
		}
		for _, from := range bought {
			name := from.Supplier
			if counted[name] || from.Member || m.mixed || m.Alloying || m.Unlisted || m.unasked {
				continue
			}
			counted[name] = true
			if byName[name] == nil {
				byName[name] = &Supplier{Name: name}
			}
			byName[name].count(m, from)
		}
	}
	for _, s := range byName {
		s.conclude()
	}
	return sortedValues(byName, func(a, b *Supplier) int { return strings.Compare(a.Name, b.Name) })
}

// count leaves out a material whose origin is on record from somebody else: nobody asks the supplier for it.
func (s *Supplier) count(m *Material, from Purchase) {
	s.answeredLater = s.answeredLater || from.AnsweredLater
	switch {
	case m.Disputed, m.hasContraryReply:
		s.Disputed++
	case m.Unknown():
		s.Unknown++
		s.saidUnknown = s.saidUnknown || from.SaidUnknown
	case m.supplied && !from.AnsweredByOther:
		s.Answered++
	default:
		return
	}
	s.Materials++
	if !from.AnsweredByOther {
		s.replied = s.replied || m.Answered || m.hasContraryReply
	}
}

func (s *Supplier) conclude() {
	switch {
	case s.answeredLater:
		s.Answer, s.Text = "part", "answered after the goods had changed, according to the declarant; the totals lack that answer"
		return
	case s.Materials == 0:
		s.Answer, s.Text = "not-needed", "no answer on record, and no origin is missing"
		return
	case s.Answered == s.Materials:
		s.Answer, s.Text = "full", "answered in full"
	case s.replied && s.Answered == 0:
		s.Answer, s.Text = "part", "answered"
	case s.replied:
		s.Answer, s.Text = "part", "answered in part"
	case s.saidUnknown:
		s.Answer, s.Text = "unknown", `replied "unknown", according to the declarant`
	default:
		s.Answer, s.Text = "none", "no answer on record"
	}
	s.Text += fmt.Sprintf(": it gave the origin of %d of %s", s.Answered, telling.Count(s.Materials, "material"))
	if s.Disputed > 0 {
		s.Text += fmt.Sprintf(", not counting %d whose origin is disputed", s.Disputed)
	}
}
