package book

import (
	"cmp"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/ledger"
)

// SaleField names a value of a sale that can be edited.
type SaleField string

// The fields.
const (
	SalePrice    SaleField = "price"
	SaleCustomer SaleField = "customer"
	SaleAddress  SaleField = "address"
	SaleInvoice  SaleField = "invoice"
	SalePayment  SaleField = "payment"
)

// Earlier is a value that a sale had. It is a note by the sale's event, of the kind "earlier FIELD NONCE".
type Earlier struct {
	Field SaleField `json:"field"`
	Value string    `json:"value"`
	Until string    `json:"until"` // the day of the edit
}

// KeepEarlier keeps a value that a sale had until now, unless it is empty.
func (t *Tx) KeepEarlier(sale ledger.EventID, field SaleField, was string) {
	if was != "" {
		earlierNote(field).Put(t, sale, was)
	}
}

// EditSale replaces a sale's price, customer, address and invoice, and keeps the earlier values.
func (t *Tx) EditSale(was, now Trade) {
	set := func(field SaleField, kind Kind, old, value string) {
		if old != value {
			t.KeepEarlier(was.Event, field, old)
			t.setNote(kind, was.Event.String(), value)
		}
	}
	set(SalePrice, tradePrice.Kind(), was.Price.String(), now.Price.String())
	set(SaleCustomer, tradeName.Kind(), was.Name, now.Name)
	set(SaleAddress, tradeAddress.Kind(), was.Address, now.Address)
	set(SaleInvoice, tradeInvoice.Kind(), was.Invoice, now.Invoice)
}

// EarlierValues returns the earlier values of all sales by event id, oldest first.
func (b *Book) EarlierValues() (map[string][]Earlier, error) {
	all := map[string][]Earlier{}
	var kind, event, value string
	var at int64
	return all, b.each(`SELECT substr(kind, length('earlier ') + 1), subject, value, changed_at FROM notes
		WHERE kind GLOB 'earlier *' AND value != '' ORDER BY changed_at, kind DESC`, []any{&kind, &event, &value, &at}, func() error {
		field, _, _ := strings.Cut(kind, " ")
		all[event] = append(all[event], Earlier{SaleField(field), value, format.ISODay(timeOf(at))})
		return nil
	})
}

// earlierNames selects the notes with earlier values that name a customer.
const earlierNames = `(kind GLOB 'earlier customer *' OR kind GLOB 'earlier address *')`

// blankEditedCustomers deletes what edits have kept of forgotten customers. A name that an edit has put in place of a
// forgotten one stays, with its address.
func (t *Tx) blankEditedCustomers() {
	const name = `(SELECT n.value FROM main.notes n WHERE n.kind = ?1 AND n.subject = notes.subject)`
	const forgotten = `(SELECT forgotten FROM main.trades WHERE event = subject)`
	const blank = `UPDATE main.notes SET value = '', changed_at = changed_at + 1 WHERE value != '' AND `
	t.exec(blank+earlierNames+` AND (`+forgotten+` OR `+name+` = '')`, string(tradeName))
	t.exec(blank+`kind = ?2 AND coalesce(`+name+` = '', `+forgotten+`)`, string(tradeName), string(tradeAddress))
}

// VoidNotes returns the notes that take a trade and its payments out of all lists and sums. The rows stay.
func (r Trade) VoidNotes() []Note {
	notes := []Note{tradeVoided.Note(r.Event, true)}
	for _, p := range r.Payments { // They stay removed if a voided purchase is entered again.
		notes = append(notes, p.RemovalNote())
	}
	return notes
}

// RemovalNote returns the note that Tx.RemovePayment writes.
func (p Payment) RemovalNote() Note { return paymentRemoved.Deletion(p.ID) }

// VoidSale copies from the ledger that the goods of a sale never left.
func (t *Tx) VoidSale(sale ledger.EventID) { tradeVoided.Put(t, sale, true) }

// VoidedSales returns the sales that were voided, in the order of the ledger.
func (b *Book) VoidedSales() ([]Trade, error) {
	return b.storedTrades(string(CustomerSales)+` AND event IN (SELECT subject FROM notes WHERE kind = ? AND value != '')`,
		string(tradeVoided))
}

// Sale returns a sale to a customer by its event, and whether it was voided. It is zero if the book lacks it.
func (b *Book) Sale(event ledger.EventID) (sale Trade, voided bool, err error) {
	isVoid, markErr := tradeVoided.Get(b, event)
	found, err := b.storedTrades(string(CustomerSales)+` AND event = ?`, event.String())
	if len(found) > 0 {
		sale = found[0]
	}
	return sale, isVoid, cmp.Or(markErr, err)
}

// revivePurchase gives new values to a purchase that was voided. An item's purchase always has the same id.
func (t *Tx) revivePurchase(id ledger.EventID, r Trade, atMs int64) {
	t.exec(`INSERT INTO notes SELECT column1, ?1, column2, `+now+` FROM (VALUES (?2, ?3), (?4, ?5), (?6, ?7), (?8, ?9), (?10, ''))
		WHERE `+noteOf(tradeVoided.Kind(), "?1")+` != ''`+replaceNote, id.String(), string(tradeName), r.Name,
		string(tradeInvoice), r.Invoice, string(tradePrice), r.Price, string(tradeDay), atMs, string(tradeVoided))
}

// Reduction is what a return of some pieces leaves of their sale. The outbox stores it as JSON.
type Reduction struct {
	Sale     ledger.EventID `json:"sale"`
	Pieces   uint32         `json:"pieces,omitzero"` // that are returned
	Was      money.Price    `json:"was,omitzero"`
	Price    money.Price    `json:"price,omitzero"`    // of the returned pieces
	Removed  []string       `json:"removed,omitzero"`  // the ids of the payments that go to the kept pieces
	Payments []Payment      `json:"payments,omitzero"` // what stays of those payments
}

// ReduceSale stores a reduction, and keeps the sale's earlier price.
func (t *Tx) ReduceSale(r Reduction) {
	t.EditSale(Trade{Event: r.Sale, Price: r.Was}, Trade{Price: r.Price})
	tradeReturnedPieces.Put(t, r.Sale, r.Pieces)
	for _, id := range r.Removed {
		t.RemovePayment(id)
	}
	for _, p := range r.Payments {
		t.AddPayment(r.Sale, p)
	}
}
