package report

import (
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// Holding says who has and who owns goods. A set part has the holding of its outermost piece.
type Holding struct {
	Custody rules.Holder
	Title   []rules.Share // empty if the reader does not see the piece
	Within  ledger.ItemID // the piece that the goods are set in; zero if none
}

const (
	holderOfPiece = "whoever has the piece that it is set in"
	ownerOfPiece  = "whoever owns the piece that it is set in; the owner may have changed since it was set"
)

// PieceIsUnknown reports whether an item is set in a piece whose later entries the graph may lack. The item's own
// entries then do not say who has it. See Options.Holdings.
func PieceIsUnknown(item *provenance.Item) bool { return item.Set() && item.Outermost().Partial() }

// holding returns who has the goods, or the zero Holding if neither their entries nor a node says so.
func (b *builder) holding(g goods) Holding {
	switch {
	case g.entries == nil:
		return g.seen.Holding
	case PieceIsUnknown(g.entries):
		return b.holdings[g.id]
	}
	piece := g.entries.Outermost()
	return Holding{Custody: piece.Custody, Title: piece.Title}
}

// addHolding names the holder and the owners. Where no party is known, a signed summary has the owner's role.
func (b *builder) addHolding(r *Item, g goods) {
	h := b.holding(g)
	if len(h.Title) == 0 {
		owner := ownerOfPiece
		if isSigned := g.facts.LateNews; isSigned {
			owner = telling.Owner(g.facts.Owner)
		}
		r.Held, r.Owned = holderOfPiece, []Owner{{Owner: owner, Parts: 1, Of: 1}}
		return
	}
	r.Held = b.who(h.Custody)
	var of uint64
	for _, share := range h.Title {
		of += uint64(share.Parts)
	}
	for _, share := range h.Title {
		r.Owned = append(r.Owned, Owner{Owner: b.who(share.Owner), Parts: share.Parts, Of: of})
	}
}
