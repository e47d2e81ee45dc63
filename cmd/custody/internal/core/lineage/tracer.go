// Package lineage follows goods through the business's own splits and bench work: back to the purchases that they came
// from, and forward to what was made of them.
package lineage

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
)

// Tracer follows goods back and forward. It is safe for concurrent use.
type Tracer struct {
	*business.Business
	records *records.Reader
}

// New returns the Tracer of a business.
func New(b *business.Business, records *records.Reader) *Tracer {
	return &Tracer{Business: b, records: records}
}
