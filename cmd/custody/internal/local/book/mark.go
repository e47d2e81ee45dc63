package book

import (
	"cmp"
	"encoding/json"

	"github.com/custodyledger/custodyledger/ledger/merkle"
)

const ledgerMark Setting = "ledger mark"

// Mark is a point at which the ledger had all that the book knew of. While the ledger has the same root at that
// size, only what the book got later can be lost.
type Mark struct {
	Size       uint64      `json:"size"`
	Root       merkle.Hash `json:"root"`
	Recoveries int         `json:"recoveries"`
	// The last rows of two tables. A merge adds rows with entries of any age.
	Trade int64 `json:"trade"`
	Item  int64 `json:"item"`
}

// Mark returns the stored mark, or zero if it is missing or damaged.
func (b *Book) Mark() (m Mark, err error) {
	text, err := b.Setting(ledgerMark)
	if json.Unmarshal([]byte(text), &m) != nil {
		return Mark{}, err
	}
	return m, err
}

// NewMark returns a mark for the book's present rows. The caller fills in the ledger's side.
func (b *Book) NewMark() (m Mark, err error) {
	err = b.each(`SELECT coalesce((SELECT max(rowid) FROM trades), 0), coalesce((SELECT max(rowid) FROM items), 0)`,
		[]any{&m.Trade, &m.Item}, func() error { return nil })
	return m, err
}

// SetMark stores a mark.
func (t *Tx) SetMark(m Mark) {
	encoded, err := json.Marshal(m)
	t.err = cmp.Or(t.err, err)
	t.SetSetting(ledgerMark, string(encoded))
	t.exec(`UPDATE synced SET recoveries = ?`, m.Recoveries)
}
