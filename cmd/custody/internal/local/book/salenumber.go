package book

import (
	"cmp"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
)

// keepNumberOfSales is called before an item gets a stock number.
func (t *Tx) keepNumberOfSales(item ledger.ItemID, newNumber string) {
	t.exec(`INSERT OR IGNORE INTO notes SELECT ?, event, stock, `+now+` FROM items JOIN trades USING (item)
		WHERE item = ? AND NOT purchase AND stock NOT IN ('', ?)`, string(soldAs), item.String(), newNumber)
}

// NumbersAtSale returns the stock numbers under which goods were invoiced, by sale. Goods that had none have today's.
func (b *Book) NumbersAtSale(sales []Trade) (map[ledger.EventID]string, error) {
	pairs := make([][2]string, len(sales))
	for i, sale := range sales {
		pairs[i] = [2]string{sale.Event.String(), sale.Item.String()}
	}
	numbers := make(map[ledger.EventID]string, len(sales))
	var at int
	var invoiced, kept, today string
	err := b.each(`SELECT sale.key,
			coalesce(nullif(`+noteOf(outgoing.Kind(), "(sale.value ->> 0)")+`, '') ->> 'stock', ''),
			coalesce(`+noteOf(soldAs.Kind(), "(sale.value ->> 0)")+`, ''),
			coalesce((SELECT stock FROM items WHERE item = (sale.value ->> 1)), '')
		FROM json_each(?) sale`, []any{&at, &invoiced, &kept, &today}, func() error {
		number := cmp.Or(kept, today)
		// A part such as B-7.1 may be invoiced under the number of its lot. Its own number says more.
		if invoiced != "" && !strings.HasPrefix(number, invoiced+".") {
			number = invoiced
		}
		numbers[sales[at].Event] = number
		return nil
	}, JSONText(pairs))
	return numbers, err
}
