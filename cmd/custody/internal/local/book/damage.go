package book

import (
	"errors"
	"fmt"

	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"
)

var errDamaged = errors.New("some of its pages are inconsistent")

// primaryCode masks the kind of failure in one of SQLite's extended codes.
const primaryCode = 0xff

// isDamage reports whether an error says that the file is no sound database.
func isDamage(err error) bool {
	if failure, ok := errors.AsType[*sqlite.Error](err); ok {
		return failure.Code()&primaryCode == sqlite3.SQLITE_CORRUPT || failure.Code() == sqlite3.SQLITE_NOTADB
	}
	return errors.Is(err, errDamaged)
}

// Check reads every page. Damage has the code BadBook. A changed value in a sound page goes unnoticed, because SQLite
// stores no checksums.
func (b *Book) Check() error { return b.failed(b.checkPages()) }

func (b *Book) checkPages() error {
	var finding string
	if err := b.db.QueryRow(`PRAGMA quick_check(1)`).Scan(&finding); err != nil || finding == "ok" {
		return err
	}
	return errDamaged
}

// CheckClosed is like Check for a book that is not open. It changes nothing.
func CheckClosed(path string) error {
	b, err := connect(path)
	if err != nil {
		return fmt.Errorf("private book %s: %w", path, err)
	}
	return errors.Join(b.Check(), b.Close())
}
