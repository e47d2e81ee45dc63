package book

import (
	"cmp"
	"fmt"
	"time"
)

const revision Setting = "revision"

// Revision changes with each Update or Derive that changes a row. Caches and the copy of the ledger do not count.
// It is never empty.
func (b *Book) Revision() (string, error) {
	value, err := b.Setting(revision)
	return cmp.Or(value, "0"), err
}

// revising adds to a change the step that advances the revision.
func (b *Book) revising(change func(*Tx) error) func(*Tx) error {
	if b.untracked {
		return change
	}
	return func(t *Tx) error {
		var before int64
		if err := t.tx.QueryRow(`SELECT total_changes()`).Scan(&before); err != nil {
			return err
		}
		if err := change(t); err != nil {
			return err
		}
		t.exec(`INSERT INTO main.settings SELECT ?, 1 WHERE total_changes() > ?
			ON CONFLICT DO UPDATE SET value = value + 1`, string(revision), before)
		return nil
	}
}

// Stamp marks the present state of the book with a time, to the millisecond. Stamps are never merged or removed, so
// only the books that descend from this state have this one.
func (b *Book) Stamp(at time.Time) error {
	return b.UpdateCopy(func(t *Tx) error {
		t.SetSetting(stampName(at), "1")
		return nil
	})
}

// HasStamp reports whether the book descends from the state that Stamp marked with a time.
func (b *Book) HasStamp(at time.Time) (bool, error) {
	value, err := b.Setting(stampName(at))
	return value != "", err
}

func stampName(at time.Time) Setting { return Setting(fmt.Sprint("stamp ", at.UnixMilli())) }
