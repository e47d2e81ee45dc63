package dealer

import (
	"context"
	"encoding/json"
	"reflect"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/watchlist"
	"github.com/custodyledger/custodyledger/ledger"
)

// Hooks are the only calls from the core to package shop and its features. Package shop sets all of them.
type Hooks struct {
	// SyncCopy syncs the book, and then exchanges mail and records queued sales. A feature cannot import package shop,
	// so it reaches that sequence through this hook.
	SyncCopy func(context.Context) error

	// WaitingSales returns the sales to customers that are not on the ledger yet. It must not build items.
	WaitingSales func() ([]WaitingSale, error)
	// CorrectOffered adds to the book's corrections those that the senders of offered goods have mailed.
	// It must not build items.
	CorrectOffered func(map[ledger.ItemID][]book.Correction) error

	// StoreEnclosure runs for each enclosure of a recorded request, in the transaction that moves the request from
	// the outbox into the book.
	StoreEnclosure func(tx *book.Tx, enclosure json.RawMessage, signedAt time.Time) error
	// AfterCommit runs once a request is recorded and the outbox is unlocked, so that trade never waits for mail.
	// hasMail says that the request may have queued a message. The next sync retries whatever fails.
	AfterCommit func(ctx context.Context, hasMail bool)
}

// Connect completes a service, and must precede any other call. It panics if a hook is missing.
func (s *Service) Connect(hooks Hooks) {
	for field, value := range reflect.ValueOf(hooks).Fields() {
		if value.IsNil() {
			panic("dealer: hook " + field.Name + " is not set")
		}
	}
	s.Data = DataOf(s.Book)
	s.Watchlists = watchlist.New(s.Book)
	s.Drafts = &Drafts{core: s}
	s.LossCheck = &LossCheck{core: s}
	s.AddressBook = &AddressBook{core: s}
	s.hooks = hooks
}
