package records

import (
	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger"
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

// unseal adds to a record's goods the description and the report numbers that only the book has. isKnownEmpty says
// that the book has none, which saves the queries.
func (s *Reader) unseal(f *Record, isKnownEmpty bool) error {
	goods := f.Goods
	if len(goods.OutsideIds) > 0 || goods.Description.GetShape() != "" { // never sealed, or published since
		return nil
	}
	f.sealed = new("")
	if isKnownEmpty {
		return nil
	}
	sealed, err := book.Sealed.Get(s.Book, f.ID)
	if sealed == "" && err == nil {
		sealed, err = book.Grades.Get(s.Book, f.ID)
	}
	if sealed == "" || err != nil {
		return err
	}
	f.sealed = &sealed
	if said, parseErr := typedgoods.ParseGoods(sealed); parseErr == nil {
		goods.Description = proto.CloneOf(goods.Description)
		goods.OutsideIds = said.OutsideIDs
		proto.Merge(goods.Description, said.Description)
	}
	return nil
}

// AreCurrent reports whether the book still has the private descriptions with which records and their parts were made.
// Another program can store one while a node answers. A record may be nil.
func AreCurrent(t *book.Tx, found []*Record) bool {
	descriptions := map[ledger.ItemID]string{}
	var collect func([]*Record)
	collect = func(found []*Record) {
		for _, f := range found {
			if f == nil {
				continue
			}
			if f.sealed != nil {
				descriptions[f.ID] = *f.sealed
			}
			collect(f.Parts)
		}
	}
	collect(found)
	return t.HasDescriptions(descriptions)
}

// IsDiscreet reports whether the book has a description of an item that the ledger does not show.
func (s *Reader) IsDiscreet(item ledger.ItemID) (bool, error) {
	sealed, err := book.Sealed.Get(s.Book, item)
	return sealed != "", err
}
