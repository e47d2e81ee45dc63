package book

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
)

// ReplacedIDs maps the id of each lost event that was recorded again, and of each item that the event made, to the
// new id. Keys and values are the raw bytes of the ids.
func (b *Book) ReplacedIDs(losses []Loss) (map[string][]byte, error) {
	ids := map[string][]byte{}
	received, err := ReceivedAs.Texts(b)
	if err != nil {
		return nil, err
	}
	for subject, value := range received {
		old, err := ledger.ParseItemID(subject)
		if err != nil {
			continue
		}
		if id, err := ledger.ParseItemID(value); err == nil {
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
		for i := range uint32(wire.Outputs(wire.Body(LostEvent(l)))) {
			old := ledger.NewItemID(l.Event, i)
			replacement := ledger.NewItemID(l.Replacement, i)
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
	return ids, nil
}

// CurrentID returns an item's id after the replacements that ReplacedIDs found.
func CurrentID(item ledger.ItemID, newIDs map[string][]byte) ledger.ItemID {
	if id, ok := newIDs[string(item[:])]; ok {
		return wire.ItemID(id)
	}
	return item
}
