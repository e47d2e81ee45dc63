package book

import (
	"fmt"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
)

// TypedText is free text that a person has entered.
type TypedText struct {
	Field string        // in the shop's words: "stock number"
	Item  ledger.ItemID // zero if it is about no item
	Text  string
}

// TypedTexts returns the current texts that match a pattern of SQLite's GLOB. It reads whole tables.
func (b *Book) TypedTexts(glob string) ([]TypedText, error) {
	return b.typedTexts(glob, `items`, `trades`)
}

// Few typed texts contain an id, and two partial indexes list their rows. Like the cache, those indexes belong to no
// schema version.
var (
	hasID          = "*" + strings.Repeat("[0-9A-Z]", len(ledger.ItemID{}.String())) + "*"
	itemHasID      = `name || ' ' || stock || ' ' || customer GLOB '` + hasID + `'`
	tradeHasID     = `name || ' ' || address || ' ' || invoice || ' ' || note GLOB '` + hasID + `'`
	typedIDsSchema = `CREATE INDEX cache_items_with_ids ON items (item) WHERE ` + itemHasID + `;
		CREATE INDEX cache_trades_with_ids ON trades (event) WHERE ` + tradeHasID
)

// TypedIDs returns the current texts that contain what looks like an id. It reads no other items or trades.
func (b *Book) TypedIDs() ([]TypedText, error) {
	return b.typedTexts(hasID,
		`(SELECT * FROM items INDEXED BY cache_items_with_ids WHERE `+itemHasID+`)`,
		`(SELECT * FROM trades INDEXED BY cache_trades_with_ids WHERE `+tradeHasID+`)`)
}

func (b *Book) typedTexts(glob, items, trades string) (all []TypedText, err error) {
	var t TypedText
	var item string
	err = b.each(`SELECT * FROM (`+typedTextsIn(items, trades)+`) WHERE typed GLOB ?`, []any{&t.Field, &item, &t.Text}, func() error {
		t.Item, _ = ledger.ParseItemID(item)
		all = append(all, t)
		return nil
	}, glob)
	return all, err
}

func typedTextsIn(items, trades string) string {
	var queries []string
	add := func(field, item, text, from string) {
		queries = append(queries, fmt.Sprintf(`SELECT %s, %s, %s AS typed FROM %s`, field, item, text, from))
	}
	add(`'name'`, `item`, `name`, items)
	add(`'stock number'`, `item`, `stock`, items)
	add(`'customer'`, `item`, `customer`, items)

	stands := noteOf(tradeVoided.Kind(), "event") + ` IS NULL`
	for _, edited := range []struct {
		field, column string
		kind          Kind
	}{
		{`iif(purchase, 'supplier', 'customer')`, "name", tradeName.Kind()},
		{`'address'`, "address", tradeAddress.Kind()},
		{`'invoice number'`, "invoice", tradeInvoice.Kind()},
	} {
		add(edited.field, `item`, edited.column, trades+` WHERE `+stands+` AND `+noteOf(edited.kind, "event")+` IS NULL`)
		add(edited.field, `item`, `n.value`, `notes n CROSS JOIN trades ON event = n.subject WHERE n.kind = '`+string(edited.kind)+`' AND `+stands)
	}
	add(`'note'`, `item`, `note`, trades+` WHERE `+stands)
	add(`'payment note'`, `item`, `p.note`, `payments p CROSS JOIN trades ON event = trade WHERE `+noteOf(paymentRemoved.Kind(), "p.id")+` IS NULL`)

	add(`iif(kind = '`+string(PartyName)+`', 'business name', kind)`, `''`, `value`,
		fmt.Sprintf(`notes WHERE kind IN ('%s', '%s', '%s', '%s')`, PartyName, Address, Telephone, ComputerName))
	add(`iif(j.key = 'with', 'workshop', 'shipment or waiting sale')`, `coalesce(n.value ->> 'item', n.subject)`, `j.atom`,
		fmt.Sprintf(`notes n, json_tree(n.value) j WHERE n.kind IN ('%s', '%s', '%s', '%s') AND n.value != ''
			AND j.key IN ('to', 'with', 'name', 'address', 'number', 'invoice', 'note')`, outgoing, Outwork, WaitingSale, QueuedSale))
	return strings.Join(queries, " UNION ALL ")
}
