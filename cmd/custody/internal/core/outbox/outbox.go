// Package outbox takes plans to the ledger. It stores each signed request in the book before it sends the request, and
// sends the same bytes again until the outcome is known. Start with Outbox.Execute.
package outbox

import (
	"context"
	"encoding/json"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/syncing"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
)

// Outbox records plans. It is safe for concurrent use.
type Outbox struct {
	*business.Business
	records *records.Reader
	planner *planning.Planner
	syncer  *syncing.Syncer
	hooks   Hooks

	Drafts *Drafts
}

// New returns the Outbox of a business.
func New(b *business.Business, records *records.Reader, planner *planning.Planner, syncer *syncing.Syncer, hooks Hooks) *Outbox {
	s := &Outbox{Business: b, records: records, planner: planner, syncer: syncer, hooks: hooks}
	s.Drafts = &Drafts{core: s}
	return s
}

// Hooks are the calls from the outbox to the feature that encloses private data with requests.
type Hooks struct {
	// StoreEnclosure runs for each enclosure of a recorded request, in the transaction that moves the request from
	// the outbox into the book.
	StoreEnclosure func(tx *book.Tx, enclosure json.RawMessage, signedAt time.Time) error
	// AfterCommit runs once a request is recorded and the outbox is unlocked, so that trade never waits for mail.
	// hasMail says that the request may have queued a message. The next sync retries whatever fails.
	AfterCommit func(ctx context.Context, hasMail bool)
}
