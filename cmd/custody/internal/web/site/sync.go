package site

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/sshagent"
	"github.com/custodyledger/custodyledger/cmd/internal/ownnode"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

const (
	// PagePatience is how long a page waits for the ledger's latest before it shows the book's copy.
	PagePatience = 150 * time.Millisecond
	// NodePatience is the same for what only a node can tell.
	NodePatience = 10 * time.Second
	// syncPatience is how long a sync may take before pages say that they are behind.
	syncPatience = 15 * time.Second
)

// ledgerCopy keeps track of how current the book's copy of the ledger is.
type ledgerCopy struct {
	// turn is held during a sync.
	turn chan struct{}

	mu    sync.Mutex
	known CopyState // guarded by mu
	began time.Time // guarded by mu; of the running sync, else zero
}

// CopyState says how current the page's data is.
type CopyState struct {
	At          time.Time          // of the last sync that worked
	Problem     string             // of the last sync
	LoggedOut   bool               // the last sync failed for lack of a login
	AgentFailed bool               // the login is lacking because an SSH agent did not sign, as Problem says
	ClockJumped bool               // it failed because the date must be confirmed
	Behind      bool               // a sync is taking long
	Warnings    []business.Warning // about the business itself, as in the inbox
}

// SetProblem replaces the problem of the last sync.
func (s *Server) SetProblem(text string) {
	s.copy.mu.Lock()
	defer s.copy.mu.Unlock()
	s.copy.known.Problem = text
}

// CopyState returns the state after the last sync.
func (s *Server) CopyState() CopyState {
	c := &s.copy
	c.mu.Lock()
	defer c.mu.Unlock()
	state := c.known
	state.Behind = !c.began.IsZero() && time.Since(c.began) > syncPatience
	return state
}

// takeTurn tells whether the caller may sync; it must call endTurn then.
func (c *ledgerCopy) takeTurn(ctx context.Context) bool {
	select {
	case c.turn <- struct{}{}:
		c.mu.Lock()
		defer c.mu.Unlock()
		c.began = time.Now()
		return true
	case <-ctx.Done():
		return false
	}
}

func (c *ledgerCopy) endTurn() { <-c.turn }

// Sync brings the copy up to date. If that outlasts the caller's patience, it goes on by itself.
func (s *Server) Sync(patience time.Duration) {
	ctx, done := context.WithTimeout(s.Ctx, patience)
	defer done()
	if !s.copy.takeTurn(ctx) {
		return
	}
	s.Running.Go(func() {
		defer done()
		defer s.copy.endTurn()
		state := s.CopyState()
		err := s.Page.ReadLedger(&state)
		state.LoggedOut, state.AgentFailed = IsLoggedOut(err), sshagent.IsAgentError(err)
		_, state.ClockJumped = errors.AsType[*ownnode.ClockJump](err)
		if err != nil {
			state.Problem = s.Explain(err).String()
		} else {
			state.At, state.Problem = s.Shop.Now(), ""
		}
		s.copy.mu.Lock()
		s.copy.known, s.copy.began = state, time.Time{}
		s.copy.mu.Unlock()
		s.Page.Synced(err)
	})
	<-ctx.Done()
}

// IsLoggedOut reports whether a read failed for lack of a login.
func IsLoggedOut(err error) bool {
	refused, ok := errors.AsType[*client.Refused](err)
	return ok && refused.Reason == client.ReasonReadsClosed || errors.Is(err, keyfile.ErrNoTerminal) || sshagent.IsAgentError(err)
}
