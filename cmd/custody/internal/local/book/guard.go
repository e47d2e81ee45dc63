package book

import (
	"errors"

	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
)

// Guard has Update call check first. If that returns an error, so does any Update of a row that syncs.
func (b *Book) Guard(check func() error) { b.guard.Store(&check) }

// updateToForget is Update, except that it also changes replaced records: a customer's name must not outlast its deletion there.
func (b *Book) updateToForget(change func(*Tx) error) error {
	if check := b.guard.Load(); check != nil && fault.CodeOf((*check)()) == Replaced {
		return b.Derive(change)
	}
	return b.Update(change)
}

// updateLocal returns refusal for a change to a row that syncs. Each such change writes to places; see track.
func (b *Book) updateLocal(change func(*Tx) error, refusal error) error {
	operations := []string{"INSERT", "UPDATE", "DELETE"}
	err := b.Derive(func(t *Tx) error {
		for _, op := range operations {
			t.exec(`CREATE TEMP TRIGGER guard_` + op + ` BEFORE ` + op + ` ON main.places
				BEGIN SELECT RAISE(ABORT, 'guarded'); END`)
		}
		err := change(t)
		for _, op := range operations {
			t.exec(`DROP TRIGGER temp.guard_` + op)
		}
		return err
	})
	if failure, ok := errors.AsType[*sqlite.Error](err); ok && failure.Code() == sqlite3.SQLITE_CONSTRAINT_TRIGGER {
		return refusal
	}
	return err
}
