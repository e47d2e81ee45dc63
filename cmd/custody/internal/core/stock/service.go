// Package stock has Item, the one view of goods that commands, pages, the web API, papers and exports read.
// It also lists, searches and resolves items.
//
//	sync → book → stock.Item → every output
package stock

import (
	"sync"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/lineage"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/unrecorded"
)

// Service looks up items. It is safe for concurrent use.
type Service struct {
	*business.Business
	records      *records.Reader
	lineage      *lineage.Tracer
	unrecorded   *unrecorded.Finder
	waitingSales func() ([]WaitingSale, error)

	building sync.Mutex // held by BuildModel
}

// New returns the Service of a business.
func New(
	b *business.Business,
	records *records.Reader,
	lineage *lineage.Tracer,
	unrecorded *unrecorded.Finder,
	waitingSales func() ([]WaitingSale,
		error),
) *Service {
	return &Service{Business: b, records: records, lineage: lineage, unrecorded: unrecorded, waitingSales: waitingSales}
}
