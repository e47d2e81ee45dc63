package book

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// ErrForeignJournal says that a journal is of another party or ledger.
var ErrForeignJournal error = fault.New(ForeignJournal, "", "name another file")

// MigrateImport takes in the journal and the openings that an earlier version kept for a list,
// and gives the paths of those that were new to the book. Files that are not there are passed
// over. The files stay as they are, so that the earlier version can still use them.
func (b *Book) MigrateImport(journal, openings string) (taken []string, err error) {
	if taken, err = b.migrate(journal, b.takeJournal); err != nil {
		return nil, err
	}
	more, err := b.MigrateOpenings(openings)
	return append(taken, more...), err
}

// MigrateOpenings is MigrateImport for a file of openings alone.
func (b *Book) MigrateOpenings(path string) (taken []string, err error) {
	return b.migrate(path, func(t *Tx, content []byte) error {
		for text := range openingLines(content) {
			o, err := text.parse()
			if err != nil {
				return err
			}
			t.Keep(o)
		}
		// A file that has grown is read again from its start.
		t.exec(`DELETE FROM openings WHERE rowid NOT IN (SELECT min(rowid) FROM openings GROUP BY event, field)`)
		return nil
	})
}

func (b *Book) migrate(path string, take func(*Tx, []byte) error) (taken []string, err error) {
	if IsBook(path) {
		return nil, nil
	}
	content, err := readIfThere(path)
	if len(content) == 0 {
		return nil, err
	}
	sum := fmt.Sprintf("%x", sha256.Sum256(content))
	err = b.Update(func(t *Tx) error {
		var before int
		if err := t.tx.QueryRow(`SELECT count(*) FROM migrated WHERE sha256 = ?`, sum).Scan(&before); err != nil || before > 0 {
			return err
		}
		if err := take(t, content); err != nil {
			return fmt.Errorf("take in %s: %w", path, err)
		}
		full, err := filepath.Abs(path)
		t.exec(`INSERT INTO migrated VALUES (?, ?)`, sum, full)
		taken = []string{path}
		return err
	})
	return taken, err
}

// takeJournal reads a header line and then a JSON object a line. Those with an event say what
// was signed. The others say what became of it, which Refresh asks the ledger instead.
func (b *Book) takeJournal(t *Tx, content []byte) error {
	var header struct{ Format, Ledger, Party string }
	first, rest, _ := bytes.Cut(content, []byte("\n"))
	if json.Unmarshal(first, &header) != nil || header.Format != "custody-import-journal/v1" {
		return errors.New("not an import journal; move it away")
	}
	if header.Ledger != b.Ledger.String() || header.Party != b.Party.String() {
		return fmt.Errorf("it belongs to imports of party %.33s to ledger %.8s; %w", header.Party, header.Ledger, ErrForeignJournal)
	}
	number := 1
	for text := range bytes.Lines(rest[:bytes.LastIndexByte(rest, '\n')+1]) { // a crash may have cut the last line
		var line struct{ Event []byte }
		var event custodyv1.Event
		if number++; json.Unmarshal(text, &line) != nil || proto.Unmarshal(line.Event, &event) != nil {
			return fmt.Errorf("line %d is damaged; move the journal away, nothing is registered twice without it", number)
		}
		if line.Event == nil {
			continue
		}
		goods, err := proto.Marshal(event.GetItemRegister())
		if err != nil {
			return err
		}
		t.Add(Item{ID: client.RegisteredItem(ledger.SignedEvent{Event: line.Event}), Recorded: Recorded{State: Signed, Goods: goods}})
	}
	return nil
}
