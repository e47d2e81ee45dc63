package book

import (
	"time"

	"github.com/custodyledger/custodyledger/ledger"
)

// arrivalSchema is a part of the cache of summaries. A row without a material says that late news has reached an item
// whose summary has not been read since.
const arrivalSchema = `CREATE TABLE cache_arrivals (
	item TEXT, material TEXT, origin TEXT, at INTEGER NOT NULL, PRIMARY KEY (item, material, origin)) WITHOUT ROWID`

// MaterialOrigin is what a summary says of one material of an item. Origin is empty if that is unknown.
type MaterialOrigin struct{ Material, Origin string }

// Arrival is an origin that late news gave goods, or took from them.
type Arrival struct {
	MaterialOrigin
	Items []ledger.ItemID
	At    int64 // when the last of them was read, in Unix milliseconds
}

// setArrivals adds those of a summary, and removes the earlier ones that it no longer bears out.
func (t *Tx) setArrivals(s Summary) {
	item := s.Item.String()
	t.exec(`DELETE FROM cache_arrivals WHERE item = ? AND NOT EXISTS (
		SELECT 1 FROM json_each(?) WHERE value ->> 'Material' = material AND value ->> 'Origin' = origin)`, item, JSONText(s.Origins))
	for _, a := range s.Arrived {
		t.exec(`REPLACE INTO cache_arrivals VALUES (?, ?, ?, ?)`, item, a.Material, a.Origin, s.At)
	}
}

// NoteLateNews notes that late news has reached those of the items that the book has. Their next summaries end that.
func (t *Tx) NoteLateNews(items ...ledger.ItemID) {
	t.exec(`INSERT OR IGNORE INTO cache_arrivals SELECT item, '', '', 0 FROM views
		WHERE item IN (SELECT value FROM json_each(?))`, jsonList(items))
}

// HasUnreadLateNews reports whether late news has reached an item, or what it was made of, since its summary was read.
func (b *Book) HasUnreadLateNews(item ledger.ItemID) (bool, error) {
	found, err := b.column(`SELECT item FROM cache_arrivals WHERE item = ? AND material = '' AND at = 0`, item.String())
	return len(found) > 0, err
}

// Arrivals returns those since a time, by material and origin.
func (b *Book) Arrivals(since time.Time) (all []Arrival, err error) {
	var next MaterialOrigin
	var id string
	var at int64
	err = b.each(`SELECT material, origin, item, at FROM cache_arrivals WHERE at >= ? ORDER BY 1, 2, 3`,
		[]any{&next.Material, &next.Origin, &id, &at}, func() error {
			if len(all) == 0 || all[len(all)-1].MaterialOrigin != next {
				all = append(all, Arrival{MaterialOrigin: next})
			}
			item, err := ledger.ParseItemID(id)
			last := &all[len(all)-1]
			last.Items = append(last.Items, item)
			last.At = max(last.At, at)
			return err
		}, since.UnixMilli())
	return all, err
}
