package web

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/proof"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

const (
	// pagePatience is how long a page waits for the ledger's latest before it shows the book's copy.
	pagePatience = 150 * time.Millisecond
	// nodePatience is the same for what only a node can tell.
	nodePatience = 10 * time.Second
	// syncPatience is how long a sync may take before pages say that they are behind.
	syncPatience = 15 * time.Second
)

// ledgerCopy keeps track of how current the book's copy of the ledger is.
type ledgerCopy struct {
	// turn is held during a sync.
	turn      chan struct{}
	refusedAt time.Time // guarded by turn; when a node last refused a sync

	mu    sync.Mutex
	known copyState // guarded by mu
	began time.Time // guarded by mu; of the running sync, else zero
}

type copyState struct {
	At        time.Time        // of the last sync that worked
	Problem   string           // of the last sync
	LoggedOut bool             // the last sync failed for lack of a login
	Behind    bool             // a sync is taking long
	Warnings  []dealer.Warning // about the business itself, as in the inbox
}

func (c *ledgerCopy) state() copyState {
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

// sync brings the copy up to date. If that outlasts the caller's patience, it goes on by itself.
func (s *server) sync(patience time.Duration) {
	ctx, done := context.WithTimeout(s.ctx, patience)
	defer done()
	if !s.copy.takeTurn(ctx) {
		return
	}
	s.running.Go(func() {
		defer done()
		defer s.copy.endTurn()
		state := s.copy.state()
		err := s.readLedger()
		state.LoggedOut = isLoggedOut(err)
		if err != nil {
			state.Problem = s.explain(err).String()
		} else {
			state.At, state.Problem = s.shop.Now(), ""
		}
		if err == nil && s.desk == nil {
			s.learnScopes(s.ctx)
			if warnings, err := s.shop.Warnings(s.ctx); err == nil { // else the last ones stay
				state.Warnings = warnings
			}
		}
		s.copy.mu.Lock()
		s.copy.known, s.copy.began = state, time.Time{}
		s.copy.mu.Unlock()
		if s.desk == nil {
			s.becomeDesk(err)
		}
	})
	<-ctx.Done()
}

func (s *server) readLedger() error {
	if s.desk != nil {
		return s.desk.readInbox(s.ctx)
	}
	s.refreshDrafts()
	return s.shop.Sync(s.ctx)
}

func isLoggedOut(err error) bool {
	refused, ok := errors.AsType[*client.Refused](err)
	return ok && refused.Reason == client.ReasonReadsClosed || errors.Is(err, keyfile.ErrNoTerminal)
}

// graph gives the verified record of an item.
func (s *server) graph(ctx context.Context, id ledger.ItemID) (*provenance.Graph, error) {
	ctx, cancel := context.WithTimeout(ctx, nodePatience)
	defer cancel()
	if s.copy.state().Problem != "" {
		return nil, client.ErrUnreachable
	}
	_, g, err := proof.UpstreamGraph(ctx, s.shop.Client, id)
	return g, err
}
