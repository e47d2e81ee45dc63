package book

import (
	"crypto/sha256"

	"github.com/custodyledger/custodyledger/ledger"
)

// AddPurchase stores the purchase of a recorded item from a non-member, unless the book has one.
// Its id follows from the item, so that two computers that import one list agree.
func (t *Tx) AddPurchase(r Trade) {
	id := purchaseID(r.Item)
	var at int64
	if !r.At.IsZero() {
		at = r.At.UnixMilli()
	}
	t.exec(`INSERT OR IGNORE INTO trades (event, item, purchase, name, address, at, price, invoice, note, entry)
		SELECT ?, item, 1, ?, '', ?, ?, ?, '', max(entry, 1) FROM items
		WHERE item = ? AND NOT EXISTS (SELECT 1 FROM trades WHERE trades.item = items.item AND purchase)`,
		id.String(), r.Name, at, r.Price, r.Invoice, r.Item.String())
	t.revivePurchase(id, r, at)
}

func purchaseID(item ledger.ItemID) ledger.EventID {
	return sha256.Sum256(append([]byte("purchase\n"), item[:]...))
}
