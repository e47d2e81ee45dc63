package business

import (
	"bytes"
	"cmp"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// SellsToMe reports whether an offer would pass ownership to the business.
func (s *Business) SellsToMe(o *custodyv1.OpenOffer) bool {
	return s.IsMe(o.To) && wire.MovesTitle(o.Mode)
}

// CustomerOf names who bought an item and has not brought it back.
func (s *Business) CustomerOf(item ledger.ItemID) (string, error) {
	sales, err := s.Book.TradesOf(item, book.CustomerSales)
	for _, sale := range sales {
		if sale.TakenBack.IsZero() && !sale.Lost && sale.Name != "" {
			return words.OneLine(sale.Name), err
		}
	}
	return "a customer", err
}

// SoldToCustomer reports whether an item belongs to a non-member who bought it from the business.
func (s *Business) SoldToCustomer(v *custodyv1.ItemView) bool {
	return s.IsMe(v.GetTitle().GetManagingOwner().GetOutside().GetReleasedBy())
}

// IsRepairing reports whether the business has taken in a customer's item, and not yet handed it back.
func (s *Business) IsRepairing(v *custodyv1.ItemView) bool {
	return s.SoldToCustomer(v) && len(v.GetCustody().GetParty()) > 0
}

// IsMe reports whether a party id is that of the business.
func (s *Business) IsMe(party []byte) bool {
	me := cmp.Or(s.subject, s.Book.Party)
	return bytes.Equal(party, me[:])
}

// Holds reports whether the business has custody of an item.
func (s *Business) Holds(v *custodyv1.ItemView) bool { return s.IsMe(v.GetCustody().GetParty()) }

// Owns reports whether the business owns a share of an item.
func (s *Business) Owns(v *custodyv1.ItemView) bool {
	return slices.ContainsFunc(v.GetTitle().GetShares(),
		func(share *custodyv1.TitleShare) bool { return s.IsMe(share.GetOwner().GetParty()) })
}

// LendingTerm returns the term under which the business handed an item to another party, or nil if it did not.
func (s *Business) LendingTerm(v *custodyv1.ItemView) *custodyv1.Term {
	for _, term := range slices.Backward(v.GetTerms()) { // the first term of a repair is the shop's own
		if s.IsMe(term.From) {
			return term
		}
	}
	return nil
}

// IsCustomers reports whether an item that the business sold is still whole, and its customer's.
func (s *Business) IsCustomers(v *custodyv1.ItemView) bool {
	return s.SoldToCustomer(v) && v.Status == custodyv1.ItemStatus_ITEM_STATUS_LIVE && len(v.Within) == 0
}

// Outwork says who has goods outside the ledger, and until when. The book stores it as JSON, by item.
type Outwork struct {
	With string    `json:"with"`
	Due  time.Time `json:"due,omitzero"`
}
