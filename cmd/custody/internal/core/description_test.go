package core_test

import (
	"slices"
	"sync"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
)

// The test is not parallel, because it intercepts the reads of all books.
func TestSyncStoresNoCopyThatMissedADescription(t *testing.T) {
	m := NewMarket(t)
	s := m.Trader("Example Shop")
	lot := m.Melee(s, true)
	description := func() string { return Must(s.Fresh().Book.Rows(book.WithID(lot)))[0].Goods.Description.String() }
	want, sealed := description(), Must(book.Sealed.Get(s.Book, lot))
	Must(0, s.Book.Update(func(tx *book.Tx) error {
		book.Sealed.Put(tx, lot, "")
		tx.Invalidate(lot, 0)
		return nil
	}))
	if description() == want {
		t.Fatalf("the ledger shows the private description %q", want)
	}

	// Another program stores the description just after the sync has looked for it.
	describe := sync.OnceValue(func() error { return book.Sealed.Set(s.Book, lot, sealed) })
	defer book.InterceptReads(func(_ string, args []any) error {
		if slices.Contains(args, any(string(book.Grades))) {
			return describe()
		}
		return nil
	})()
	Must(0, s.Book.Update(func(tx *book.Tx) error {
		tx.Invalidate(lot, 0)
		return nil
	}))
	WantEqual(t, "the description", description(), want)
}
