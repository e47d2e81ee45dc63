package book

import (
	"cmp"
	"crypto/rand"
	"errors"
	"os"
	"slices"
	"strings"
	"unicode"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
)

// Mention is one value in the book that names a customer.
type Mention struct {
	Item  string `json:"item"`
	Field string `json:"field"`
	Value string `json:"value"`
	// The statement that deletes it.
	query   string
	args    []any
	note    Kind   // that dates the value; see datedColumns
	subject string // of the note, if not the item

	inSentences bool // stored results may have the value too
}

// Mentions finds a name as whole words, whatever its case and accents: among customers, names
// of goods, remarks and other cells of lists, the names that events commit to, suppliers with their files,
// and the address book.
func (b *Book) Mentions(name string) (found []Mention, err error) {
	wanted := parse.Words(name)
	if len(wanted) == 0 {
		return nil, errors.New("expected the customer's name")
	}
	var m Mention
	var place, key string
	err = b.each(`SELECT 'customer', item, 'customer', customer, '' FROM items WHERE customer != ''
		UNION ALL SELECT 'name', item, 'name', name, '' FROM items WHERE name != ''
		UNION ALL SELECT 'details', item, key, value, key FROM items, json_each(details)
		UNION ALL SELECT 'trades', item, iif(purchase, 'purchase', 'sale'), concat_ws(' ', name, address, note, (SELECT group_concat(note, ' ') FROM payments WHERE trade = event)), event FROM trades
		UNION ALL SELECT 'trades', item, 'edited sale', value, event FROM notes CROSS JOIN trades ON event = subject
			WHERE NOT purchase AND (kind IN ('`+string(tradeName)+`', '`+string(tradeAddress)+`') OR `+earlierNames+`)
		UNION ALL SELECT 'openings', item, field, value, event FROM openings WHERE field IN ('counterparty', 'document-issuer')`,
		[]any{&place, &m.Item, &m.Field, &m.Value, &key}, func() error {
			if !names(m.Value, wanted) {
				return nil
			}
			m.subject = ""
			m.note = map[string]Kind{"customer": itemCustomer.Kind(), "name": itemName.Kind(), "details": DetailNote(key).Kind()}[place]
			switch place {
			case "trades":
				m.Value = strings.TrimSpace(m.Value)
				m.query, m.args = `UPDATE trades SET forgotten = 1 WHERE event = ?`, []any{key}
			case "openings":
				m.query, m.args = `DELETE FROM openings WHERE event = ? AND field = ?`, []any{key, m.Field}
				m.note, m.subject = counterpartyForgotten.Kind(), key
				if m.Field != "counterparty" {
					m.note = issuerForgotten.Kind()
				}
			case "details":
				m.query, m.args = `UPDATE items SET details = json_patch(details, json_object(?, NULL)) WHERE item = ?`, []any{key, m.Item}
			case "customer": // the row's other cells may be an address or a telephone number
				m.Field = "customer, with the row's remarks"
				m.query, m.args = `UPDATE items SET customer = '', details = '{}' WHERE item = ?`, []any{m.Item}
			default:
				m.query, m.args = `UPDATE items SET name = '' WHERE item = ?`, []any{m.Item}
			}
			found = append(found, m)
			return nil
		})
	more, moreErr := b.supplierMentions(wanted)
	sales, salesErr := b.waitingSaleMentions(wanted)
	contacts, contactsErr := b.contactMentions(wanted)
	actions, actionsErr := b.actionMentions(wanted)
	sent, sentErr := b.outgoingMentions(wanted)
	return slices.Concat(found, more, sales, contacts, actions, sent), cmp.Or(err, moreErr, salesErr, contactsErr, actionsErr, sentErr)
}

func names(text string, name []string) bool {
	wanted := strings.Join(name, " ")
	spaceless := func(r rune) bool { return unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Thai) }
	if !strings.ContainsFunc(wanted, spaceless) {
		wanted = " " + wanted + " "
	}
	return strings.Contains(" "+strings.Join(parse.Words(text), " ")+" ", wanted)
}

// Forget deletes values, and overwrites them in the file. The ledger keeps salted hashes that
// nobody can open any more.
func (b *Book) Forget(mentions []Mention) error {
	err := b.updateToForget(func(t *Tx) error {
		for _, m := range mentions {
			// Empty notes keep a merge from bringing the values back.
			if m.note != "" {
				t.setNote(m.note, cmp.Or(m.subject, m.Item), "")
			}
			if m.note == itemCustomer.Kind() {
				t.exec(`INSERT INTO notes SELECT 'detail ' || key, item, '', `+now+` FROM items, json_each(details) WHERE item = ?`+replaceNote, m.Item)
			}
			if m.note == PartyName.Kind() || m.inSentences {
				t.forgetSentences(m.Value)
			}
			t.exec(m.query, m.args...)
		}
		t.blankForgotten()
		t.SetSetting(Forgotten, rand.Text())
		return nil
	})
	if err != nil {
		return err
	}
	removeLeftovers(b.Path)
	defer b.useTemporaryFiles()()
	_, err = b.db.Exec(`VACUUM`) // pages that were split may hold old copies
	return errors.Join(b.failed(err), os.RemoveAll(b.Path+PapersSuffix))
}

// PapersSuffix, after a book's path, names the folder of papers that wait to be fetched. Forget empties it.
const PapersSuffix = ".papers"

func (t *Tx) blankForgotten() {
	t.exec(`DELETE FROM main.openings WHERE field = 'document-issuer' AND event IN (SELECT subject FROM main.notes WHERE kind = ?)`, string(issuerForgotten))
	t.exec(`DELETE FROM main.openings WHERE field = 'counterparty' AND event IN (SELECT subject FROM main.notes WHERE kind = ?)`, string(counterpartyForgotten))
	t.exec(`UPDATE main.requests SET results = json_remove(results, '$[0].text') WHERE event IN (SELECT event FROM main.trades WHERE forgotten)`)
	t.exec(`DELETE FROM main.openings WHERE field = 'counterparty' AND event IN (SELECT event FROM main.trades WHERE forgotten)`)
	t.exec(`UPDATE main.trades SET name = '', address = '', note = '' WHERE forgotten`)
	t.exec(`UPDATE main.payments SET note = '' WHERE trade IN (SELECT event FROM main.trades WHERE forgotten
		UNION SELECT value FROM main.notes JOIN main.trades ON subject = event WHERE forgotten AND kind = ?)`, string(paidUnder))
	t.blankEditedCustomers()
	t.BlankWaitingResults()
}

// BlankWaitingResults deletes the sentence from the stored result of each waiting sale that has no customer's name.
func (t *Tx) BlankWaitingResults() {
	t.exec(`UPDATE main.requests SET results = json_remove(results, '$[0].text')
		WHERE event IN (SELECT subject FROM main.notes WHERE kind IN (?1, ?3)
			AND iif(json_valid(value), coalesce(value ->> '$.trade.name', ''), '') = ''
			EXCEPT SELECT value FROM main.notes JOIN main.trades ON subject = event WHERE kind = ?2 AND name != '')
		AND results ->> '$[0].book_only' AND results ->> '$[0].text' IS NOT NULL`, string(WaitingSale), string(paidUnder), string(QueuedSale))
}

// OldFiles lists the files that were taken in and are still there.
func (b *Book) OldFiles() (paths []string, err error) {
	var path string
	err = b.each(`SELECT DISTINCT path FROM migrated`, []any{&path}, func() error {
		if _, err := os.Stat(path); err == nil {
			paths = append(paths, path)
		}
		return nil
	})
	return paths, err
}
