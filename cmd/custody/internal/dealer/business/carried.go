package business

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
)

// This file has the core's part in carrying stock from a self-kept ledger to an association's.

// CarriedOver is the code of a request to a self-kept profile whose goods have moved, and of its standing warning.
const CarriedOver fault.Code = "carried-over"

// CheckNotCarried fails if one of the items was carried to another profile. The zero item stands for new goods.
func (s *Business) CheckNotCarried(items ...ledger.ItemID) error {
	if !s.IsSelfKept() {
		return nil
	}
	profile, err := s.Book.Note(book.CarriedTo, "")
	if profile == "" {
		return err
	}
	for _, item := range items {
		what := "Your stock"
		if item != (ledger.ItemID{}) {
			if to, err := s.Book.Note(book.CarriedTo, item.String()); err != nil {
				return err
			} else if to == "" {
				continue
			}
			what = s.ItemName(item)
		}
		return fault.New(CarriedOver, "", "%s has moved to the business %s on this computer. These records are its archive.",
			what, profile)
	}
	return nil
}
