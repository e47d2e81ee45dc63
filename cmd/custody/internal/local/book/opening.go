package book

import (
	"cmp"
	"database/sql"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Opening is a private value of an event on an item, with its salt. Without it nobody, the
// party included, can show what the event hides, so it is kept before the event is sent.
type Opening struct {
	ledger.Opening
	Event ledger.EventID
	Item  ledger.ItemID
}

// Openings ties the private values of one event to it.
func Openings(event ledger.EventID, item ledger.ItemID, values []ledger.Opening) (all []Opening) {
	for _, value := range values {
		all = append(all, Opening{value, event, item})
	}
	return all
}

// openingText is an opening as the book and files of openings write it.
type openingText struct {
	Event string `json:"event"`
	Item  string `json:"item"`
	Field string `json:"field"`
	Salt  string `json:"salt"`
	Value string `json:"value"`
}

func (o Opening) text() openingText {
	return openingText{o.Event.String(), o.Item.String(), words.Of(o.Field), hex.EncodeToString(o.Salt[:]), o.Value}
}

func (t openingText) parse() (o Opening, err error) {
	var errs [3]error
	o.Event, errs[0] = ledger.ParseEventID(t.Event)
	o.Item, errs[1] = ledger.ParseItemID(t.Item)
	o.Field, errs[2] = words.Parse[custodyv1.PrivateField](t.Field)
	salt, err := hex.DecodeString(t.Salt)
	if errors.Join(errs[:]...) != nil || err != nil || len(salt) != len(o.Salt) {
		return o, fault.New(DamagedValue, "", "the private value of event %.64s is damaged", t.Event)
	}
	o.Salt, o.Value = [32]byte(salt), t.Value
	return o, nil
}

// AddOpening keeps an opening.
func (t *Tx) AddOpening(o Opening) {
	text := o.text()
	t.exec(`INSERT INTO openings VALUES (?, ?, ?, ?, ?)`, text.Event, text.Item, text.Field, text.Salt, text.Value)
}

// Keep keeps an opening and, if it is a registration's stock number or price, notes that on
// an item that has none.
func (t *Tx) Keep(o Opening) {
	t.AddOpening(o)
	if o.Item != ledger.NewItemID(o.Event, 0) {
		return
	}
	t.Add(Item{ID: o.Item, Recorded: Recorded{State: Signed}})
	switch o.Field {
	case custodyv1.PrivateField_PRIVATE_FIELD_STOCK_NUMBER:
		t.exec(`UPDATE items SET stock = ? WHERE item = ? AND stock = ''`, o.Value, o.Item.String())
	case custodyv1.PrivateField_PRIVATE_FIELD_PRICE:
		t.exec(`UPDATE items SET price = ? WHERE item = ? AND price = ''`, o.Value, o.Item.String())
	}
}

// FindOpening looks for a private field of an event in a book or in a file of openings. A
// file that does not exist holds none.
func FindOpening(path string, event ledger.EventID, field custodyv1.PrivateField) (o Opening, found bool, err error) {
	text := openingText{Event: event.String(), Field: words.Of(field)}
	if IsBook(path) {
		found, err = findInBook(path, &text)
	} else {
		found, err = findInFile(path, &text)
	}
	if found {
		o, err = text.parse()
	}
	return o, found, err
}

func findInBook(path string, text *openingText) (bool, error) {
	b, err := connect(path)
	if err != nil {
		return false, err
	}
	defer b.Close()
	err = b.db.QueryRow(`SELECT item, salt, value FROM openings WHERE event = ? AND field = ?`, text.Event, text.Field).Scan(&text.Item, &text.Salt, &text.Value)
	if errors.Is(err, sql.ErrNoRows) {
		return false, nil
	}
	return err == nil, b.failed(err)
}

// IsBook tells whether a file is a database. It must not be called during an Update: closing
// a file ends the process's locks on it.
func IsBook(path string) bool {
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()
	head, _ := io.ReadAll(io.LimitReader(file, 16))
	return string(head) == "SQLite format 3\x00"
}

// LastHiding gives the party's last event on an item that hides a value of a field.
func (b *Book) LastHiding(item ledger.ItemID, field custodyv1.PrivateField) (ledger.EventID, error) {
	var event string
	err := b.one(&event, `SELECT event FROM openings WHERE item = ? AND field = ? ORDER BY rowid DESC LIMIT 1`, item.String(), words.Of(field))
	if err != nil || event == "" {
		return ledger.EventID{}, cmp.Or(err, fmt.Errorf("your private book has no sealed %s of %s; only who signed it can disclose it, so pass on the file that you got", words.Of(field), item))
	}
	return ledger.ParseEventID(event)
}
