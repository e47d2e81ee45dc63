// Package watchlist keeps a business's rule file and sanctions lists in its book.
package watchlist

import "github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"

// Store reads and writes the rules and lists of one book. It is safe for concurrent use.
type Store struct {
	book *book.Book

	lists listCache
}

// New returns the store of a business.
func New(b *book.Book) *Store {
	return &Store{book: b}
}
