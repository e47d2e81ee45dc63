package records

import (
	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// HasSealed reports whether the book may have descriptions or grades that the ledger does not show. It reports true if
// the book cannot be read.
func HasSealed(b *book.Book) bool {
	if has, err := book.Sealed.Any(b); has || err != nil {
		return true
	}
	has, err := book.Grades.Any(b)
	return has || err != nil
}

// unseal adds to goods the description and the report numbers that only the book has.
func (s *Reader) unseal(item ledger.ItemID, goods *custodyv1.ItemRegister) error {
	if len(goods.OutsideIds) > 0 || goods.Description.GetShape() != "" { // never sealed, or published since
		return nil
	}
	sealed, err := book.Sealed.Get(s.Book, item)
	if err != nil {
		return err
	}
	if sealed == "" {
		sealed, err = book.Grades.Get(s.Book, item)
		if err != nil {
			return err
		}
	}
	if said, parseErr := typedgoods.ParseGoods(sealed); parseErr == nil && sealed != "" {
		goods.Description = proto.CloneOf(goods.Description)
		goods.OutsideIds = said.OutsideIDs
		proto.Merge(goods.Description, said.Description)
	}
	return nil
}

// IsDiscreet reports whether the book has a description of an item that the ledger does not show.
func (s *Reader) IsDiscreet(item ledger.ItemID) (bool, error) {
	sealed, err := book.Sealed.Get(s.Book, item)
	return sealed != "", err
}
