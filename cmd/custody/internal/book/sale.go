package book

import (
	"crypto/rand"
	"errors"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
)

// Sale is the record of a sale to a customer.
type Sale struct {
	Event             ledger.EventID
	Item              ledger.ItemID
	At                time.Time
	Customer, Address string
	Price             string // such as "4500 EUR"
	Invoice, Note     string
	TakenBack         time.Time // zero unless the item came back
	Payments          []Payment // oldest first
}

// Payment is all or a part of a sale's price.
type Payment struct {
	At     time.Time
	Amount string // such as "500 EUR"
	Means  string // such as cash or card
	Note   string
}

// AddSale keeps a sale whose event is about to be sent. It counts after ConfirmSale.
func (t *Tx) AddSale(s Sale) {
	t.exec(`INSERT INTO sales (event, item, at, customer, address, price, invoice, note) VALUES (?, ?, ?, ?, ?, ?, ?, ?)`,
		s.Event.String(), s.Item.String(), s.At.UnixMilli(), s.Customer, s.Address, s.Price, s.Invoice, s.Note)
	for _, p := range s.Payments {
		t.AddPayment(s.Event, p)
	}
}

// AddPayment links a payment to a sale.
func (t *Tx) AddPayment(sale ledger.EventID, p Payment) {
	t.exec(`INSERT INTO payments VALUES (?, ?, ?, ?, ?, ?)`, rand.Text(), sale.String(), p.At.UnixMilli(), p.Amount, p.Means, p.Note)
}

// ConfirmSale notes that the ledger has a sale.
func (t *Tx) ConfirmSale(event ledger.EventID, entry uint64) {
	t.exec(`UPDATE sales SET entry = ? WHERE event = ?`, entry, event.String())
}

// DropSale deletes a sale that the ledger refused.
func (t *Tx) DropSale(event ledger.EventID) {
	t.exec(`DELETE FROM sales WHERE event = ?`, event.String())
	t.exec(`DELETE FROM payments WHERE sale = ?`, event.String())
}

// TakeBack notes that an item came back from its customer by an entry.
func (t *Tx) TakeBack(item ledger.ItemID, entry, atMs uint64) {
	t.exec(`UPDATE sales SET taken_back = ? WHERE item = ? AND entry BETWEEN 1 AND ? AND taken_back = 0`, atMs, item.String(), entry)
}

// Sales lists the sales that the ledger has, oldest first.
func (b *Book) Sales() ([]Sale, error) { return b.sales(`entry > 0`) }

// SalesOf is Sales for one item.
func (b *Book) SalesOf(item ledger.ItemID) ([]Sale, error) {
	return b.sales(`entry > 0 AND item = ?`, item.String())
}

func (b *Book) sales(where string, args ...any) (all []Sale, err error) {
	var (
		s                     Sale
		p                     Payment
		event, item           string
		at, takenBack, paidAt int64
	)
	err = b.each(`SELECT event, item, s.at, customer, address, price, invoice, s.note, taken_back,
		coalesce(p.at, 0), coalesce(amount, ''), coalesce(means, ''), coalesce(p.note, '')
		FROM sales s LEFT JOIN payments p ON sale = event WHERE `+where+` ORDER BY entry, event, p.at, p.rowid`,
		[]any{&event, &item, &at, &s.Customer, &s.Address, &s.Price, &s.Invoice, &s.Note, &takenBack, &paidAt, &p.Amount, &p.Means, &p.Note},
		func() error {
			var errs [2]error
			s.Event, errs[0] = ledger.ParseEventID(event)
			s.Item, errs[1] = ledger.ParseItemID(item)
			s.At, s.TakenBack, p.At = timeOf(at), timeOf(takenBack), timeOf(paidAt)
			if len(all) == 0 || all[len(all)-1].Event != s.Event {
				all = append(all, s)
			}
			if last := &all[len(all)-1]; p.Means != "" {
				last.Payments = append(last.Payments, p)
			}
			return errors.Join(errs[:]...)
		}, args...)
	return all, err
}

func timeOf(ms int64) time.Time {
	if ms == 0 {
		return time.Time{}
	}
	return time.UnixMilli(ms)
}
