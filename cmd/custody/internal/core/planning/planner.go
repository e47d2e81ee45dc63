// Package planning has Plan, a checked event that is not signed yet, and turns approved plans into a signed Request.
// Features build plans, and package outbox sends requests.
//
//	feature → plan → outbox → ledger
package planning

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/syncing"
)

// Planner starts, checks and signs plans. It is safe for concurrent use.
type Planner struct {
	*business.Business
	records *records.Reader
	stock   *stock.Service
	syncer  *syncing.Syncer
}

// New returns the Planner of a business.
func New(b *business.Business, records *records.Reader, stock *stock.Service, syncer *syncing.Syncer) *Planner {
	return &Planner{Business: b, records: records, stock: stock, syncer: syncer}
}
