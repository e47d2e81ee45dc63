// Package records reads items and their summaries as the ledger has them, from a node or from the book's copy.
//
// Nothing here has the book's corrections, so a Record or a Summary is for code that signs or proves. Code that shows
// an item to somebody reads a stock.Item instead.
package records

import (
	"sync/atomic"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
)

// Reader reads records. It is safe for concurrent use.
type Reader struct {
	*business.Business

	setup atomic.Pointer[Screening] // the last result of Screening
}

// New returns the Reader of a business.
func New(b *business.Business) *Reader {
	return &Reader{Business: b}
}
