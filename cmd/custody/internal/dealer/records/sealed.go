package records

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// HasSealed reports whether unseal may find something.
func HasSealed(b *book.Book) bool {
	return slices.ContainsFunc([]book.Kind{book.Sealed, book.Grades}, func(kind book.Kind) bool {
		has, err := b.HasNotes(kind)
		return has || err != nil
	})
}

// unseal adds to goods what the book knows of them.
func (s *Reader) unseal(item ledger.ItemID, goods *custodyv1.ItemRegister) error {
	if len(goods.OutsideIds) > 0 || goods.Description.GetShape() != "" { // never sealed, or published since
		return nil
	}
	sealed, err := s.Book.Note(book.Sealed, item.String())
	if sealed == "" && err == nil {
		sealed, err = s.Book.Note(book.Grades, item.String())
	}
	if said, parseErr := typedgoods.ParseGoods(sealed); parseErr == nil && sealed != "" {
		goods.Description, goods.OutsideIds = proto.CloneOf(goods.Description), said.OutsideIDs
		proto.Merge(goods.Description, said.Description)
	}
	return err
}

// IsDiscreet reports whether the book has a description of an item that the ledger does not show.
func (s *Reader) IsDiscreet(item ledger.ItemID) (bool, error) {
	sealed, err := s.Book.Note(book.Sealed, item.String())
	return sealed != "", err
}
