package api

import (
	"context"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/api/access"
)

// sessionsCheckedEvery is how often open streams are held against the callers' rights.
// It costs two comparisons while nobody's rights change.
const sessionsCheckedEvery = 200 * time.Millisecond

// sessions are the open streams that somebody's login opened. A stream ends when its
// login does, or the rights behind it change: a client that still has rights opens it
// anew, from where it was.
type sessions struct {
	guard *guard
	mu    sync.Mutex
	open  map[*session]struct{} // guarded by mu
}

type session struct {
	shown  *connection
	caller caller
	end    context.CancelCauseFunc
}

// enter has a stream of a caller with a login ended when it must be; leave ends that.
func (s *sessions) enter(ctx context.Context, caller caller, end context.CancelCauseFunc) (leave func()) {
	shown := connectionOf(ctx)
	// Where a caller reads without a login, one that it shows anyway gives no right that could end.
	needsNone := caller.kind == access.Reader && (s.guard.openReads() || s.guard.fromOperator(ctx))
	if shown == nil || shown.claim == nil || caller.kind == access.Stranger || needsNone {
		return func() {}
	}
	entered := &session{shown, caller, end}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.open[entered] = struct{}{}
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.open, entered)
	}
}

// run checks until ctx ends.
func (s *sessions) run(ctx context.Context) {
	tick := time.NewTicker(sessionsCheckedEvery)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
			s.check(ctx)
		case <-ctx.Done():
			return
		}
	}
}

func (s *sessions) check(ctx context.Context) {
	for _, open := range s.all() {
		now, f := s.guard.judge(ctx, open.shown)
		switch {
		case f != nil && f.retry == 0: // not a fault of the node's own
			open.end(f)
		case f == nil && now != open.caller:
			open.end(badLogin("the party's standing has changed; connect again"))
		}
	}
}

func (s *sessions) all() []*session {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := make([]*session, 0, len(s.open))
	for open := range s.open {
		all = append(all, open)
	}
	return all
}

// LoginKey returns the key that the login of a call names, or zero. It verifies nothing.
func LoginKey(ctx context.Context) sign.KeyID {
	if c := connectionOf(ctx); c != nil && c.claim != nil {
		return c.claim.Key
	}
	return sign.KeyID{}
}
