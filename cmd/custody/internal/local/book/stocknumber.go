package book

import "github.com/custodyledger/custodyledger/ledger"

// NumberedItem is an item that has a stock number, whether or not the book's copy of the ledger has the item.
type NumberedItem struct {
	Item ledger.ItemID
	// Order counts the items in the order in which the book got them, as Mark.Item does.
	Order int64
	// IsPresent says that the copy of the ledger has the item, and that the item is not gone.
	IsPresent bool
	// AwaitsCopy says that the item was signed, and that no sync has read it yet.
	AwaitsCopy bool
}

// ItemsNumbered returns the items that have a stock number. Unlike WithStock, it also finds an item that another
// program has numbered since the last sync.
func (b *Book) ItemsNumbered(number string) (all []NumberedItem, err error) {
	var n NumberedItem
	var id string
	err = b.each(`SELECT i.item, i.rowid, coalesce(v.place != ?, false), v.item IS NULL AND i.state = ?
		FROM items i LEFT JOIN views v USING (item) WHERE i.stock = ? COLLATE NOCASE`,
		[]any{&id, &n.Order, &n.IsPresent, &n.AwaitsCopy}, func() (err error) {
			n.Item, err = ledger.ParseItemID(id)
			all = append(all, n)
			return err
		}, string(Gone), string(Signed), number)
	return all, err
}
