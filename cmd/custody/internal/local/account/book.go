package account

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger"
)

// BookVariable names another file for the private book.
const BookVariable = "CUSTODY_BOOK"

// bookPlaces lists where the book may be: beside the key or, where that folder cannot be
// written, in the settings folder.
func (a *Account) bookPlaces() (owner book.Owner, paths []string, err error) {
	file, _, err := a.Genesis()
	if err != nil {
		return owner, nil, err
	}
	owner.Ledger = ledger.GenesisID(file)
	if owner.Party, err = a.OwnParty(); err != nil {
		return owner, nil, err
	}
	if path := a.Env(BookVariable); path != "" {
		return owner, []string{path}, nil
	}
	paths = []string{filepath.Join(filepath.Dir(a.KeyPath), owner.FileName())}
	if folder, err := a.Home(); err == nil {
		paths = append(paths, filepath.Join(folder, owner.FileName()))
	}
	return owner, paths, nil
}

// BookPath returns the file of the private book; "" if there is none yet, or no party is chosen.
func (a *Account) BookPath() string {
	_, paths, _ := a.bookPlaces()
	for _, path := range paths {
		// A book in a folder that cannot be read just now is not missing.
		if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, syscall.ENOTDIR) {
			return path
		}
	}
	return ""
}

// Book opens the private book, or makes it, and takes in the openings that earlier versions
// kept beside the key. It needs no passphrase. The caller closes it.
// A shop on its own gets book.ErrMissing instead of a new book, which no node would fill.
func (a *Account) Book() (*book.Book, error) {
	if _, _, err := a.bookPlaces(); err != nil { // without its key, nobody knows which book to look for
		return nil, err
	}
	isShopsProfile := a.Profile != nil && !a.Profile.Sample && a.Profile.Party != (ledger.PartyID{})
	if isShopsProfile && a.BookPath() == "" && a.OwnNode() != nil {
		return nil, book.ErrMissing
	}
	return a.NewBook()
}

// NewBook is like Book, but always makes a book that is not there.
func (a *Account) NewBook() (b *book.Book, err error) {
	owner, paths, err := a.bookPlaces()
	if err != nil {
		return nil, err
	}
	if path := a.BookPath(); path != "" {
		paths = []string{path}
	}
	for _, path := range paths {
		_ = os.MkdirAll(filepath.Dir(path), 0o700) // Open says what is wrong
		if b, err = book.Open(path, owner); err == nil || a.BookPath() != "" {
			break
		}
	}
	if err != nil {
		return nil, book.OpenFailure(err)
	}
	if _, err := b.MigrateOpenings(a.KeyPath + ".openings"); err != nil {
		return nil, errors.Join(err, b.Close())
	}
	return b, nil
}
