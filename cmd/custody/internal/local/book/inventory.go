package book

import (
	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Inventory lists what a book has, so that two copies can be compared after they have gone separate ways.
type Inventory map[RecordID]Record

// RecordID is the same in all books that have the record.
type RecordID struct {
	Kind RecordKind
	Key  string
}

// RecordKind says what a Record stands for.
type RecordKind string

// The kinds of records.
const (
	GoodsRecord    RecordKind = "goods" // its key is the item's id, and its value the stock number
	SaleRecord     RecordKind = "sale"
	PurchaseRecord RecordKind = "purchase"
	PaymentRecord  RecordKind = "payment"
	FileRecord     RecordKind = "file" // its value is the file's name
	PhotoRecord    RecordKind = "photo"
	NoteRecord     RecordKind = "note"
	HistoryRecord  RecordKind = "history" // its version is the item's last entry on the ledger
	EventRecord    RecordKind = "event"   // its key is the id of an event on the item
)

// Record is one line of an Inventory.
type Record struct {
	Item    string // the id of the goods that it is about, if any
	Value   string
	Topic   string // the Kind of a note
	Version int64  // grows with each change
	Ended   bool   // it was voided, removed or forgotten
}

// unlistedNotes are the program's own bookkeeping, which nobody would enter again.
var unlistedNotes = []Kind{actionHead.Kind(), actionSteps.Kind(), Undone.Kind(), ComputerName.Kind(), TextsChecked.Kind(), offerCopy.Kind()}

// Inventory reads all of the book, except for the content of files and photos.
func (b *Book) Inventory() (Inventory, error) {
	all := Inventory{}
	var id RecordID
	var r Record
	// The subject of a note may begin with the id of an item, or be the event of a trade.
	err := b.each(`SELECT 'goods', item, item, stock, '', 0, state = 'void' FROM items
		UNION ALL SELECT 'goods', item, item, '', '', 0, false FROM views WHERE item NOT IN (SELECT item FROM items)
		UNION ALL SELECT iif(purchase, 'purchase', 'sale'), event, item, '', '', 0,
			coalesce(`+noteOf(tradeVoided.Kind(), "event")+`, '') != '' FROM trades WHERE entry > 0
		UNION ALL SELECT 'payment', p.id, coalesce((SELECT item FROM trades WHERE event = p.trade), ''), '', '', 0,
			`+noteOf(paymentRemoved.Kind(), "p.id")+` IS NOT NULL FROM payments p
		UNION ALL SELECT 'file', sha256, '', name, '', 0, name = '' FROM files
		UNION ALL SELECT 'photo', item, item, '', '', changed_at, length(data) = 0 FROM pictures
		UNION ALL SELECT 'history', item, item, '', '', entry, false FROM views
		UNION ALL SELECT 'event', event, item, '', '', 0, false FROM openings WHERE item IN (SELECT item FROM items)
		UNION ALL SELECT 'note', kind || ': ' || subject, coalesce((SELECT item FROM items WHERE item = substr(n.subject, 1, ?)),
			(SELECT item FROM trades WHERE event = n.subject), ''), n.value, kind, changed_at, n.value = '' AND kind != ?
			FROM notes n WHERE kind NOT IN (SELECT value FROM json_each(?))`,
		[]any{&id.Kind, &id.Key, &r.Item, &r.Value, &r.Topic, &r.Version, &r.Ended}, func() error {
			all[id] = r
			return nil
		}, len(ledger.ItemID{}.String()), string(paymentRemoved), jsonList(unlistedNotes))
	if err != nil {
		return nil, err
	}
	return all, b.addLastEvents(all)
}

// addLastEvents adds the last event on each item.
func (b *Book) addLastEvents(to Inventory) error {
	var item string
	var encoded []byte
	return b.each(`SELECT item, view FROM views`, []any{&item, &encoded}, func() error {
		var view custodyv1.ItemView
		if err := proto.Unmarshal(encoded, &view); err != nil {
			return err
		}
		var event ledger.EventID
		if copy(event[:], view.Prev) == len(event) {
			to[RecordID{EventRecord, event.String()}] = Record{Item: item}
		}
		return nil
	})
}
