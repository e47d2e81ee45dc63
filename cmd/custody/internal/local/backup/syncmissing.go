package backup

import (
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/node/contract"
)

func missingHandles(b *book.Book) ([]string, error) {
	notes, err := book.MissingObject.All(b)
	maps.DeleteFunc(notes, func(_ string, isMissing bool) bool { return !isMissing })
	return slices.Collect(maps.Keys(notes)), err
}

func setMissing(b *book.Book, handles []string, isMissing bool) error {
	if len(handles) == 0 {
		return nil
	}
	return b.Update(func(t *book.Tx) error {
		for _, handle := range handles {
			book.MissingObject.Put(t, handle, isMissing)
		}
		return nil
	})
}

// clearArrived clears the notes of the objects that the book has merged.
func clearArrived(b *book.Book) error {
	missing, err := missingHandles(b)
	if len(missing) == 0 || err != nil {
		return err
	}
	objects, err := b.Objects()
	if err != nil {
		return err
	}
	var arrived []string
	for _, o := range objects {
		if handle := contract.BookHandle(o.Name); o.State == book.Stored && slices.Contains(missing, handle) {
			arrived = append(arrived, handle)
		}
	}
	return setMissing(b, arrived, false)
}

// DismissMissing resets Status.Missing, on all computers of the business.
func DismissMissing(b *book.Book) error {
	missing, err := missingHandles(b)
	if err != nil {
		return err
	}
	return setMissing(b, missing, false)
}
