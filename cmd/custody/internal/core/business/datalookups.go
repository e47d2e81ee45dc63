package business

import (
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/backup"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Lookups looks up single facts for forms and arguments.
type Lookups struct{ book *book.Book }

// Buyer returns the customer who bought an item and has not brought it back, or "".
func (r Lookups) Buyer(item ledger.ItemID) (string, error) {
	sold, err := r.book.TradesOf(item, book.CustomerSales)
	sold = slices.DeleteFunc(sold, func(sale book.Trade) bool { return sale.Lost })
	if last := len(sold) - 1; last >= 0 && sold[last].TakenBack.IsZero() {
		return sold[last].Name, err
	}
	return "", err
}

// LastHiding returns the party's last event on an item that hides a value of the field.
func (r Lookups) LastHiding(item ledger.ItemID, field custodyv1.PrivateField) (ledger.EventID, error) {
	return r.book.LastHiding(item, field)
}

// StockTakeBegan returns the start of the open stock-take, or zero.
func (r Lookups) StockTakeBegan() (time.Time, error) { return r.book.StockTakeBegan() }

// ScansCount returns the number of scans of the open stock-take.
func (r Lookups) ScansCount() (int, error) { return r.book.ScansCount() }

// Sales returns the sales in the form in which backups are compared.
func (r Lookups) Sales() (backup.Sales, error) { return backup.SalesOf(r.book) }

// Lacks reports which of the given sales the book does not have.
func (r Lookups) Lacks(sales backup.Sales) (backup.SalesLack, error) { return sales.NotIn(r.book) }

// Inventory returns the book's contents other than sales, in the form in which backups are compared.
func (r Lookups) Inventory() (book.Inventory, error) { return r.book.Inventory() }
