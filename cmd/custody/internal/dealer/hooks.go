package dealer

import (
	"context"
	"encoding/json"
	"reflect"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/watchlist"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Hooks are the only calls from the core to the features. Package shop sets all of them.
type Hooks struct {
	// CheckUnreserved refuses to offer, release or transform goods that the book has promised to somebody.
	CheckUnreserved func(...ledger.ItemID) error
	// MarkReserved marks such goods among the lines of the inbox.
	MarkReserved func(...*Line) error
	// Reservations returns the goods whose sale waits for a node. It must not build lines.
	Reservations func() (map[ledger.ItemID]Reservation, error)

	// Enclose returns private data that the outbox stores with a request.
	Enclose func([]Signed) ([]json.RawMessage, error)
	// StoreEnclosure runs for each of those, in the transaction that moves the recorded request into the book.
	StoreEnclosure func(tx *book.Tx, enclosure json.RawMessage, signedAt time.Time) error
	// AfterRecord follows that transaction, under the lock of the outbox. Its error is ignored.
	AfterRecord func() error
	// Post sends queued messages. It runs outside that lock.
	Post func(context.Context)

	// CopyEvent sees each event that is recorded here or read by a sync, perhaps several times.
	// offers has the earlier offers of its item, as far as they are known.
	CopyEvent func(tx *book.Tx, event *ledger.Event, entry, atMs uint64, offers map[ledger.EventID]*custodyv1.Offer)
	// AfterMerge runs in a sync of a writable book, once it has the other computers' changes.
	AfterMerge func() error
	// AfterSync is the last step of SyncCopy.
	AfterSync func(context.Context) error
	// AfterCopyWrites is the last step of CopyWrites. Its error is ignored.
	AfterCopyWrites func(context.Context) error

	// Misreadings returns the misread origins of the imported items that are among known or follow a mark, and a new mark.
	Misreadings func(b *book.Book, mark int64, known []ledger.ItemID) (map[ledger.ItemID][]stocklist.Misreading, int64, error)
	// CorrectOffered gives the book's corrections what the senders of offered goods say. It must not build lines.
	CorrectOffered func(map[ledger.ItemID][]book.Correction) error

	// Notices adds to Service.Unsettled, and Warnings to Service.Warnings. They ask no node.
	Notices  func() ([]string, error)
	Warnings func() ([]Warning, error)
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

// Signed is an event on its way into the outbox. Hooks.Enclose may add to its Summary and Change.
type Signed struct {
	Plan    *Plan
	Event   ledger.SignedEvent
	Summary *Summary
	Change  *Change
}

// enclose adds the enclosures of a request, given the plan of each event.
func (r *request) enclose(hooks Hooks, plans []*Plan) (err error) {
	signed := make([]Signed, len(plans))
	for i, p := range plans {
		e := &r.Events[i]
		signed[i] = Signed{p, e.Event, &e.Summary, &e.Change}
	}
	r.Enclosures, err = hooks.Enclose(signed)
	return err
}
