// Package unrecorded finds what the private book knows of goods and their record lacks: corrections, suppliers' answers
// that contradict the record, listed suppliers, and the parts that repairs have set. The book notes each on one item,
// and this package follows it to the goods that it concerns today. Package stock applies the results.
package unrecorded

import (
	"sync/atomic"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/lineage"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger"
)

// Finder reads the book's notes. It is safe for concurrent use.
type Finder struct {
	*business.Business
	records        *records.Reader
	lineage        *lineage.Tracer
	correctOffered OfferCorrector

	last atomic.Pointer[snapshot]
}

// New returns the Finder of a business.
func New(
	b *business.Business,
	records *records.Reader,
	lineage *lineage.Tracer,
	correctOffered OfferCorrector,
) *Finder {
	return &Finder{Business: b, records: records, lineage: lineage, correctOffered: correctOffered}
}

// An OfferCorrector adds to the book's corrections those that the senders of offered goods have mailed.
type OfferCorrector func(map[ledger.ItemID][]book.Correction) error
