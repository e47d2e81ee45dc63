package access

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/store"
)

// former lists until when a party owned and held an item, by itself or as a part of a piece.
//
// The store records when a party lost a piece, but not what was set in the piece at that time. Its records therefore
// only say whether to look, and how far. The timelines decide, so a stone that was set later stays hidden.
func (p *Past) former(party ledger.PartyID, item rules.Item) ([]Standing, error) {
	had, err := p.Had(party, item.ID)
	if err != nil {
		return nil, err
	}
	lastLoss := max(had.Owned, had.Held)
	for piece := item; piece.Set(); {
		piece, _ = p.Item(piece.Within)
		withPiece, err := p.Had(party, piece.ID)
		if err != nil {
			return nil, err
		}
		lastLoss = max(lastLoss, withPiece.Owned, withPiece.Held)
	}
	if lastLoss == 0 {
		return nil, nil
	}

	// Most goods left by an entry of their own, and need no timeline.
	loose, err := p.lostLoose(item, had)
	if err != nil {
		return nil, err
	}
	if !loose {
		had.Owned = p.lostBy(item.ID, lastLoss, func(s Stage) bool { return s.Owns(party) })
		had.Held = p.lostBy(item.ID, lastLoss, func(s Stage) bool { return s.Custody.Is(party) })
	}

	var standings []Standing
	if had.Owned > 0 {
		standings = append(standings, Standing{FormerOwner, had.Owned})
	}
	if had.Held > 0 {
		standings = append(standings, Standing{FormerHolder, had.Held})
	}
	return standings, p.Err()
}

// lostLoose reports whether an item is loose, and each recorded loss is an entry on the item itself. For an item that
// was taken out of a piece, the store records the entry by which the party lost the piece.
func (p *Past) lostLoose(item rules.Item, had store.Had) (bool, error) {
	if item.Set() {
		return false, nil
	}
	for _, loss := range []uint64{had.Owned, had.Held} {
		if loss == 0 || loss == item.LastIndex {
			continue
		}
		onItem := false
		err := p.ItemEntries(item.ID, loss, func(index uint64, _ []byte) (bool, error) {
			onItem = index == loss
			return false, nil
		})
		if err != nil || !onItem {
			return false, err
		}
	}
	return true, nil
}

// lostBy returns the entry that last ended a condition on an item, but at most limit. It returns 0 if the condition
// never held up to limit.
func (p *Past) lostBy(id ledger.ItemID, limit uint64, holds func(Stage) bool) uint64 {
	last := p.lastWhile(id, 0, limit, holds)
	if last == 0 {
		return 0
	}
	return min(last+1, limit)
}

// lastWhile returns the last entry from first to last after which a condition held for an item, or 0 if there is none.
// While the item was set in a piece, the condition is asked of the outermost piece.
func (p *Past) lastWhile(id ledger.ItemID, first, last uint64, holds func(Stage) bool) uint64 {
	for _, stage := range slices.Backward(p.timeline(id, last).upTo(last)) {
		if last < first {
			break
		}
		if stage.Within != (ledger.ItemID{}) {
			if found := p.lastWhile(stage.Within, max(first, stage.Since), last, holds); found != 0 {
				return found
			}
		} else if holds(stage) {
			return last
		}
		last = stage.Since - 1
	}
	return 0
}
