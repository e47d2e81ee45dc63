package replica

import (
	"slices"
	"sync"

	"github.com/custodyledger/custodyledger/ledger"
)

// refusals hands the refusals that this node reaches in apply to the callers that have forwarded those submissions.
// The ledger stores no refusal, so a caller must listen before the submission can be applied.
//
// The zero value is ready, and safe for concurrent use.
type refusals struct {
	mu        sync.Mutex
	listeners map[string][]chan ledger.Outcome // by encoded submission
}

// listen returns a channel for the first refusal of an encoded submission. The caller must call stop.
func (r *refusals) listen(submission []byte) (refused <-chan ledger.Outcome, stop func()) {
	key, listener := string(submission), make(chan ledger.Outcome, 1)
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.listeners == nil {
		r.listeners = map[string][]chan ledger.Outcome{}
	}
	r.listeners[key] = append(r.listeners[key], listener)
	return listener, func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.listeners[key] = slices.DeleteFunc(r.listeners[key], func(other chan ledger.Outcome) bool { return other == listener })
		if len(r.listeners[key]) == 0 {
			delete(r.listeners, key)
		}
	}
}

// announce takes the encoded submissions of an applied command, and their outcomes. It never waits for a listener.
func (r *refusals) announce(submissions [][]byte, outcomes []ledger.Outcome) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for i, outcome := range outcomes {
		if outcome.Rejection == nil {
			continue
		}
		for _, listener := range r.listeners[string(submissions[i])] {
			select {
			case listener <- outcome:
			default:
			}
		}
	}
}
