package planning

import (
	"cmp"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Change is what a recorded event adds to the book. Until then the outbox holds it as JSON,
// so a refused event leaves nothing to undo.
type Change struct {
	// OfOutput says that the fields below are about the event's first new item.
	OfOutput bool             `json:"of_output,omitzero"`
	Label    business.Label   `json:"label,omitzero"`
	Grades   string           `json:"grades,omitzero"` // of the parcel that a received part came from
	Taken    business.Label   `json:"taken,omitzero"`  // of the part that a split takes out
	Sealed   string           `json:"sealed,omitzero"` // a discreet description
	Trade    *book.Trade      `json:"trade,omitzero"`
	Openings []ledger.Opening `json:"openings,omitzero"`
	Replaces *Replacement     `json:"replaces,omitzero"`
	Notes    []book.Note      `json:"notes,omitzero"`
	File     *book.File       `json:"file,omitzero"` // a document that the event files
	// Kept has the hashes of files in the book that belong to the item.
	Kept []string `json:"kept,omitzero"`
	// NotedAt is a note that gets the item's id.
	NotedAt book.Slot  `json:"noted_at,omitzero"`
	Invoice *book.File `json:"invoice,omitzero"` // of Trade
	// IsRest says that the first new item is the rest of a parcel, and keeps its tag.
	IsRest bool `json:"is_rest,omitzero"`
	// Continues is the lot whose purchase, files and tag the first new item inherits, if the event is no split.
	Continues ledger.ItemID `json:"continues,omitzero"`
	// CutOff is the weight of the first new item, if that is a part of the event's item, which lives on.
	CutOff uint64 `json:"cut_off,omitzero"`
	// Labels has the labels of the event's new items, by output.
	Labels []business.Label `json:"labels,omitzero"`
	// PaidUnder is the event under which Trade's payments were noted while it waited.
	PaidUnder ledger.EventID `json:"paid_under,omitzero"`
	// Reduces is set if Trade is of the pieces that a customer keeps after returning others.
	Reduces *book.Reduction `json:"reduces,omitzero"`
	// OfferedPart is the part that an accepted offer was of.
	OfferedPart *custodyv1.Portion `json:"offered_part,omitzero"`
	// Restocks is the product that the item is a further delivery of.
	Restocks ledger.ItemID `json:"restocks,omitzero"`
	// MayBeFrom has the deliveries that a piece sold by its stock number may be from.
	MayBeFrom []ledger.ItemID `json:"may_be_from,omitzero"`
	// Repeats is the event of another ledger that this one stands for; see NewReplay.
	Repeats ledger.EventID `json:"repeats,omitzero"`
	// Outgoing and Outwork describe a release to a business.
	Outgoing *book.Outgoing    `json:"outgoing,omitzero"`
	Outwork  *business.Outwork `json:"outwork,omitzero"`
}

// uniqueNumber returns the stock number that the ledger must accept only once, or "" for a further delivery.
func (c Change) uniqueNumber() string {
	if c.Restocks != (ledger.ItemID{}) {
		return ""
	}
	return c.Label.Stock
}

// IsPrivate reports whether the change has anything that the ledger cannot supply again.
func (c Change) IsPrivate() bool {
	hasLabels := !c.Label.Empty() || !c.Taken.Empty() || len(c.Labels) > 0
	hasHiddenValues := c.Sealed != "" || len(c.Openings) > 0
	hasNotes := len(c.Notes) > 0 || len(c.MayBeFrom) > 0 || c.NotedAt.Kind != ""
	describesGoods := hasLabels || hasHiddenValues || hasNotes
	linksEvents := c.Replaces != nil || c.Repeats != ledger.EventID{}
	return describesGoods || linksEvents || c.hasTradeDetails()
}

// hasTradeDetails reports whether the change says more about a trade than the ledger does.
func (c Change) hasTradeDetails() bool {
	t := c.Trade
	if t == nil {
		return false
	}
	hasText := t.Name+t.Address+t.Price.String()+t.Invoice+t.Note != ""
	hasBilling := len(t.Payments) > 0 || c.Invoice != nil
	return hasText || hasBilling || !t.At.IsZero()
}

// Apply writes the change of a recorded event on an item into the book.
//
// A sync may have copied the event first, and has then missed the private description, or the return of sold goods.
// Apply therefore invalidates the item's copy in these cases, so that the next sync reads the item again.
func (c Change) Apply(tx *book.Tx, item ledger.ItemID, receipt ledger.Receipt, signedAt time.Time) {
	c.applyToEvent(tx, item, receipt, signedAt)
	if c.OfOutput {
		item = ledger.NewItemID(receipt.Event, 0)
	}
	c.applyToGoods(tx, item, receipt)
	if c.Trade != nil {
		c.applyTrade(tx, item, receipt, signedAt)
	}
}

// applyToEvent writes what belongs to the event and the item that it names, regardless of OfOutput.
func (c Change) applyToEvent(tx *book.Tx, item ledger.ItemID, receipt ledger.Receipt, signedAt time.Time) {
	tx.ClearFailure(item)
	for _, o := range book.Openings(receipt.Event, item, c.Openings) {
		tx.Keep(o)
	}
	if lost := c.Replaces; lost != nil {
		tx.ReplaceEvent(lost.Event, lost.Outputs, receipt, item)
		tx.Invalidate(item, receipt.Index)
	}
	if c.Repeats != (ledger.EventID{}) {
		tx.AddReplay(c.Repeats, receipt)
	}
	for _, n := range c.Notes {
		n.Write(tx, signedAt)
	}
	if c.File != nil {
		tx.AddFile(*c.File, "", item)
	}
	for _, sum := range c.Kept {
		tx.LinkFile(sum, item)
	}
	if c.NotedAt.Kind != "" {
		tx.WriteNote(c.NotedAt.Note(item.String()))
	}
}

// applyToGoods writes where the goods came from or went, and their labels and private descriptions.
func (c Change) applyToGoods(tx *book.Tx, item ledger.ItemID, receipt ledger.Receipt) {
	if lost := c.Replaces; lost != nil && lost.Receipt != nil {
		tx.MoveReceipt(*lost.Receipt, item, receipt.Index)
	}
	if c.Invoice != nil {
		tx.AddFile(*c.Invoice, c.Trade.Name, item)
	}
	if c.Continues != (ledger.ItemID{}) {
		tx.AddSplit(item, book.Split{From: c.Continues, Entry: receipt.Index})
	}
	if c.CutOff > 0 {
		tx.AddSplit(ledger.NewItemID(receipt.Event, 0), book.Split{From: item, Entry: receipt.Index, Sent: c.CutOff})
	}
	if c.Restocks != (ledger.ItemID{}) {
		tx.AddDelivery(item, book.Delivery{Product: c.Restocks, Stock: c.Label.Stock, Order: receipt.Index})
	}
	if c.MayBeFrom != nil {
		tx.AddSaleByNumber(item, receipt.Event, c.MayBeFrom)
	}
	if c.Outgoing != nil {
		tx.AddOutgoing(*c.Outgoing, item, receipt)
	}
	if c.Outwork != nil {
		business.OutworkNote.Put(tx, item, *c.Outwork)
	}
	if c.IsRest {
		book.Rest.Put(tx, item, true)
	}
	if !c.Label.Empty() {
		c.Label.Write(tx, item)
	}
	if c.Grades != "" {
		book.Grades.Put(tx, item, c.Grades)
		tx.Invalidate(item, receipt.Index)
	}
	if !c.Taken.Empty() {
		taken := ledger.NewItemID(receipt.Event, TakenOutput)
		c.Taken.Write(tx, taken)
		if c.Sealed != "" { // both parts of a lot have its grades
			book.Sealed.Put(tx, taken, c.Sealed)
			tx.Invalidate(taken, receipt.Index)
		}
	}
	for i, label := range c.Labels {
		if !label.Empty() {
			label.Write(tx, ledger.NewItemID(receipt.Event, uint32(i)))
		}
	}
	if c.Sealed != "" {
		book.Sealed.Put(tx, item, c.Sealed)
		tx.Invalidate(item, receipt.Index)
	}
}

// applyTrade writes the purchase or sale, and takes over the payments of a queued sale.
func (c Change) applyTrade(tx *book.Tx, item ledger.ItemID, receipt ledger.Receipt, signedAt time.Time) {
	tx.Invalidate(item, receipt.Index+1)
	trade := *c.Trade
	trade.Item = item
	trade.Event = cmp.Or(trade.Event, receipt.Event)
	trade.At = cmp.Or(trade.At, signedAt)
	if trade.Purchase || !trade.WithMember() { // a member has yet to accept a sale
		trade.Entry = receipt.Index
	}
	tx.AddTrade(trade)
	if c.Reduces != nil {
		tx.ReduceSale(*c.Reduces)
	}
	if c.PaidUnder != (ledger.EventID{}) {
		tx.AdoptPayments(trade.Event, c.PaidUnder)
	}
}

// Replacement is the part of a change that moves the book's values from a lost event to the new one.
type Replacement struct {
	Event   ledger.EventID    `json:"event"`
	Outputs int               `json:"outputs,omitzero"`
	Receipt *book.ReceiptMove `json:"receipt,omitzero"` // of an acceptance
}

// Numbered is an item with the stock number that it was given.
type Numbered struct {
	Item  ledger.ItemID `json:"item"`
	Stock string        `json:"stock"`
}

// AppendNumbered appends the stock numbers that Apply writes, including empty numbers, which LastNumbered drops.
func (c Change) AppendNumbered(all []Numbered, item ledger.ItemID, event ledger.EventID) []Numbered {
	if c.OfOutput {
		item = ledger.NewItemID(event, 0)
	}
	all = append(all, Numbered{item, c.Label.Stock}, Numbered{ledger.NewItemID(event, TakenOutput), c.Taken.Stock})
	for i, label := range c.Labels {
		all = append(all, Numbered{ledger.NewItemID(event, uint32(i)), label.Stock})
	}
	return all
}

// LastNumbered lists each stock number once, with the item that got it last.
func LastNumbered(all []Numbered) (last []Numbered) {
	seen := map[string]bool{"": true}
	for _, n := range slices.Backward(all) {
		if !seen[n.Stock] {
			last = append(last, n)
		}
		seen[n.Stock] = true
	}
	slices.Reverse(last)
	return last
}
