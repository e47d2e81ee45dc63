package book

import (
	"errors"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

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

// NumbersBeginning returns the stock numbers that begin with a prefix, in capitals or not, except those of void items.
func (b *Book) NumbersBeginning(prefix string) ([]string, error) {
	return b.column(`SELECT stock FROM items WHERE stock > ?1 COLLATE NOCASE AND stock < ?1 || char(0x10FFFF) COLLATE NOCASE AND state != ?2`,
		prefix, string(Void))
}

// LatestStoneNumbers returns the last few stock numbers that loose stones of a material got, the oldest first.
// Loose stones, and only those, have Copy.Micrograms.
func (b *Book) LatestStoneNumbers(material custodyv1.Material, count int) (numbers []string, _ error) {
	enough := errors.New("enough numbers")
	var number string
	var encoded []byte
	err := b.each(`SELECT stock, (SELECT goods FROM views WHERE item = i.item) FROM items i
		WHERE rowid IN (SELECT items.rowid FROM views CROSS JOIN items USING (item) WHERE micrograms > 0 AND +place != ?)
			AND stock != '' AND state != ? ORDER BY rowid DESC`, []any{&number, &encoded}, func() error {
		var goods custodyv1.ItemRegister
		if err := proto.Unmarshal(encoded, &goods); err != nil || goods.Material != material {
			return err
		}
		if numbers = append(numbers, number); len(numbers) == count {
			return enough
		}
		return nil
	}, string(Offered), string(Void))
	if errors.Is(err, enough) {
		err = nil
	}
	slices.Reverse(numbers)
	return numbers, err
}
