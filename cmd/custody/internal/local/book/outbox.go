package book

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/gofrs/flock"

	"github.com/custodyledger/custodyledger/ledger"
)

// ErrOutboxBusy is returned by LockOutbox if it may not wait.
var ErrOutboxBusy = errors.New("another request is being sent")

// LockOutbox excludes all other senders, in this process and in others. The lock ends with
// unlock or with the process.
func (b *Book) LockOutbox(ctx context.Context, wait bool) (unlock func() error, err error) {
	return b.lock(ctx, "outbox", wait)
}

// LockLots excludes all others who take a part of a lot, from looking up its stock number until the rest has that
// number. It is taken before the outbox lock.
func (b *Book) LockLots(ctx context.Context) (unlock func() error, err error) {
	return b.lock(ctx, "lots", true)
}

func (b *Book) lock(ctx context.Context, name string, wait bool) (unlock func() error, err error) {
	if b.Absent() {
		return func() error { return nil }, nil
	}
	lock := flock.New(b.Path + "." + name + ".lock")
	locked, err := lock.TryLock()
	if err == nil && !locked {
		if !wait {
			return nil, ErrOutboxBusy
		}
		_, err = lock.TryLockContext(ctx, 10*time.Millisecond)
	}
	return lock.Unlock, b.failed(err)
}

// Enqueue adds a request to the outbox, under its first event.
func (t *Tx) Enqueue(event ledger.EventID, request []byte) {
	t.exec(`INSERT INTO outbox VALUES (?, ?)`, event.String(), string(request))
}

// Dequeue removes a request from the outbox.
func (t *Tx) Dequeue(event ledger.EventID) {
	t.exec(`DELETE FROM outbox WHERE event = ?`, event.String())
}

// Outbox returns the pending requests, oldest first.
func (b *Book) Outbox() (requests []string, err error) {
	return b.column(`SELECT request FROM outbox ORDER BY rowid`)
}

// SetResults stores the outcome of a request with an id. results is a JSON array of objects
// whose "text" may name a customer; Forget removes that.
func (t *Tx) SetResults(id, digest string, event ledger.EventID, results []byte) {
	t.exec(`INSERT OR IGNORE INTO requests VALUES (?, ?, ?, ?)`, id, digest, event.String(), string(results))
}

// DropResults removes what SetResults stored.
func (t *Tx) DropResults(id string) { t.exec(`DELETE FROM requests WHERE id = ?`, id) }

// Results returns what SetResults stored, or nil results.
func (b *Book) Results(id string) (digest string, results []byte, err error) {
	err = b.each(`SELECT digest, results FROM requests WHERE id = ?`, []any{&digest, &results}, func() error { return nil }, id)
	return digest, results, err
}

// SetFailure stores a notice that a pending request on an item was refused.
func (t *Tx) SetFailure(item ledger.ItemID, at time.Time, text string) {
	t.exec(`INSERT OR REPLACE INTO failures VALUES (?, ?, ?)`, item.String(), at.UnixMilli(), text)
}

// ClearFailure removes an item's notice.
func (t *Tx) ClearFailure(item ledger.ItemID) {
	t.exec(`DELETE FROM failures WHERE item = ?`, item.String())
}

// Failures returns the notices since a time, oldest first.
func (b *Book) Failures(since time.Time) ([]string, error) {
	return b.column(`SELECT text FROM failures WHERE at >= ? ORDER BY at, rowid`, since.UnixMilli())
}

// Invalidate makes the next sync read an item again, if the copy has it at entry or later.
func (t *Tx) Invalidate(item ledger.ItemID, entry uint64) {
	t.exec(`UPDATE views SET entry = 0 WHERE item = ? AND entry >= ?`, item.String(), entry)
	t.exec(`UPDATE synced SET size = 1 WHERE changes() > 0`)
}

// HasDescriptions reports whether items have these private descriptions: the note Sealed, or else Grades, or "".
func (t *Tx) HasDescriptions(descriptions map[ledger.ItemID]string) bool {
	stored := map[string]string{}
	var item, value string
	t.each(`SELECT subject, notes.value FROM json_each(?1) chosen CROSS JOIN notes
		ON kind IN (?2, ?3) AND subject = chosen.value WHERE notes.value != '' ORDER BY kind = ?2`, []any{&item, &value}, func() bool {
		stored[item] = value
		return true
	}, jsonList(slices.Collect(maps.Keys(descriptions))), string(Sealed), string(Grades))
	for id, description := range descriptions {
		if t.err == nil && stored[id.String()] != description {
			return false
		}
	}
	return true
}

func (b *Book) column(query string, args ...any) (values []string, err error) {
	var value string
	err = b.each(query, []any{&value}, func() error {
		values = append(values, value)
		return nil
	}, args...)
	return values, err
}
