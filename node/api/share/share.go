// Package share keeps one client's bulk work from slowing the others.
//
// A client that is alone may use the whole node. While somebody else writes at an ordinary
// pace, at this node or any other, each client is held to a rate: its share. Taking turns
// would not be enough, because a busy processor and large raft entries delay even the
// write that is first in line.
package share

import (
	"errors"
	"maps"
	"net/netip"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
)

// RateDefault is a client's share, in events a second.
const RateDefault = 400

// burst is how much of its share a client that was idle may use at once.
const burst = 250 * time.Millisecond

// ErrExceeded says that a client has more waiting than its share allows. Nothing was done.
var ErrExceeded = errors.New("share: the client asks for more than its share")

// Client is whoever has a share. The address counts too, so that nobody can use up a
// party's share from elsewhere by sending its old events again.
type Client struct {
	Party   ledger.PartyID // zero for whoever is not known to be one
	Address netip.Addr
	// Stream keeps a shop's import from holding up the sale at its own counter.
	Stream bool
}

// Shares are those of one node's clients. Safe for concurrent use; they start no goroutine.
type Shares struct {
	rate    float64
	crowded int // open writes from which on places are divided equally

	mu       sync.Mutex
	activity activity
	writers  map[Client]*writer
	open     int                        // writes of all writers
	busy     int                        // writers with an open write
	readers  map[Client]time.Time       // until when each has used up its share
	streamed map[ledger.EventID]*Stream // open writes of streams, by their first event
	swept    time.Time
}

// New gives each client a rate of events a second, at a node that works on so many writes
// at a time.
func New(rate, places int) *Shares {
	return &Shares{
		rate:     float64(rate),
		crowded:  places / 3, // a leader needs the rest for what other nodes forward
		activity: activity{due: map[ledger.PartyID]time.Time{}},
		writers:  map[Client]*writer{},
		streamed: map[ledger.EventID]*Stream{},
		readers:  map[Client]time.Time{},
	}
}

// cost is how much of a share's time some events take. The share grows with the ordinary
// traffic: on a busy ledger, as much again is hardly felt. The caller holds mu.
func (s *Shares) cost(events float64, now time.Time) time.Duration {
	return seconds(events / (s.rate + s.activity.rateAt(now)))
}

// sweep forgets, once a second, those who owe nothing. The caller holds mu.
func (s *Shares) sweep(now time.Time) {
	if now.Sub(s.swept) < time.Second {
		return
	}
	s.swept = now
	maps.DeleteFunc(s.writers, func(_ Client, w *writer) bool { return w.open+w.waiting == 0 && w.due.Before(now) })
	maps.DeleteFunc(s.readers, func(_ Client, due time.Time) bool { return due.Before(now) })
	maps.DeleteFunc(s.activity.due, func(_ ledger.PartyID, due time.Time) bool { return due.Before(now) })
}

func seconds(s float64) time.Duration { return time.Duration(s * float64(time.Second)) }

// owed is how far a time lies ahead; 0 if it does not.
func owed(due, now time.Time) time.Duration { return max(0, due.Sub(now)) }
