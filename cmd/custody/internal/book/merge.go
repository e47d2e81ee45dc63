package book

import (
	"errors"
	"fmt"
)

// laterCounts ends an upsert. Equal times are decided by the value, so that both books agree.
const laterCounts = ` WHERE true ON CONFLICT DO UPDATE SET %[1]s = excluded.%[1]s, changed_at = excluded.changed_at
	WHERE (excluded.changed_at, excluded.%[1]s) > (changed_at, %[1]s)`

// merge takes in another book of the current version.
func (b *Book) merge(path string) error {
	if _, err := b.db.Exec(`ATTACH ? AS other`, path); err != nil {
		return b.failed(err)
	}
	err := b.Update(func(t *Tx) error {
		// Descriptions and sales that are new here are completed from the ledger.
		t.exec(`UPDATE main.views SET entry = 0 WHERE item IN (SELECT subject FROM other.notes WHERE kind = ?
			UNION SELECT item FROM other.trades WHERE event NOT IN (SELECT event FROM main.trades))`, string(Sealed))
		t.exec(`UPDATE main.synced SET size = 0 WHERE changes() > 0`)
		t.exec(`INSERT INTO main.notes SELECT * FROM other.notes` + fmt.Sprintf(laterCounts, "value"))
		t.exec(`INSERT INTO main.pictures SELECT * FROM other.pictures` + fmt.Sprintf(laterCounts, "data"))
		t.mergeItems()
		t.exec(`INSERT INTO main.openings SELECT * FROM other.openings EXCEPT SELECT * FROM main.openings`)
		t.mergeTrades()
		t.mergeFiles()
		t.exec(`INSERT OR IGNORE INTO main.layouts SELECT * FROM other.layouts`)
		t.exec(`INSERT OR IGNORE INTO main.migrated SELECT * FROM other.migrated`)
		return nil
	})
	_, detachErr := b.db.Exec(`DETACH other`)
	return errors.Join(err, detachErr)
}

func (t *Tx) mergeItems() {
	set := `details = iif(excluded.changed_at > changed_at, json_patch(details, excluded.details), json_patch(excluded.details, details)), `
	for _, column := range []string{"stock", "price", "name", "customer", "layout", "source"} {
		set += fmt.Sprintf(`%[1]s = iif(excluded.%[1]s != '' AND (%[1]s = '' OR excluded.changed_at > changed_at), excluded.%[1]s, %[1]s), `, column)
	}
	t.exec(`INSERT INTO main.items SELECT * FROM other.items WHERE true ON CONFLICT (item) DO UPDATE SET ` + set + `changed_at = max(changed_at, excluded.changed_at)`)
	for _, column := range datedColumns {
		t.exec(`UPDATE main.items SET `+column+` = value FROM main.notes WHERE kind = ? AND subject = item`, column)
	}
	t.exec(`UPDATE main.items SET details = json_patch(details, patch) FROM (
		SELECT subject, json_group_object(substr(kind, length('detail ') + 1), nullif(value, '')) AS patch
		FROM main.notes WHERE kind GLOB 'detail *' GROUP BY subject) WHERE subject = item`)
}

func (t *Tx) mergeTrades() {
	t.exec(`INSERT INTO main.trades SELECT * FROM other.trades WHERE true` + mergeTrade)
	t.exec(`INSERT OR IGNORE INTO main.requests SELECT * FROM other.requests`)
	t.FillPrices()
	t.exec(`INSERT OR IGNORE INTO main.payments SELECT * FROM other.payments`)
	t.blankForgotten()
}
