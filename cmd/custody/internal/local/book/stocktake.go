package book

import (
	"encoding/json"
	"errors"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
)

const stockTakeBegan Setting = "stock-take began"

// Scan is an item, or a code that names none, that a stock-take has found.
type Scan struct {
	Code string `json:"-"` // the item's id, or else the text as scanned
	// Expected says that the item belonged on the shelves when it was last scanned.
	Expected bool `json:"expected,omitzero"`
	// Counted is what a person found in a lot or parcel, and Recorded what the book said at that moment.
	Counted  *Quantity `json:"counted,omitzero"`
	Recorded Quantity  `json:"recorded,omitzero"`
}

// Quantity is a number of pieces, a weight, or both.
type Quantity struct {
	Count      uint32 `json:"count,omitzero"`
	Micrograms uint64 `json:"micrograms,omitzero"`
}

// StockTakeBegan returns when the stock-take began, or the zero time if none is under way.
func (b *Book) StockTakeBegan() (time.Time, error) {
	text, err := b.Setting(stockTakeBegan)
	if text == "" {
		return time.Time{}, err
	}
	return time.Parse(time.RFC3339, text)
}

// BeginStockTake notes what should be on the shelves, unless a stock-take is under way.
func (t *Tx) BeginStockTake(at time.Time, expected []ledger.ItemID) {
	t.exec(`INSERT INTO expected SELECT value FROM json_each(?) WHERE NOT EXISTS (SELECT 1 FROM settings WHERE name = ?)`,
		jsonList(expected), string(stockTakeBegan))
	t.exec(`INSERT OR IGNORE INTO settings VALUES (?, ?)`, string(stockTakeBegan), at.Format(time.RFC3339))
}

// ClearStockTake deletes the stock-take.
func (t *Tx) ClearStockTake() {
	t.exec(`DELETE FROM expected`)
	t.exec(`DELETE FROM scans`)
	t.exec(`DELETE FROM settings WHERE name = ?`, string(stockTakeBegan))
}

// ExpectedAtStart returns what BeginStockTake noted.
func (b *Book) ExpectedAtStart() (items []ledger.ItemID, err error) {
	var text string
	err = b.each(`SELECT item FROM expected`, []any{&text}, func() error {
		item, err := ledger.ParseItemID(text)
		items = append(items, item)
		return err
	})
	return items, err
}

// AddScan makes a scan the latest. Without a count it keeps that of an earlier scan of the same code.
func (t *Tx) AddScan(s Scan) {
	encoded, err := json.Marshal(s)
	t.err = errors.Join(t.err, err)
	t.exec(`INSERT OR REPLACE INTO scans (code, scan) VALUES (?1, iif(?3, ?2,
		json_patch(json_remove(coalesce((SELECT scan FROM scans WHERE code = ?1), '{}'), '$.expected'), ?2)))`,
		s.Code, string(encoded), s.Counted != nil)
}

// RemoveScan deletes a scan, if it is there.
func (t *Tx) RemoveScan(code string) { t.exec(`DELETE FROM scans WHERE code = ?`, code) }

// Scans returns up to limit scans, the latest first; a negative limit is none.
func (b *Book) Scans(limit int) (scans []Scan, err error) {
	var code string
	var encoded []byte
	err = b.each(`SELECT code, scan FROM scans ORDER BY id DESC LIMIT ?`, []any{&code, &encoded}, func() error {
		scans = append(scans, Scan{Code: code})
		return json.Unmarshal(encoded, &scans[len(scans)-1])
	}, limit)
	return scans, err
}

// ScansCount returns the number of scans.
func (b *Book) ScansCount() (count int, err error) {
	err = b.one(&count, `SELECT count(*) FROM scans`)
	return count, err
}
