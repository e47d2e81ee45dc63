package stock

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
)

// SoldAlready is the code of the error for goods whose sale to a customer waits in the book.
const SoldAlready fault.Code = "sold-already"

// WaitingSale is a sale to a customer that the book has and the ledger does not have yet.
type WaitingSale struct {
	Item     ledger.ItemID
	Customer string
	At       time.Time
	// Queued means that the sale waits for a node. Otherwise the goods are on memo, and it waits for their title.
	Queued bool

	// Only a queued sale has these fields.
	Count     uint32          // the pieces sold, or 0 for the whole lot
	InLot     uint32          // the pieces that the lot has on the ledger
	MayBeFrom []ledger.ItemID // the deliveries that a piece sold by its stock number may be from
}

// Goods names what was sold, given the label of the item: "2 of R-1".
func (sale WaitingSale) Goods(label string) string {
	if sale.Count > 0 {
		return fmt.Sprintf("%d of %s", sale.Count, label)
	}
	return label
}

// WaitsFor completes a sentence whose subject is the sale.
func (sale WaitingSale) WaitsFor() string {
	if sale.Queued {
		return "waits to be recorded on the ledger"
	}
	return "waits for the owner's invoice"
}

// CheckNotSold refuses goods that the book has sold although the ledger shows no sale: the sale waits, or is lost.
func (s *Service) CheckNotSold(items ...ledger.ItemID) error {
	if err := s.CheckNoWaitingSale(items...); err != nil {
		return err
	}
	return s.CheckNoLostSale(items...)
}

// CheckNoWaitingSale refuses goods whose sale to a customer waits in the book.
func (s *Service) CheckNoWaitingSale(items ...ledger.ItemID) error {
	sales, err := s.waitingSales()
	if err != nil {
		return err
	}
	for _, sale := range sales {
		if slices.Contains(items, sale.Item) {
			label := s.ItemName(sale.Item)
			return fault.New(SoldAlready, "", "%s was sold to %s on %s; that sale %s",
				sale.Goods(label), sale.Customer, s.Day(sale.At), sale.WaitsFor()).With("item", label)
		}
	}
	return nil
}

// MarkWaitingSales sets SaleWaits and SoldTo on memo goods that the business has sold to a customer.
func (s *Service) MarkWaitingSales(items ...*Item) error {
	sales, err := s.waitingSales()
	if err != nil {
		return err
	}
	customers := map[ledger.ItemID][]string{}
	for _, sale := range sales {
		if !sale.Queued {
			customers[sale.Item] = append(customers[sale.Item], sale.Customer)
		}
	}
	for _, item := range items {
		if names := customers[item.ID]; names != nil {
			item.SaleWaits = true
			item.SoldTo = strings.Join(names, " and ")
		}
	}
	return nil
}

// Reservation sums up an item's sales that wait for a node.
type Reservation struct {
	Count     uint32
	Whole     bool // nothing is left
	Customers string
	MayBeFrom []ledger.ItemID // as in WaitingSale
}

// Reservations sums up the book's queued sales by item.
func (s *Service) Reservations() (map[ledger.ItemID]Reservation, error) {
	sales, err := s.waitingSales()
	return ReservationsOf(sales), err
}

// ReservationsOf sums up the queued sales among some waiting sales, by item.
func ReservationsOf(sales []WaitingSale) map[ledger.ItemID]Reservation {
	byItem := map[ledger.ItemID]Reservation{}
	for _, sale := range sales {
		if !sale.Queued {
			continue
		}
		r := byItem[sale.Item]
		r.Count += cmp.Or(sale.Count, sale.InLot)
		r.Whole = r.Count >= sale.InLot
		r.Customers = words.Join(" and ", r.Customers, sale.Customer)
		r.MayBeFrom = append(r.MayBeFrom, sale.MayBeFrom...)
		byItem[sale.Item] = r
	}
	return byItem
}
