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
	// Writes on this node's streams are kept apart: a stream may turn out to be bulk work.
	streamed, rest sightings
	rate           float64 // of ordinary events a second, a moving average
	rateAsOf       time.Time
	called         time.Time // when a party last made one write by itself at this node
}

// sightings are the newest ordinary write, and the newest of any other party.
type sightings struct{ last, other sighting }

type sighting struct {
	party  ledger.PartyID
	at     time.Time
	stream *Stream // nil unless it came on one, at this node
}

func (s *sightings) add(seen sighting) {
	if s.last.party != seen.party {
		s.other = s.last
	}
	s.last = seen
}

// besides tells whether another party than this one is present.
func (s *sightings) besides(party ledger.PartyID, now time.Time) bool {
	counts := func(seen sighting) bool {
		return seen.party != party && now.Sub(seen.at) < Presence && !seen.stream.isBulk(now)
	}
	return counts(s.last) || counts(s.other)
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
	seen := sighting{party, now, s.streamed[first]}
	if level > burst || seen.stream.isBulk(now) {
		return
	}
	a.rate, a.rateAsOf = a.rateAt(now)+1, now
	if seen.stream != nil {
		a.streamed.add(seen)
	} else {
		a.rest.add(seen)
	}
}

func (a *activity) rateAt(now time.Time) float64 {
	return a.rate * math.Exp(-now.Sub(a.rateAsOf).Seconds())
}

// competes tells whether somebody is present whom a client could slow.
func (a *activity) competes(c Client, now time.Time) bool {
	return a.rest.besides(c.Party, now) || a.streamed.besides(c.Party, now) || c.Stream && now.Sub(a.called) < Presence
}
