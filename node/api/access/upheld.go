package access

import (
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// upheldAlerts returns an alert, such as "upheld-title", for each dispute about a part of a piece that associations
// upheld after an entry and that still counts.
func upheldAlerts(snapshot *store.Snapshot, part, piece rules.Item, after uint64) (alerts []string, err error) {
	if part.LastIndex <= after || !snapshot.MayBeDecided(part) {
		return nil, nil
	}
	var upheld []provenance.UpheldDispute
	err = snapshot.ItemEntries(part.ID, after+1, func(index uint64, _ []byte) (bool, error) {
		_, entry, event, err := snapshot.Event(index)
		if err != nil {
			return false, err
		}
		ruling, _ := event.Body.(*custodyv1.Ruling)
		dispute, err := eventByID(snapshot, ruling.GetDispute())
		if dispute == nil {
			return err == nil, err
		}
		disputed, err := eventByID(snapshot, dispute.Body.(*custodyv1.Dispute).Event)
		upheld = provenance.Decision{Ruling: event, Dispute: dispute, Disputed: disputed, Index: index, At: entry.RecordedAt}.Apply(part.ID, upheld)
		return err == nil, err
	})
	if err != nil {
		return nil, err
	}
	for _, u := range upheld {
		satisfied := u.SatisfiedBy(piece)
		for _, item := range []ledger.ItemID{part.ID, piece.ID} { // the goods may have passed through the party since
			had, err := snapshot.Had(u.Party, item)
			if err != nil {
				return nil, err
			}
			satisfied = satisfied ||
				u.Ground == custodyv1.DisputeGround_DISPUTE_GROUND_TITLE && had.Owned > u.Index ||
				u.Ground == custodyv1.DisputeGround_DISPUTE_GROUND_CUSTODY && had.Held > u.Index
		}
		if !satisfied {
			alerts = append(alerts, "upheld-"+vocabulary.Word(u.Ground))
		}
	}
	return alerts, nil
}

// eventByID returns a recorded event, or nil.
func eventByID(snapshot *store.Snapshot, id []byte) (*ledger.Event, error) {
	if len(id) != len(ledger.EventID{}) {
		return nil, nil
	}
	index, ok := snapshot.EventIndex(ledger.EventID(id))
	if !ok {
		return nil, snapshot.Err()
	}
	_, _, event, err := snapshot.Event(index)
	return event, err
}
