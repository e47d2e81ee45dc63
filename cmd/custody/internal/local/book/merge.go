package book

import (
	"errors"
	"fmt"
	"strings"
)

// laterCounts ends an upsert. Equal times are decided by the value, so that both books agree.
const laterCounts = ` WHERE true ON CONFLICT DO UPDATE SET %[1]s = excluded.%[1]s, changed_at = excluded.changed_at
	WHERE (excluded.changed_at, excluded.%[1]s) > (changed_at, %[1]s)`

// merge takes in another book of the current version.
func (b *Book) merge(path string) error { return b.withOther(path, b.Update, (*Tx).mergeOther) }

// withOther runs a transaction in which the book at path is "other".
func (b *Book) withOther(path string, update func(func(*Tx) error) error, change func(*Tx)) error {
	b.attaching.Lock()
	defer b.attaching.Unlock()
	if _, err := b.db.Exec(`ATTACH ? AS other`, path); err != nil {
		return b.failed(err)
	}
	defer b.useTemporaryFiles()()
	_, err := b.db.Exec(`PRAGMA other.synchronous = off`) // it is a temporary file
	if err == nil {
		err = update(func(t *Tx) error {
			change(t)
			return nil
		})
	}
	_, detachErr := b.db.Exec(`DETACH other`)
	return errors.Join(err, detachErr)
}

// mergeOther has the rules of merging. Sync carries every table that a statement here reads from "other".
// Two books that keep exchanging rows must end with equal ones, whatever the order.
func (t *Tx) mergeOther() {
	// The ledger completes descriptions that are new here, and sales whose item has moved on.
	t.exec(`UPDATE main.views SET entry = 0 WHERE item IN (
		SELECT subject FROM other.notes o WHERE kind IN (?, ?)
			AND NOT EXISTS (SELECT 1 FROM main.notes n WHERE (n.kind, n.subject, n.value) = (o.kind, o.subject, o.value))
		UNION SELECT item FROM other.trades o JOIN main.views v USING (item)
			WHERE v.entry > o.entry AND NOT EXISTS (SELECT 1 FROM main.trades WHERE event = o.event))`, string(Sealed), string(Grades))
	t.exec(`UPDATE main.synced SET size = min(size, 1) WHERE changes() > 0`)
	t.noteClashes()
	t.exec(`INSERT INTO main.notes SELECT * FROM other.notes` + fmt.Sprintf(laterCounts, "value"))
	t.exec(`INSERT INTO main.pictures SELECT * FROM other.pictures` + fmt.Sprintf(laterCounts, "data"))
	t.mergeItems()
	t.mergeOffers()
	t.exec(`INSERT INTO main.openings SELECT * FROM other.openings
		EXCEPT SELECT * FROM main.openings WHERE event IN (SELECT event FROM other.openings)`)
	t.mergeTrades()
	t.mergeFiles()
	t.exec(`INSERT INTO main.layouts SELECT * FROM other.layouts` + greaterCounts("changed_at", "answers", "format"))
	t.exec(`INSERT INTO main.migrated SELECT * FROM other.migrated` + greaterCounts("path"))
}

// greaterCounts ends an upsert that keeps the greater of two rows.
func greaterCounts(columns ...string) string {
	own, other := strings.Join(columns, ", "), "excluded."+strings.Join(columns, ", excluded.")
	return fmt.Sprintf(` WHERE true ON CONFLICT DO UPDATE SET (%[1]s) = (%[2]s) WHERE (%[2]s) > (%[1]s)`, own, other)
}

// mergeItems merges first values by the time of the row. Each later edit has a note, which overrules the row.
func (t *Tx) mergeItems() {
	set := `details = iif(details = excluded.details, details, (SELECT json_group_object(key, value) FROM (
		SELECT key, value FROM json_each(iif((excluded.changed_at, excluded.details) > (changed_at, details),
			json_patch(details, excluded.details), json_patch(excluded.details, details))) ORDER BY key))), `
	for _, column := range []string{"stock", "price", "name", "customer", "layout", "source"} {
		set += fmt.Sprintf(`%[1]s = iif(excluded.%[1]s != '' AND (%[1]s = '' OR (excluded.changed_at, excluded.%[1]s) > (changed_at, %[1]s)),
			excluded.%[1]s, %[1]s), `, column)
	}
	t.exec(`INSERT INTO main.items SELECT * FROM other.items WHERE true ON CONFLICT (item) DO UPDATE SET ` + set +
		`changed_at = max(changed_at, excluded.changed_at)`)
	const merged = `(SELECT item FROM other.items UNION SELECT subject FROM other.notes)`
	for _, column := range datedColumns {
		t.exec(`UPDATE main.items SET `+column+` = value FROM main.notes WHERE kind = ? AND subject = item AND item IN `+merged, column)
	}
	t.exec(`UPDATE main.items SET details = json_patch(details, patch) FROM (
		SELECT subject, json_group_object(substr(kind, length('detail ') + 1), nullif(value, '')) AS patch
		FROM main.notes WHERE kind GLOB 'detail *' AND subject IN ` + merged + ` GROUP BY subject) WHERE subject = item`)
}

func (t *Tx) mergeTrades() {
	t.exec(`INSERT INTO main.trades SELECT * FROM other.trades WHERE true ON CONFLICT DO UPDATE SET
		at = CASE WHEN (entry = 0) != (excluded.entry = 0) THEN iif(entry = 0, excluded.at, at)
			WHEN min(at, excluded.at) = 0 THEN max(at, excluded.at) ELSE min(at, excluded.at) END,
		name = iif(forgotten, '', max(name, excluded.name)), address = iif(forgotten, '', max(address, excluded.address)),
		item = max(item, excluded.item), partner = max(partner, excluded.partner), ` + completeTrade)
	t.exec(`INSERT INTO main.requests SELECT * FROM other.requests` + greaterCounts("digest", "event", "results"))
	t.FillPrices()
	t.exec(`INSERT INTO main.payments SELECT * FROM other.payments` + greaterCounts("trade", "at", "amount", "means", "note"))
	t.followMoves()
	t.blankForgotten()
}
