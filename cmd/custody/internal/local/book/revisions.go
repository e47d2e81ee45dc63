package book

import (
	"bytes"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// StandingEntries returns the history of an item without the revisions that say nothing about it today: those of an
// item that is set in it, and each undo together with the restatement that it took back.
func StandingEntries(item ledger.ItemID, history []client.Entry) []client.Entry {
	return StandingEvents(item, history, func(entry client.Entry) *ledger.Event { return entry.Event })
}

// StandingEvents is StandingEntries for any type that holds an event.
func StandingEvents[T any](item ledger.ItemID, history []T, eventOf func(T) *ledger.Event) []T {
	standing := make([]T, 0, len(history))
	for _, entry := range history {
		amend, _ := eventOf(entry).Body.(*custodyv1.Amend)
		switch {
		case amend.GetRevision() != nil && !bytes.Equal(amend.Item.GetItem(), item[:]):
		case wire.IsUndo(amend):
			standing = slices.DeleteFunc(standing, func(earlier T) bool {
				return bytes.Equal(eventOf(earlier).ID[:], amend.Item.GetPrev())
			})
		default:
			standing = append(standing, entry)
		}
	}
	return standing
}
