package declaration

import (
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Knowledge says how well an origin is known.
type Knowledge int

// The kinds of knowledge, best first.
const (
	Confirmed Knowledge = iota // by an accredited issuer
	Stated                     // a business's word, or a copy that was not checked with its issuer
	Disputed
	NotKnown
	KnowledgeCount
)

// Share is what a summary needs of a Material.
type Share struct {
	Material   string // empty for what an incomplete bill leaves out
	Unit       custodyv1.Material
	Micrograms uint64 // 0 if not weighed
	Knowledge  Knowledge
	ToAsk      bool          // its origin is unknown, and a request to a supplier has a row for it
	Of         ledger.ItemID // the piece or set item that Line belongs to
	Line       int
}

// Shares returns the materials of each item. An alloy counts by its main metal, as in Counts.
func (b *Batch) Shares() map[ledger.ItemID][]Share {
	all := map[ledger.ItemID][]Share{}
	for _, item := range b.items {
		for _, m := range item.Materials {
			if m.Alloying {
				continue
			}
			s := Share{Unit: m.unit, Micrograms: m.Mass.Micrograms, Knowledge: m.knowledge(), Line: m.Line}
			if !m.Unlisted {
				s.Material, s.ToAsk = m.Material, m.Unknown() && !m.unasked
			}
			s.Of, _ = ledger.ParseItemID(m.Of) // newMaterial wrote it
			all[item.id] = append(all[item.id], s)
		}
	}
	return all
}

func (m *Material) knowledge() Knowledge {
	switch {
	case m.Unknown():
		return NotKnown
	case m.Disputed:
		return Disputed
	case m.Basis == provenance.BasisIssuer.String():
		return Confirmed
	}
	return Stated
}
