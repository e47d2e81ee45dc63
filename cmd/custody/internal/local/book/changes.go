package book

import (
	"fmt"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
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

// Changes says what any process has changed after an earlier Changes.
type Changes struct {
	// Serial is never 0, and grows with each change to items, their copies, trades, filings and notes.
	Serial uint64
	Items  []ledger.ItemID // whose Row or purchases may differ; some may repeat
	Notes  bool            // a filing has changed, or a note that is about no trade
	All    bool            // too much has changed to list it
}

// ChangesSince returns the changes after a serial; after 0, All is set.
func (b *Book) ChangesSince(serial uint64) (c Changes, err error) {
	if serial == 0 {
		err = b.one(&c.Serial, `SELECT coalesce(max(serial), 0) + 1 FROM changes`)
		c.All = true
		return c, err
	}
	c.Serial = serial
	var at uint64
	var text string
	err = b.each(`SELECT serial, item FROM changes WHERE serial >= ? ORDER BY serial`, []any{&at, &text}, func() error {
		c.All, c.Serial = c.All || at != c.Serial, at+1
		if item, err := ledger.ParseItemID(text); err == nil {
			c.Items = append(c.Items, item)
		} else {
			c.Notes = true
		}
		return nil
	}, serial)
	return c, err
}

// Select narrows a selection to the changed items.
func (c Changes) Select(s Selection) Selection {
	if !c.All {
		changed := WithID(c.Items...)
		// The plus keeps SQLite from walking the index of places.
		s.where, s.args = changed.where+` AND +(`+s.where+`)`, append(changed.args, s.args...)
	}
	return s
}

// ChangedTrades is Trades for the changed items.
func (b *Book) ChangedTrades(c Changes, kind TradeKind) ([]Trade, error) {
	if c.All {
		return b.Trades(kind)
	}
	changed := oneOf("item", c.Items)
	return b.trades(string(kind)+` AND `+changed.where, changed.args...)
}
