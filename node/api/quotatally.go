package api

import (
	"sync"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// talliesMax bounds the items whose tallies a node remembers.
const talliesMax = 1024

// quota names the entries that count toward one limit.
type quota struct {
	item     ledger.ItemID
	party    ledger.PartyID
	activity activity
}

// tallies remembers the counts of some items, so that a long history is read only once. It is safe for concurrent use.
type tallies struct {
	mu     sync.Mutex
	byItem map[ledger.ItemID]*tally
}

// of returns the tally of an item. It forgets a random other tally to make room.
func (t *tallies) of(item ledger.ItemID) *tally {
	t.mu.Lock()
	defer t.mu.Unlock()
	if known := t.byItem[item]; known != nil {
		return known
	}
	for other := range t.byItem {
		if len(t.byItem) < talliesMax {
			break
		}
		delete(t.byItem, other)
	}
	if t.byItem == nil {
		t.byItem = map[ledger.ItemID]*tally{}
	}
	t.byItem[item] = &tally{item: item, counts: map[quota]int{}, reviewed: map[reviewOf]bool{}}
	return t.byItem[item]
}

// tally counts the entries on one item by party and activity. It is safe for concurrent use.
type tally struct {
	item ledger.ItemID

	mu       sync.Mutex // for the fields below; writes on the same item wait while one of them reads the history
	next     uint64     // the entries before this one are counted
	counts   map[quota]int
	reviewed map[reviewOf]bool
}

type reviewOf struct {
	party    ledger.PartyID
	document string // the id of its event
}

// count returns the number of recorded entries that share a limit with an event, and whether the event counts too.
func (t *tally) count(snapshot *store.Snapshot, event *ledger.Event) (count int, isCounted bool, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	err = snapshot.ItemEntries(t.item, t.next, func(index uint64, _ []byte) (bool, error) {
		_, _, recorded, err := snapshot.Event(index)
		if err != nil {
			return false, err
		}
		if review, isFirst := t.firstReview(recorded); isFirst {
			t.reviewed[review] = true
		} else {
			t.counts[quota{t.item, recorded.Party, activityOf(recorded)}]++
		}
		t.next = index + 1
		return true, nil
	})
	_, isFirstReview := t.firstReview(event)
	return t.counts[quota{t.item, event.Party, activityOf(event)}], !isFirstReview, err
}

// firstReview reports whether an event is its party's first review of a document. Such a review never counts, or a
// forger could use up a laboratory's limit with copies that the laboratory has to deny.
func (t *tally) firstReview(event *ledger.Event) (_ reviewOf, isFirst bool) {
	body, isReview := event.Body.(*custodyv1.AttestReview)
	review := reviewOf{event.Party, string(body.GetAttestation())}
	return review, isReview && !t.reviewed[review]
}
