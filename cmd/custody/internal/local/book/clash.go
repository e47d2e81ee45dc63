package book

import (
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
)

// noteClashes keeps the stock numbers that a merge is about to give to a second item.
func (t *Tx) noteClashes() {
	t.exec(`WITH arriving (item, stock) AS MATERIALIZED (
			SELECT * FROM (SELECT item, stock FROM other.items UNION SELECT subject, value FROM other.notes WHERE kind = 'stock') o
			WHERE stock != '' AND NOT EXISTS (SELECT 1 FROM main.items m WHERE m.item = o.item AND m.stock = o.stock))
		INSERT OR IGNORE INTO main.clashes
		SELECT stock FROM main.items WHERE stock COLLATE NOCASE IN (SELECT stock FROM arriving)
		UNION SELECT stock FROM arriving GROUP BY stock COLLATE NOCASE HAVING count(DISTINCT item) > 1`)
}

// SettleNumbers renumbers goods in stock that got one number on different computers. The item that had it first keeps
// it, and the others get the start of their id appended, so every computer decides alike. Deliveries share their number.
// The copy of the ledger must be current: a number of sold goods is free.
func (b *Book) SettleNumbers() error {
	if clashes, err := b.column(`SELECT stock FROM clashes LIMIT 1`); len(clashes) == 0 {
		return err
	}
	return b.Derive(func(t *Tx) error {
		type holder struct {
			item, stock string
			since       int64
		}
		var h holder
		var later []holder
		t.exec(`DELETE FROM clashes WHERE stock COLLATE NOCASE IN
			(SELECT value ->> 'stock' FROM notes WHERE kind = ? AND json_valid(value))`, string(delivered))
		// A number without a note came with an imported list, and stays.
		t.each(`SELECT item, stock, since FROM (
			SELECT item, stock, coalesce(n.changed_at, 0) AS since,
				row_number() OVER (PARTITION BY stock COLLATE NOCASE ORDER BY coalesce(n.changed_at, 0), item) AS rank
			FROM items JOIN views USING (item) LEFT JOIN notes n ON kind = 'stock' AND subject = item
			WHERE stock COLLATE NOCASE IN (SELECT stock FROM clashes) AND place != 'gone') WHERE rank > 1 AND since > 0`,
			[]any{&h.item, &h.stock, &h.since}, func() bool {
				later = append(later, h)
				return true
			})
		for _, h := range later {
			number := t.freeNumber(h.stock, h.item)
			// It is dated just after the number that it replaces, so that a person's later edit wins.
			t.exec(`UPDATE notes SET value = ?, changed_at = changed_at + 1 WHERE kind = 'stock' AND subject = ?`, number, h.item)
			t.exec(`UPDATE items SET stock = ? WHERE item = ?`, number, h.item)
			t.setNote(renumbered.Kind(), h.item, h.stock)
		}
		t.exec(`DELETE FROM clashes`)
		return nil
	})
}

func (t *Tx) freeNumber(stock, item string) (number string) {
	const lengthMin = 4
	suffix := strings.ToUpper(strings.ReplaceAll(item, "-", ""))
	for length, taken := lengthMin, true; taken && length <= len(suffix); length++ {
		number, taken = stock+"-"+suffix[:length], false
		t.each(`SELECT true FROM items WHERE stock = ? COLLATE NOCASE`, []any{&taken}, func() bool { return false }, number)
	}
	return number
}

// Renumbering is a stock number that SettleNumbers changed.
type Renumbering struct {
	Item     ledger.ItemID
	Was, Now string
}

// Renumberings returns those since a time whose item has not been given another number by a person.
func (b *Book) Renumberings(since time.Time) (all []Renumbering, err error) {
	var r Renumbering
	var id string
	err = b.each(`SELECT item, value, stock FROM notes n JOIN items ON item = subject
		WHERE kind = ? AND n.changed_at >= ? AND instr(stock, value || '-') = 1 ORDER BY stock`,
		[]any{&id, &r.Was, &r.Now}, func() (err error) {
			r.Item, err = ledger.ParseItemID(id)
			all = append(all, r)
			return err
		}, string(renumbered), since.UnixMilli())
	return all, err
}
