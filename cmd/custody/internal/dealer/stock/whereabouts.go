package stock

import (
	"cmp"
	"fmt"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// whereReleased says what became of goods that the business has given up to a non-member.
func (n Builder) whereReleased(l *Item) string {
	switch o := l.Outgoing; {
	case o != nil && o.Purpose == book.ForReturn:
		return "returned to " + cmp.Or(o.To, "its vendor")
	case o != nil && o.Purpose == book.ForScrap:
		return "sent as scrap to " + cmp.Or(o.To, "a refiner")
	}
	repairs, _ := n.repaired() // the status holds without it
	if p, found := repairs.ByPart[l.ID]; found {
		return "used in a repair of " + n.ItemName(p.Piece) + " for " + n.CustomerOf(p.Piece)
	}
	return "sold to " + n.CustomerOf(l.ID)
}

// addOutwork names the non-member who has a line's goods, and sets their due date.
func (n Builder) addOutwork(l *Item) (with string) {
	var o business.Outwork
	if found, _ := n.Book.DecodeNote(book.Outwork, l.ID.String(), &o); !found || o.With == "" { // the status holds without it
		return "another business"
	}
	if !o.Due.IsZero() {
		l.Due, l.Late = o.Due, o.Due.Before(n.At)
	}
	return words.OneLine(o.With)
}

// lessQueued returns a line as it stands after its queued sales. It does not change l, which may be shared.
func (n Builder) lessQueued(l *Item) *Item {
	if n.queued == nil || l.State != InStock {
		return l
	}
	all, _ := n.queued() // plans and the inbox report the error
	r, found := all[l.ID]
	if !found {
		return l
	}
	l = new(*l)
	l.Queued = r.Count
	l.Status = fmt.Sprintf("in stock, less %d sold and not on the ledger yet", r.Count)
	if r.Whole {
		l.State = Gone
		l.Status = "sold to " + r.Customers + "; not on the ledger yet"
		l.SaleWaits = true
		l.SoldTo = r.Customers
	}
	return l
}
