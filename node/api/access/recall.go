package access

import (
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Recalled reports whether a recall that was not lifted names an item, the piece that it is set in, or anything
// else set in that piece. It does not look at what they were made of, nor at recalls of documents and producers.
func Recalled(snapshot *store.Snapshot, item rules.Item) (bool, error) {
	for open := []ledger.ItemID{Outermost(snapshot, item).ID}; len(open) > 0; open = open[1:] {
		part, _ := snapshot.Item(open[0])
		if recalled, err := hasRecall(snapshot, part); recalled || err != nil {
			return recalled, err
		}
		if matter, _ := snapshot.Matter(part.ID); part.Status == rules.Live {
			open = append(open, matter.Children...)
		}
	}
	return false, snapshot.Err()
}

func hasRecall(snapshot *store.Snapshot, item rules.Item) (bool, error) {
	if !snapshot.MayBeDecided(item) {
		return false, nil
	}
	standing := map[ledger.EventID]bool{}
	err := snapshot.ItemEntries(item.ID, item.Registered+1, func(index uint64, _ []byte) (bool, error) {
		_, _, event, err := snapshot.Event(index)
		if err != nil {
			return false, err
		}
		switch body := event.Body.(type) {
		case *custodyv1.Recall:
			standing[event.ID] = true
		case *custodyv1.Dismiss:
			delete(standing, ledger.EventID(body.Event))
		}
		return true, nil
	})
	return len(standing) > 0, err
}
