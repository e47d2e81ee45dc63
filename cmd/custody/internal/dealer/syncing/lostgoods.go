package syncing

import (
	"cmp"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
)

// ReplacedIDs returns the new id of each event that was recorded again, and of the items that it made.
func (s *LossCheck) ReplacedIDs(losses []book.Loss) map[string][]byte {
	ids := map[string][]byte{}
	received, _ := s.core.Book.Notes(book.ReceivedAs) // without them the goods count as missing
	for subject, value := range received {
		old, oldErr := ledger.ParseItemID(subject)
		if id, err := ledger.ParseItemID(value); cmp.Or(oldErr, err) == nil {
			ids[string(old[:])] = id[:]
		}
	}
	for _, l := range losses {
		if l.NewItem != (ledger.ItemID{}) {
			ids[string(l.Item[:])] = l.NewItem[:]
		}
		if l.Replacement == (ledger.EventID{}) {
			continue
		}
		ids[string(l.Event[:])] = l.Replacement[:]
		for i := range uint32(wire.Outputs(wire.Body(book.LostEvent(l)))) {
			old, replacement := ledger.NewItemID(l.Event, i), ledger.NewItemID(l.Replacement, i)
			ids[string(old[:])] = replacement[:]
		}
	}
	for old := range ids { // a replacement may have been lost and replaced in turn
		for range losses {
			later, ok := ids[string(ids[old])]
			if !ok {
				break
			}
			ids[old] = later
		}
	}
	return ids
}

// CurrentID returns an item's id after the replacements that ReplacedIDs found.
func CurrentID(item ledger.ItemID, newIDs map[string][]byte) ledger.ItemID {
	if id, ok := newIDs[string(item[:])]; ok {
		return wire.ItemID(id)
	}
	return item
}
