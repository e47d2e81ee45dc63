package book

import (
	"fmt"
	"strings"
)

// changeSources selects, for a changed ROW of each table, the items that it concerns.
var changeSources = []struct{ table, items string }{
	{"views", `SELECT ROW.item`},
	{"items", `SELECT ROW.item`},
	{"pictures", `SELECT ROW.item`},
	{"advisories", `SELECT ROW.item`},
	{"trades", `SELECT ROW.item`},
	{"payments", `SELECT item FROM trades WHERE event = ROW.trade`},
	{"filings", `SELECT ''`},
	{"notes", `SELECT coalesce((SELECT item FROM trades WHERE event = ROW.subject),
		(SELECT item FROM payments JOIN trades ON event = trade WHERE id = ROW.subject), '')`},
}

// logChanges makes the triggers that fill the table of changes.
func (t *Tx) logChanges() {
	for _, source := range changeSources {
		for _, on := range [][2]string{{"insert", "new"}, {"update", "old"}, {"update", "new"}, {"delete", "old"}} {
			t.exec(fmt.Sprintf(`CREATE TRIGGER IF NOT EXISTS %[1]s_log_%[2]s_%[3]s AFTER %[2]s ON %[1]s BEGIN
				INSERT INTO changes (item) %[4]s; END`, source.table, on[0], on[1], strings.ReplaceAll(source.items, "ROW", on[1])))
		}
	}
}

const serialQuery = `SELECT coalesce(max(serial), 0) + 1 FROM changes`

// Serial returns a number that is never 0, and grows with each change to items, their copies, trades, filings and notes.
func (b *Book) Serial() (serial uint64, err error) {
	err = b.one(&serial, serialQuery)
	return serial, err
}

// Serial is like Book.Serial.
func (t *Tx) Serial() (serial uint64) {
	t.each(serialQuery, []any{&serial}, func() bool { return false })
	return serial
}
