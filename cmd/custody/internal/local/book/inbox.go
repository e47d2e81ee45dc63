package book

import (
	"encoding/json"

	"github.com/custodyledger/custodyledger/ledger"
)

// InboxLine is what a number of the inbox stood for when it was shown.
type InboxLine struct {
	Item  ledger.ItemID
	Offer ledger.EventID // zero if the line is about none
	Draft ledger.EventID `json:",omitzero"` // instead of an item: an event to countersign
}

// inboxKeptMs is for how long numbers count. The system gives a window's id out again.
const inboxKeptMs = 24 * 60 * 60 * 1000

// ShowInbox notes the lines that a terminal window shows.
func (b *Book) ShowInbox(terminal int, lines []InboxLine) error {
	return b.UpdateCopy(func(t *Tx) error {
		text, err := json.Marshal(lines)
		t.exec(`DELETE FROM inboxes WHERE at < `+now+` - ?`, inboxKeptMs)
		t.exec(`INSERT OR REPLACE INTO inboxes VALUES (?, `+now+`, ?)`, terminal, string(text))
		return err
	})
}

// ShownInbox gives the lines that a window showed last or, if it showed none, that any did.
func (b *Book) ShownInbox(terminal int) (lines []InboxLine, err error) {
	err = b.decode(&lines, `SELECT lines FROM inboxes WHERE at >= `+now+` - ? ORDER BY terminal = ? DESC, rowid DESC`, inboxKeptMs, terminal)
	return lines, err
}
