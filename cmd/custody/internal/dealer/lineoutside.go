package dealer

import (
	"cmp"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Outwork says who has goods outside the ledger, and until when. The book stores it as JSON, by item.
type Outwork struct {
	With string    `json:"with"`
	Due  time.Time `json:"due,omitzero"`
}

// whereReleased says what became of goods that the business has given up to a non-member.
func (n Builder) whereReleased(l *Line) string {
	switch o := l.Outgoing; {
	case o != nil && o.Purpose == book.ForReturn:
		return "returned to " + cmp.Or(o.To, "its vendor")
	case o != nil && o.Purpose == book.ForScrap:
		return "sent as scrap to " + cmp.Or(o.To, "a refiner")
	}
	repairs, _ := n.repaired() // the status holds without it
	if p, found := repairs.byPart[l.ID]; found {
		return "used in a repair of " + n.ItemName(p.Piece) + " for " + n.CustomerOf(p.Piece)
	}
	return "sold to " + n.CustomerOf(l.ID)
}

// addOutwork names the non-member who has a line's goods, and sets their due date.
func (n Builder) addOutwork(l *Line) (with string) {
	var o Outwork
	if found, _ := n.Book.DecodeNote(book.Outwork, l.ID.String(), &o); !found || o.With == "" { // the status holds without it
		return "another business"
	}
	if !o.Due.IsZero() {
		l.Due, l.Late = o.Due, o.Due.Before(n.At)
	}
	return words.OneLine(o.With)
}

// Codes about repairs.
const (
	BecomesStock fault.Code = "becomes-stock"  // a warning; it has the value "item"
	ItemInRepair fault.Code = "item-in-repair" // it has the value "item"
	RepairOut    fault.Code = "repair-out"     // a member works on it
)

// SoldToCustomer reports whether an item belongs to a non-member who bought it from the business.
func (s *Service) SoldToCustomer(v *custodyv1.ItemView) bool {
	return s.IsMe(v.GetTitle().GetManagingOwner().GetOutside().GetReleasedBy())
}

// repairs reports whether the business has taken in a customer's item, and not yet handed it back.
func (s *Service) repairs(v *custodyv1.ItemView) bool {
	return s.SoldToCustomer(v) && len(v.GetCustody().GetParty()) > 0
}
