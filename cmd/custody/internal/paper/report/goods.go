package report

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// Summarized is an item whose entries the reader may not see in full, as after a purchase under confidential trade.
type Summarized struct {
	ID      ledger.ItemID
	Summary *summary.Summary // verified
	Holding Holding
	// IsCurrent is false if the goods have left the reader, who then sees them as they were.
	IsCurrent bool
	Entries   []Entry // that the reader may see
	Made      Entry   // the one of them that made the item; zero if the reader does not see it
	// Inputs has what these entries show that the item was made of. Only a lineage needs it.
	Inputs []Input
}

// Entry is an entry that a reader sees without those around it.
type Entry struct {
	Index uint64         `json:"index"`
	Time  uint64         `json:"time_ms"`
	By    ledger.PartyID `json:"-"`
	Party string         `json:"party"` // the report fills it in from By
	What  string         `json:"what"`
}

// Input is goods that went into a Summarized item.
type Input struct {
	*Summarized
	By Entry // zero for a set part, if the reader does not see its setting
}

// goods is one item of a report or a lineage. Its summary has the facts, and its entries add who did what and when.
type goods struct {
	id       ledger.ItemID
	facts    *summary.Summary
	concerns *summary.Summary // facts, unless isRestated

	entries *provenance.Item // nil if seen is set
	seen    *Summarized
	// parts has the entries of each part of the facts. It is nil if the entries have other parts.
	parts []provenance.Part
	// isRestated means that the record was corrected after the entries end, so that their values are outdated.
	isRestated bool
}

func goodsOfEntries(item *provenance.Item, s *summary.Summary) goods {
	g := goods{id: item.ID, facts: s, concerns: s, entries: item}
	if restated := s.RestatedSince(item); restated != nil {
		g.facts, g.isRestated = restated.WithAnswers(s.Concerns), true
		return g
	}
	isSame := func(a provenance.Part, b summary.Part) bool {
		return a.Line == b.Line && len(a.Components) == len(b.Components())
	}
	if parts := item.Parts(); slices.EqualFunc(parts, s.Parts, isSame) { // the book may have taken a part out
		g.parts = parts
	}
	return g
}

func goodsOfSummary(seen *Summarized) goods {
	return goods{id: seen.ID, facts: seen.Summary, concerns: seen.Summary, seen: seen}
}

// itemOfPart returns the set item that a part is, or else the goods themselves.
func (g goods) itemOfPart(index int) ledger.ItemID {
	if g.parts == nil {
		return g.id
	}
	return g.parts[index].Item.ID
}

// entriesOfOrigin returns the entries' view of one origin of a part, or nil.
func (g goods) entriesOfOrigin(index, position int) *provenance.Component {
	if g.parts == nil {
		return nil
	}
	return &g.parts[index].Components[g.facts.Parts[index].ComponentOf(position)]
}

// forSums returns parts with only what provenance.Cover adds up.
func forSums(parts []summary.Part) []provenance.Part {
	sums := make([]provenance.Part, len(parts))
	for n, p := range parts {
		sums[n].Matter = p.Matter
		for _, o := range p.Origins {
			c := provenance.Component{Level: o.Level}
			c.Source, c.Micrograms = o.Source, o.Micrograms
			sums[n].Components = append(sums[n].Components, c)
		}
	}
	return sums
}

const restatedText = "The record was corrected after the last entry shown here. The materials, weights and origins are " +
	"the corrected ones, from a signed summary. The history, the documents, any drawing and the bundle are from before."

// noteRestated flags an item whose values are not those of the entries. It replaces a caller's flag of that code.
func (r *Report) noteRestated(item ledger.ItemID) {
	flag := Flag{FlagRestated, item.String(), restatedText}
	isSame := func(f Flag) bool { return f.Code == flag.Code && f.Item == flag.Item }
	r.since = append(slices.DeleteFunc(r.since, isSame), flag)
}
