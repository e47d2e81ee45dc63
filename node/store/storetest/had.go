package storetest

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/store"
)

// PartyAndItem is what Twin.Had is found by.
type PartyAndItem struct {
	Party ledger.PartyID
	Item  ledger.ItemID
}

// lose notes who lost what by one entry, from what items were before and are after it.
func (t *Twin) lose(index uint64, changed []rules.Item) {
	for _, after := range changed {
		before, existed := t.Items[after.ID]
		if !existed || after.Set() {
			if after.Set() && !before.Set() {
				t.setIn(after.ID)
			}
			continue
		}
		for party := range t.Parties {
			owned, owns, holds := Owns(party, before), Owns(party, after), after.Custody.Is(party)
			if lost := owned && !owns || !owned && before.Custody.Is(party) && !owns && !holds; !lost {
				continue
			}
			of := PartyAndItem{party, after.ID}
			with := t.inPiece[of] // until when it had the item with the piece
			switch {
			case !before.Set() && owned:
				t.had(of, store.Had{Owned: index})
			case !before.Set():
				t.had(of, store.Had{Held: index})
			case !owned:
				t.had(of, store.Had{Held: max(with.Owned, with.Held)})
			case with.Held < with.Owned:
				t.had(of, store.Had{Owned: with.Owned})
			default:
				t.had(of, with)
			}
		}
	}
}

// had notes until when a party had an item, and with it what is set in there.
func (t *Twin) had(of PartyAndItem, had store.Had) {
	note := func(all map[PartyAndItem]store.Had, of PartyAndItem) {
		before := all[of]
		all[of] = store.Had{Owned: max(before.Owned, had.Owned), Held: max(before.Held, had.Held)}
	}
	note(t.Had, of)
	for id, item := range t.Items {
		if item.Within == of.Item {
			note(t.inPiece, PartyAndItem{of.Party, id})
		}
	}
}

// setIn forgets until when anybody had an item with an earlier piece.
func (t *Twin) setIn(item ledger.ItemID) {
	for party := range t.Parties {
		delete(t.inPiece, PartyAndItem{party, item})
	}
}

// Has tells whether a party holds an item or owns a share of it, or of the piece that it
// is set in.
func (t *Twin) Has(party ledger.PartyID, item rules.Item) bool {
	for item.Set() {
		item = t.Items[item.Within]
	}
	return item.Custody.Is(party) || Owns(party, item)
}

// Owns tells whether a party owns a share of an item.
func Owns(party ledger.PartyID, item rules.Item) bool {
	return slices.ContainsFunc(item.Title, func(s rules.Share) bool { return s.Owner.Is(party) })
}
