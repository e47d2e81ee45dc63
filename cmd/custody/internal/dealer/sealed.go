package dealer

import (
	"context"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// hasSealed reports whether unseal may find something.
func hasSealed(b *book.Book) bool {
	return slices.ContainsFunc([]book.Kind{book.Sealed, book.Grades}, func(kind book.Kind) bool {
		has, err := b.HasNotes(kind)
		return has || err != nil
	})
}

// unseal adds to goods what the book knows of them.
func (s *Service) unseal(item ledger.ItemID, goods *custodyv1.ItemRegister) error {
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

// SealedDuplicates looks in the book where the ledger cannot help: the new number or an earlier one is sealed.
func (s *Service) SealedDuplicates(ctx context.Context, numbers []*custodyv1.OutsideId, discreet bool) ([]Duplicate, error) {
	sealed, err := s.Book.Notes(book.Sealed)
	if err != nil || len(numbers) == 0 || len(sealed) == 0 && !discreet {
		return nil, err
	}
	if err := s.Sync(ctx); err != nil {
		return nil, err
	}
	for _, number := range numbers {
		rows, err := s.Book.Rows(book.WithReport(numberText(number)))
		if err != nil {
			return nil, err
		}
		for _, row := range rows {
			if d, err := s.duplicateAt(ctx, row.ID, number); d != nil {
				return []Duplicate{*d}, nil
			} else if err != nil && !wire.RefusedFor(err, contract.ReasonNotFound) {
				return nil, err
			}
		}
	}
	return nil, nil
}

// IsDiscreet reports whether the book has a description of an item that the ledger does not show.
func (s *Service) IsDiscreet(item ledger.ItemID) (bool, error) {
	sealed, err := s.Book.Note(book.Sealed, item.String())
	return sealed != "", err
}
