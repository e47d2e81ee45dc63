package business

import "time"

// Outwork says who has goods outside the ledger, and until when. The book stores it as JSON, by item.
type Outwork struct {
	With string    `json:"with"`
	Due  time.Time `json:"due,omitzero"`
}
