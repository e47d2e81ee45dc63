// Package shop is the page of a business. Its screens read the private book.
package shop

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/proof"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/meter"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	"github.com/custodyledger/custodyledger/cmd/internal/ownnode"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
)

// startTimeout is how long the start waits for a node if the book has a copy to show.
const startTimeout = 2 * time.Second

// server is the page of one shop. It implements site.Page.
type server struct {
	*site.Server
	reopen    func(*site.Server)
	refusedAt time.Time     // when a node last refused a sync; only Synced uses it
	keyScopes atomic.Uint32 // see learnScopes
	used      sync.Map      // of request ids, each with the text of its last result

	drafts       shopDrafts
	slow         slowPages
	declarations declarations
	backup       meter.Meter   // of keepBackedUp
	bookChanged  chan struct{} // wakes keepBackedUp
}

// visit is one request.
type visit struct {
	*site.Visit
	*server
	unit format.MetalUnit // see InUnit
}

// Open returns the page of a shop. The page calls reopen when the ledger names its party as an association.
func Open(ctx context.Context, a *account.Account, service *shop.Service, reopen func(*site.Server)) (site.Page, error) {
	if _, err := a.KeyFile(); err != nil {
		return nil, err
	}
	if _, err := a.OwnParty(); err != nil {
		return nil, err
	}
	return &server{reopen: reopen, bookChanged: make(chan struct{}, 1)}, warmUp(ctx, service)
}

// warmUp logs in and loads the stock, so that the first page is fast.
func warmUp(ctx context.Context, s *shop.Service) error {
	size, err := s.Storage.Synced()
	if err != nil {
		return err
	}
	if size > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, startTimeout)
		defer cancel()
	}
	_ = s.Sync(ctx)                            // the page tries again, and says what is wrong
	_, err = s.Matching(stock.Query{Limit: 1}) // builds the listings
	return err
}

func (s *server) Start(shared *site.Server) {
	s.Server = shared
	site.Handle(shared, routes(), func(v *site.Visit) *visit { return &visit{v, s, ""} })
	s.Running.Go(func() { s.learnScopes(s.Ctx) })
	s.Running.Go(s.keepBackedUp)
	if s.Shop.OwnBackup != nil {
		s.Running.Go(func() { ownnode.TrimMemory(s.Ctx) })
	}
}

func (*server) Names() (business, home string) { return "My shop", "my shop" }

func (s *server) Reader() words.Reader { return s.Shop.Reader() }

func (s *server) ReadLedger(state *site.CopyState) error {
	s.refreshDrafts()
	if err := s.Shop.Sync(s.Ctx); err != nil {
		return err
	}
	s.learnScopes(s.Ctx)
	warnings, err := s.Shop.Warnings(s.Ctx)
	if book.IsFailedRead(err) {
		return err
	}
	if err == nil { // else the last ones stay
		state.Warnings = warnings
	}
	return nil
}

// Synced finds out whether the party has become an association.
func (s *server) Synced(syncErr error) {
	if syncErr != nil && !errors.Is(syncErr, client.ErrUnreachable) {
		s.refusedAt = time.Now()
	}
	// A node takes the key a moment before it can prove the new member, and a sync asks only once a minute.
	if time.Since(s.refusedAt) < time.Minute && !errors.Is(syncErr, client.ErrUnreachable) {
		_, _ = s.Shop.Client.AskMembers(s.Ctx) // the next sync asks again
	}
	if s.Shop.MayPost() {
		s.reopen(s.Server)
	}
}

// record returns the verified summary of an item, with its entries if the business may read those.
func (s *server) record(ctx context.Context, id ledger.ItemID) (*proof.Summarized, error) {
	ctx, cancel := context.WithTimeout(ctx, site.NodePatience)
	defer cancel()
	if s.CopyState().Problem != "" {
		return nil, client.ErrUnreachable
	}
	return s.Shop.FreshSummary(ctx, records.WithEntries, id)
}
