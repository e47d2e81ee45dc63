package dealer

import (
	"cmp"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/ledger"
)

// change is what a recorded event adds to the book. Until then the outbox holds it as JSON,
// so a refused event leaves nothing to undo.
type change struct {
	// OfOutput says that the fields below are about the event's first new item.
	OfOutput bool             `json:"of_output,omitzero"`
	Label    Label            `json:"label,omitzero"`
	Taken    Label            `json:"taken,omitzero"`  // of the part that a split takes out
	Sealed   string           `json:"sealed,omitzero"` // a discreet description
	Trade    *book.Trade      `json:"trade,omitzero"`
	Openings []ledger.Opening `json:"openings,omitzero"`
}

// isPrivate reports whether the change has anything that the ledger cannot supply again.
func (c change) isPrivate() bool {
	if t := c.Trade; t != nil && (t.Name+t.Address+t.Price+t.Invoice+t.Note != "" || len(t.Payments) > 0 || !t.At.IsZero()) {
		return true
	}
	return !c.Label.Empty() || !c.Taken.Empty() || c.Sealed != "" || len(c.Openings) > 0
}

func (c change) apply(tx *book.Tx, item ledger.ItemID, receipt ledger.Receipt, signedAt time.Time) {
	tx.ClearFailure(item)
	for _, o := range book.Openings(receipt.Event, item, c.Openings) {
		tx.Keep(o)
	}
	if c.OfOutput {
		item = ledger.NewItemID(receipt.Event, 0)
	}
	if !c.Label.Empty() {
		c.Label.write(tx, item)
	}
	if !c.Taken.Empty() {
		c.Taken.write(tx, ledger.NewItemID(receipt.Event, takenOutput))
	}
	// A sync may have come first, and has then missed the description, or the return of what was sold.
	if c.Sealed != "" {
		tx.SetNote(book.Sealed, item.String(), c.Sealed)
		tx.Invalidate(item, receipt.Index)
	}
	if c.Trade == nil {
		return
	}
	tx.Invalidate(item, receipt.Index+1)
	trade := *c.Trade
	trade.Item = item
	trade.Event = cmp.Or(trade.Event, receipt.Event)
	trade.At = cmp.Or(trade.At, signedAt)
	if trade.Purchase || !trade.WithMember() { // a member has yet to accept a sale
		trade.Entry = receipt.Index
	}
	tx.AddTrade(trade)
}
