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
func (b *Book) TypedTexts(glob string) (all []TypedText, err error) {
	var t TypedText
	var item string
	err = b.each(`SELECT * FROM (`+typedTexts()+`) WHERE typed GLOB ?`, []any{&t.Field, &item, &t.Text}, func() error {
		t.Item, _ = ledger.ParseItemID(item)
		all = append(all, t)
		return nil
	}, glob)
	return all, err
}

func typedTexts() string {
	var queries []string
	add := func(field, item, text, from string) {
		queries = append(queries, fmt.Sprintf(`SELECT %s, %s, %s AS typed FROM %s`, field, item, text, from))
	}
	add(`'name'`, `item`, `name`, `items`)
	add(`'stock number'`, `item`, `stock`, `items`)
	add(`'customer'`, `item`, `customer`, `items`)

	stands := noteOf(tradeVoided.Kind(), "event") + ` IS NULL`
	for _, edited := range []struct {
		field, column string
		kind          Kind
	}{
		{`iif(purchase, 'supplier', 'customer')`, "name", tradeName.Kind()},
		{`'address'`, "address", tradeAddress.Kind()},
		{`'invoice number'`, "invoice", tradeInvoice.Kind()},
	} {
		add(edited.field, `item`, edited.column, `trades WHERE `+stands+` AND `+noteOf(edited.kind, "event")+` IS NULL`)
		add(edited.field, `item`, `n.value`, `notes n JOIN trades ON event = n.subject WHERE n.kind = '`+string(edited.kind)+`' AND `+stands)
	}
	add(`'note'`, `item`, `note`, `trades WHERE `+stands)
	add(`'payment note'`, `item`, `p.note`, `payments p JOIN trades ON event = trade WHERE `+noteOf(paymentRemoved.Kind(), "p.id")+` IS NULL`)

	add(`iif(kind = '`+string(PartyName)+`', 'business name', kind)`, `''`, `value`,
		fmt.Sprintf(`notes WHERE kind IN ('%s', '%s', '%s', '%s')`, PartyName, Address, Telephone, ComputerName))
	add(`iif(j.key = 'with', 'workshop', 'shipment or waiting sale')`, `coalesce(n.value ->> 'item', n.subject)`, `j.atom`,
		fmt.Sprintf(`notes n, json_tree(n.value) j WHERE n.kind IN ('%s', '%s', '%s', '%s') AND n.value != ''
			AND j.key IN ('to', 'with', 'name', 'address', 'number', 'invoice', 'note')`, outgoing, Outwork, WaitingSale, QueuedSale))
	return strings.Join(queries, " UNION ALL ")
}
