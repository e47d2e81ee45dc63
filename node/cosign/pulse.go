package cosign

import (
	"sync"
	"time"
)

// wakingTime is both the gap between two beats that counts as a freeze, and the time that peers get to answer afterward.
const wakingTime = 3 * ticketsPeriod

// A pulse notices that this process has been frozen, as in a paused virtual machine. It is safe for concurrent use.
type pulse struct {
	mu         sync.Mutex
	last, woke time.Time
}

// beat must be called once in each ticketsPeriod.
func (p *pulse) beat(now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.hasStopped(now) {
		p.woke = now
	}
	p.last = now
}

// hasStopped reports whether the next beat is overdue. The caller holds mu.
func (p *pulse) hasStopped(now time.Time) bool {
	return !p.last.IsZero() && now.Sub(p.last) > wakingTime
}

func (p *pulse) hasJustWoken(now time.Time) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.hasStopped(now) || now.Sub(p.woke) < wakingTime
}

// HasJustWoken reports whether this process was frozen until moments ago. Its peers then look silent although they may
// not be, so it must raise no alarm about them.
func (s *Cosigner) HasJustWoken() bool { return s.pulse.hasJustWoken(time.Now()) }
