// Package syncing copies what the ledger and the business's other computers say into the private book, and backs the
// book up. It signs no event and sends no mail. Start with Syncer.CopyLedger.
package syncing

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/lineage"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/unrecorded"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/backup"
)

// Syncer keeps a book up to date. It is safe for concurrent use.
type Syncer struct {
	*business.Business
	records    *records.Reader
	lineage    *lineage.Tracer
	unrecorded *unrecorded.Finder

	LossCheck *LossCheck

	syncerOnce sync.Once
	syncer     *backup.Syncer // see BookSyncer

	syncing  sync.Mutex    // held by CopyLedger
	followed atomic.Uint64 // the ledger size up to which late news is known; it may be ahead of the book's

	summarizing    sync.Mutex // held by UpdateSummaries
	recheckedUntil time.Time  // guarded by summarizing; see recheckPause
}

// New returns the Syncer of a business.
func New(
	b *business.Business,
	records *records.Reader,
	lineage *lineage.Tracer,
	unrecorded *unrecorded.Finder,
) *Syncer {
	s := &Syncer{Business: b, records: records, lineage: lineage, unrecorded: unrecorded}
	s.LossCheck = &LossCheck{core: s}
	return s
}
