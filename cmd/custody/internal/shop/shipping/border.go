package shipping

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger"
)

// HeldGoods returns the goods of a shipment for which the business can record a border crossing, and names the others
// with the reason. On the ledger, the sender holds goods until the receiver accepts them.
func (s *Shipments) HeldGoods(sh *Shipment) (items []ledger.ItemID, leftOut []string, err error) {
	var all []ledger.ItemID
	for _, l := range sh.Lines {
		all = append(all, l.now())
	}
	rows, err := s.book.RowsByID(all)
	for _, l := range sh.Lines {
		why := ""
		switch row := rows[l.now()]; {
		case l.void():
			why = string(l.State)
		case l.State == LineOpen && sh.Incoming && sh.Kind != MemoSaleShipment:
			why = "accept it first"
		case l.State == LineOpen && l.Part != "": // the crossing would be of the whole parcel
			why = "a part of a lot, which its receiver records after accepting it"
		case row == nil || row.Place == book.Gone || !s.core.Holds(row.View):
			why = "not with you; its holder records it"
		default:
			items = append(items, l.now())
			continue
		}
		leftOut = append(leftOut, l.Label+" ("+why+")")
	}
	return items, leftOut, err
}
