// Package meter carries the progress of long work from a service to a front end, in a context.
package meter

import (
	"context"
	"slices"
	"sync"
)

// Reading is how far a step is.
type Reading struct {
	What        string // such as "Checking records"
	Done, Total int
}

// Meter has the steps that are running. The zero value is ready for use.
type Meter struct {
	// Changed, if set, gets the result of Read after each Add and End, one call at a time.
	Changed func(Reading)

	mu    sync.Mutex
	steps []*Step // guarded by mu; oldest first
}

// Step is counted work. Its methods are safe for concurrent use.
type Step struct {
	meter   *Meter
	reading Reading // guarded by meter.mu
}

type contextKey struct{}

// Attach returns a context whose steps m shows.
func (m *Meter) Attach(ctx context.Context) context.Context {
	return context.WithValue(ctx, contextKey{}, m)
}

// Read returns the oldest running step, of which later ones are parts. It returns zero if there is none.
func (m *Meter) Read() Reading {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.oldest()
}

func (m *Meter) report() {
	if m.Changed != nil {
		m.Changed(m.oldest())
	}
}

func (m *Meter) oldest() Reading {
	if len(m.steps) == 0 {
		return Reading{}
	}
	return m.steps[0].reading
}

// Begin starts a step of total units. The caller must end it. ctx need not have a meter.
func Begin(ctx context.Context, what string, total int) *Step {
	m, ok := ctx.Value(contextKey{}).(*Meter)
	if !ok || total == 0 {
		m = &Meter{}
	}
	s := &Step{m, Reading{What: what, Total: total}}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.steps = append(m.steps, s)
	return s
}

// Add counts finished units.
func (s *Step) Add(count int) {
	s.meter.mu.Lock()
	defer s.meter.mu.Unlock()
	s.reading.Done = min(s.reading.Done+count, s.reading.Total)
	s.meter.report()
}

// End removes the step from its meter.
func (s *Step) End() {
	s.meter.mu.Lock()
	defer s.meter.mu.Unlock()
	s.meter.steps = slices.DeleteFunc(s.meter.steps, func(other *Step) bool { return other == s })
	s.meter.report()
}
