package released

import (
	"cmp"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"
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
	sums := map[[2]string]*Total{}
	for m := range materials(items) {
		key := [2]string{m.Material, m.Text}
		if sums[key] == nil {
			sums[key] = &Total{Material: m.Material, Origin: m.Origin, unit: m.unit}
		}
		sums[key].Lines++
		sums[key].Mass.add(m.Mass, m.unit)
	}
	return sortedValues(sums, func(a, b *Total) int {
		return cmp.Or(strings.Compare(a.Material, b.Material), strings.Compare(a.Text, b.Text))
	})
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

// suppliers counts what a supplier can be asked about: listed parts that may be mined, and of an alloy the main metal.
func suppliers(items []*Item, own Declarant) []*Supplier {
	byName := map[string]*Supplier{}
	for m := range materials(items) {
		counted := map[string]bool{"": true}
		for _, first := range m.lots {
			name := own.about(first).Name
			if counted[name] || m.Alloying || m.Unlisted || m.unasked {
				continue
			}
			counted[name] = true
			if byName[name] == nil {
				byName[name] = &Supplier{Name: name}
			}
			byName[name].count(m)
		}
	}
	for _, s := range byName {
		s.conclude()
	}
	return sortedValues(byName, func(a, b *Supplier) int { return strings.Compare(a.Name, b.Name) })
}

// count leaves out a material whose origin is on record from somebody else: nobody asks the supplier for it.
func (s *Supplier) count(m *Material) {
	switch {
	case m.Disputed:
		s.Disputed++
	case m.Unknown():
		s.Unknown++
	case m.supplied:
		s.Answered++
	default:
		return
	}
	s.Materials++
	s.replied = s.replied || m.Answered
}

func (s *Supplier) conclude() {
	switch {
	case s.Materials == 0:
		s.Answer, s.Text = "not-needed", "no answer on record, and no origin is missing"
		return
	case s.Answered == s.Materials:
		s.Answer, s.Text = "full", "answered in full"
	case s.replied:
		s.Answer, s.Text = "part", "answered in part"
	default:
		s.Answer, s.Text = "none", "no answer on record"
	}
	s.Text += fmt.Sprintf(": it gave the origin of %d of %s", s.Answered, plural(s.Materials, "material"))
	if s.Disputed > 0 {
		s.Text += fmt.Sprintf(", not counting %d whose origin is disputed", s.Disputed)
	}
}

// causes groups gaps or warnings by their text.
type causes map[string]*Cause

func (all causes) add(c Cause, item *Item) {
	if all[c.Text] == nil {
		all[c.Text] = &c
	}
	if group := all[c.Text]; group.last != item {
		group.last = item
		group.Items = append(group.Items, item.Label)
	}
}

func (all causes) sorted() []*Cause {
	return sortedValues(all, func(a, b *Cause) int { return strings.Compare(a.Text, b.Text) })
}
