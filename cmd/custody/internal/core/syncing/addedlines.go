package syncing

import "github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"

// addedLinesSetting is set once the book has noted the lines that the business has added to its pieces.
const addedLinesSetting book.Setting = "added lines noted"

// findUnnotedAdditions has the pieces that may have such lines read again, once for each book. The books of earlier
// releases lack those notes.
func (u *update) findUnnotedAdditions() error {
	if done, err := u.Book.Setting(addedLinesSetting); err != nil || done != "" {
		return err
	}
	rows, err := u.Book.Rows(book.In(book.Shelf, book.Busy))
	for _, row := range rows {
		if _, isStale := u.stale[row.ID]; !isStale && u.Book.MayHaveAddedLines(row.ID, row.View) {
			u.stale[row.ID] = nil
		}
	}
	return err
}
