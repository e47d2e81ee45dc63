package declaration

import (
	"cmp"
	"sort"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/summary"
)

// Cause is a gap, a concern or another line of an overview, with the labels of all items that have it.
type Cause struct {
	Code  string       `json:"code,omitempty"`
	Rank  summary.Rank `json:"rank,omitempty"`
	Text  string       `json:"text"`
	Items []string     `json:"items"`

	last      *Item
	ofFigures bool // the declarant corrects a karat or weight
}

func (c Cause) key() [3]string { return [3]string{c.Code, c.Rank.String(), c.Text} }

// Causes is a list of causes, the most serious first.
type Causes []*Cause

// Adverse returns the stops and warnings.
func (list Causes) Adverse() Causes {
	return list[:sort.Search(len(list), func(i int) bool { return list[i].Rank < summary.Warning })]
}

// Notes returns all but the stops and warnings.
func (list Causes) Notes() Causes { return list[len(list.Adverse()):] }

// group lists each distinct cause of some items once. It skips a cause without text.
func group(items []*Item, of func(*Item) []Cause) Causes {
	all := map[[3]string]*Cause{}
	for _, item := range items {
		for _, c := range of(item) {
			if c.Text == "" {
				continue
			}
			key := c.key()
			if all[key] == nil {
				all[key] = &Cause{Code: c.Code, Rank: c.Rank, Text: c.Text}
			}
			if line := all[key]; line.last != item {
				line.last = item
				line.Items = append(line.Items, item.Label)
			}
		}
	}
	return sortedValues(all, func(a, b *Cause) int {
		return cmp.Or(cmp.Compare(b.Rank, a.Rank), strings.Compare(a.Text, b.Text), strings.Compare(a.Code, b.Code))
	})
}
