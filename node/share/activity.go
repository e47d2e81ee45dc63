package share

import (
	"math"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
)

const (
	// Presence is how long after an ordinary write its author counts as present.
	Presence = 2 * time.Second
	// ordinaryPart of a share is an ordinary pace. It is less than the whole, or two clients
	// that are held to their shares would go on holding each other.
	ordinaryPart = 0.9
)

// activity says who writes at an ordinary pace. It is under Shares.mu.
type activity struct {
	due map[ledger.PartyID]time.Time // a leaky bucket of each party's recorded events
	// last is the newest ordinary write, other the newest of any other party.
	last, other sighting
	rate        float64   // of ordinary events a second, a moving average as of last
	called      time.Time // when a party last made one write by itself at this node
}

type sighting struct {
	party ledger.PartyID
	at    time.Time
}

// Recorded is told of each party's events that the ledger records, whichever node took
// them. That is how a node knows of the other nodes' clients.
func (s *Shares) Recorded(party ledger.PartyID, first ledger.EventID, events int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	a, now := &s.activity, time.Now()
	s.sweep(now)
	level := owed(a.due[party], now)
	a.due[party] = now.Add(min(level+seconds(float64(events)/(ordinaryPart*s.rate)), Presence))
	if level > burst || s.streamed[first].isBulk(now) {
		return
	}
	a.rate = a.rateAt(now) + 1
	if a.last.party != party {
		a.other = a.last
	}
	a.last = sighting{party, now}
}

func (a *activity) rateAt(now time.Time) float64 {
	return a.rate * math.Exp(-now.Sub(a.last.at).Seconds())
}

// competes tells whether somebody is present whom a client could slow.
func (a *activity) competes(c Client, now time.Time) bool {
	seen := a.last
	if seen.party == c.Party {
		seen = a.other
	}
	return now.Sub(seen.at) < Presence || c.Stream && now.Sub(a.called) < Presence
}
