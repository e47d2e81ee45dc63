// Package core joins the parts of the core of a business. The core knows no feature, terminal, flag or HTTP; package
// shop adds the features. Data flows through the parts in two directions:
//
//	ledger → syncing → book → stock.Item → every output
//	feature → planning.Plan → outbox → ledger
//
// Errors that a user can act on wrap a *fault.Error.
//
// Of the client's other folders, the group may import value, files and local.
package core

import (
	"context"
	"encoding/json"
	"reflect"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/holding"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/lineage"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/syncing"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/unrecorded"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger"
)

// Core has the parts that features work with. Each part uses only those above it.
type Core struct {
	*business.Business
	Records    *records.Reader
	Lineage    *lineage.Tracer
	Unrecorded *unrecorded.Finder
	Syncer     *syncing.Syncer
	Stock      *stock.Service
	Holdings   *holding.Finder
	Planner    *planning.Planner
	Outbox     *outbox.Outbox

	hooks Hooks
}

// Open returns the core of an account's party, as business.Open describes it. The caller connects and closes the core.
func Open(a *account.Account) (*Core, error) {
	b, err := business.Open(a)
	if err != nil {
		return nil, err
	}
	b.Client.RequireSummaryVersion(records.LateNewsOf(b.Book).Version)
	return &Core{Business: b}, nil
}

// Hooks are the only calls from the core to package shop and its features. Package shop sets all of them.
type Hooks struct {
	// SyncCopy syncs the book, and then exchanges mail and records queued sales. A feature cannot import package shop,
	// so it reaches that sequence through this hook.
	SyncCopy func(context.Context) error

	// WaitingSales returns the sales to customers that are not on the ledger yet. It must not build items.
	WaitingSales func() ([]stock.WaitingSale, error)
	// CorrectOffered adds to the book's corrections those that the senders of offered goods have mailed.
	// It must not build items.
	CorrectOffered func(map[ledger.ItemID][]book.Correction) error

	// StoreEnclosure and AfterCommit are described at outbox.Hooks.
	StoreEnclosure func(tx *book.Tx, enclosure json.RawMessage, signedAt time.Time) error
	AfterCommit    func(ctx context.Context, hasMail bool)
}

// Connect builds the parts of a core that has only its Business. It panics if a hook is missing.
func (s *Core) Connect(hooks Hooks) {
	for field, value := range reflect.ValueOf(hooks).Fields() {
		if value.IsNil() {
			panic("dealer: hook " + field.Name + " is not set")
		}
	}
	s.hooks = hooks
	s.Records = records.New(s.Business)
	s.Lineage = lineage.New(s.Business, s.Records)
	s.Unrecorded = unrecorded.New(s.Business, s.Records, s.Lineage, hooks.CorrectOffered)
	s.Syncer = syncing.New(s.Business, s.Records, s.Lineage, s.Unrecorded)
	s.Stock = stock.New(s.Business, s.Records, s.Lineage, s.Unrecorded, hooks.WaitingSales)
	s.Holdings = holding.New(s.Business, s.Stock)
	s.Planner = planning.New(s.Business, s.Records, s.Stock, s.Syncer)
	s.Outbox = outbox.New(s.Business, s.Records, s.Planner, s.Syncer, outbox.Hooks{
		StoreEnclosure: hooks.StoreEnclosure,
		AfterCommit:    hooks.AfterCommit,
	})
}
