package book

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
)

// table is a table that merging carries.
type table struct {
	name    string
	columns []string // without those that copy the ledger
}

var (
	otherTable  = lazyregexp.New(`\bother\.(\w+)`)
	localColumn = []string{"items.state", "items.entry", "items.goods"}
)

// bulky reports whether the rows are pictures or files, which seldom change.
func (t table) bulky() bool { return slices.Contains(t.columns, "data") }

// each formats every column, and joins the results.
func (t table) each(format, separator string) string {
	texts := make([]string, len(t.columns))
	for i, column := range t.columns {
		texts[i] = fmt.Sprintf(format, `"`+column+`"`)
	}
	return strings.Join(texts, separator)
}

// mergedTables returns the tables that mergeOther reads, the bulky ones last.
func (t *Tx) mergedTables() []table {
	var names []string
	rehearsal := &Tx{rehearse: func(query string) {
		for _, match := range otherTable.FindAllStringSubmatch(query, -1) {
			names = append(names, match[1])
		}
	}}
	rehearsal.mergeOther()
	slices.Sort(names)
	var small, bulky []table
	for _, name := range slices.Compact(names) {
		found := table{name: name}
		var column string
		t.each(`SELECT name FROM pragma_table_info(?, 'main')`, []any{&column}, func() bool {
			if !slices.Contains(localColumn, name+"."+column) {
				found.columns = append(found.columns, column)
			}
			return true
		}, name)
		if found.bulky() {
			bulky = append(bulky, found)
		} else {
			small = append(small, found)
		}
	}
	return append(small, bulky...)
}

// track makes the triggers that mark changed rows as unsent. It runs after each migration, which may add tables and columns.
func (t *Tx) track() {
	for _, table := range t.mergedTables() {
		t.exec(fmt.Sprintf(`DROP TRIGGER IF EXISTS %[1]s_inserted;
			DROP TRIGGER IF EXISTS %[1]s_updated;
			DROP TRIGGER IF EXISTS %[1]s_deleted;
			CREATE TRIGGER %[1]s_inserted AFTER INSERT ON %[1]s BEGIN
				INSERT INTO places VALUES ('%[1]s', new.rowid, 0) ON CONFLICT DO UPDATE SET object = 0;
			END;
			CREATE TRIGGER %[1]s_updated AFTER UPDATE ON %[1]s WHEN %[2]s BEGIN
				UPDATE places SET object = 0 WHERE tbl = '%[1]s' AND row = new.rowid;
			END;
			CREATE TRIGGER %[1]s_deleted AFTER DELETE ON %[1]s BEGIN
				DELETE FROM places WHERE tbl = '%[1]s' AND row = old.rowid;
			END;
			INSERT OR IGNORE INTO places SELECT '%[1]s', rowid, 0 FROM %[1]s`,
			table.name, table.each(`old.%[1]s IS NOT new.%[1]s`, " OR ")))
	}
}

// each scans the rows of a query into the targets, for as long as found returns true.
func (t *Tx) each(query string, targets []any, found func() bool, args ...any) {
	if t.err != nil || t.rehearse != nil {
		return
	}
	rows, err := t.tx.Query(query, args...)
	if t.err = err; err != nil {
		return
	}
	defer rows.Close()
	for rows.Next() {
		if t.err = rows.Scan(targets...); t.err != nil || !found() {
			break
		}
	}
	t.err = cmp.Or(t.err, rows.Err())
}
