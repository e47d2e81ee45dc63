package transfer

import (
	"path/filepath"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
)

func emptyBook(t *testing.T) *book.Book {
	t.Helper()
	b, err := book.Open(filepath.Join(t.TempDir(), "book"), book.Owner{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { b.Close() })
	return b
}

func TestMoveKeepsNoteIfOldBookCannotBeRead(t *testing.T) {
	from, to := emptyBook(t), emptyBook(t)
	if err := book.TextsChecked.Set(to, book.NoKey{}, "true"); err != nil {
		t.Fatal(err)
	}
	if err := from.Close(); err != nil {
		t.Fatal(err)
	}

	m := &Move{from: &core.Core{Business: &business.Business{Book: from}}, to: &core.Core{Business: &business.Business{Book: to}}}
	if err := m.move(t.Context()); err == nil {
		t.Fatal("the move read a closed book")
	}
	if checked, err := book.TextsChecked.Get(to, book.NoKey{}); checked != "true" || err != nil {
		t.Errorf("the note in the new book is %q (error %v), want it unchanged", checked, err)
	}
}
