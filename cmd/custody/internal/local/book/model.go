package book

import (
	"context"
	"crypto/sha256"
	"database/sql"
	_ "embed"
	"encoding/binary"

	"github.com/custodyledger/custodyledger/ledger"
)

//go:embed model.sql
var modelSchema string

// Model is a table of the read model. Its rows follow from the rest of the book. A change of an item deletes its row at
// once, and marks it as outdated.
type Model int

// The models.
const (
	Listings Model = 1 << iota
	Outlines
)

func (m Model) table() string {
	if m == Listings {
		return "cache_lines"
	}
	return "cache_materials"
}

// BuiltUnder names the setting that identifies all that the rows depend on besides their items.
func (m Model) BuiltUnder() Setting { return Setting(m.table() + " built under") }

const outdatedQuery = `SELECT item FROM cache_outdated WHERE models & ?`

// Outdated returns the items that have changed since their rows were built. The book may have no view of some.
func (b *Book) Outdated(m Model) (items []ledger.ItemID, err error) {
	err = b.read(func(t *Tx) { items = t.items(outdatedQuery, int(m)) })
	return items, err
}

// AllItems returns the items that the book has a view of.
func (b *Book) AllItems() (items []ledger.ItemID, err error) {
	err = b.read(func(t *Tx) { items = t.items(`SELECT item FROM views`) })
	return items, err
}

// items skips the values that are no item's id.
func (t *Tx) items(query string, args ...any) (items []ledger.ItemID) {
	var text string
	t.each(query, []any{&text}, func() bool {
		if id, err := ledger.ParseItemID(text); err == nil {
			items = append(items, id)
		}
		return true
	}, args...)
	return items
}

// ResetModel marks every item as outdated, and sets BuiltUnder.
func (t *Tx) ResetModel(m Model, under string) {
	t.exec(`DELETE FROM ` + m.table())
	t.exec(`INSERT INTO cache_outdated SELECT item, ?1 FROM views WHERE true ON CONFLICT DO UPDATE SET models = models | ?1`, int(m))
	t.SetSetting(m.BuiltUnder(), under)
}

// Outdate deletes the rows of items, and marks them.
func (t *Tx) Outdate(m Model, items []ledger.ItemID) {
	chosen := oneOf("item", items)
	t.exec(`DELETE FROM `+m.table()+` WHERE `+chosen.where, chosen.args...)
	t.exec(`INSERT INTO cache_outdated SELECT value, ?1 FROM json_each(?2) WHERE true ON CONFLICT DO UPDATE SET models = models | ?1`,
		int(m), jsonList(items))
}

// MarkBuilt removes the marks of items, or without any, all marks.
func (t *Tx) MarkBuilt(m Model, items ...ledger.ItemID) {
	chosen := Selection{where: `true`}
	if len(items) > 0 {
		chosen = oneOf("item", items)
	}
	args := append([]any{int(m)}, chosen.args...)
	t.exec(`DELETE FROM cache_outdated WHERE models = ? AND `+chosen.where, args...)
	t.exec(`UPDATE cache_outdated SET models = models & ~?1 WHERE models & ?1 AND `+chosen.where, args...)
}

// read runs queries on one state of the book.
func (b *Book) read(queries func(*Tx)) error {
	b.hold.interrupt()
	tx, err := b.db.BeginTx(context.Background(), &sql.TxOptions{ReadOnly: true})
	if err != nil {
		return b.failed(err)
	}
	defer tx.Rollback()
	t := &Tx{tx: tx}
	queries(t)
	return b.failed(t.err)
}

// SetOutline stores the materials of an item. Many items have the same outline; figures has what differs, and no
// semicolon.
func (t *Tx) SetOutline(item ledger.ItemID, outline, figures string) {
	shape := sha256.Sum256([]byte(outline))
	t.exec(`REPLACE INTO cache_materials VALUES (?, ?, ?, ?)`, item.String(), int64(binary.BigEndian.Uint64(shape[:])), figures, outline)
}

// OutlineGroup is the items that have one outline. Items and Figures have a value for each, with semicolons between.
type OutlineGroup struct {
	Outline, Items, Figures string
	Count                   int
}

// OutlineGroups returns the stored outlines except those of some items, and the outdated items, which have none.
func (b *Book) OutlineGroups(except []ledger.ItemID) (groups []OutlineGroup, outdated []ledger.ItemID, err error) {
	err = b.read(func(t *Tx) {
		outdated = t.items(outdatedQuery, int(Outlines))
		var g OutlineGroup
		left := oneOf("item", except)
		t.each(`SELECT (SELECT outline FROM cache_materials WHERE item = first), items, figures, count FROM (
				SELECT min(item) AS first, group_concat(item, ';') AS items, group_concat(figures, ';') AS figures, count(*) AS count
				FROM cache_materials WHERE NOT `+left.where+` GROUP BY shape)`,
			[]any{&g.Outline, &g.Items, &g.Figures, &g.Count}, func() bool {
				groups = append(groups, g)
				return true
			}, left.args...)
	})
	return groups, outdated, err
}
