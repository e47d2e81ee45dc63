package book

import (
	"bytes"
	"cmp"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/ledger"
)

// Delivery marks an item as a further delivery of a product.
type Delivery struct {
	Product ledger.ItemID `json:"product"` // the first delivery
	Stock   string        `json:"stock"`
	Order   uint64        `json:"order"` // an entry of the ledger; later deliveries have a greater one
}

// AddDelivery stores a delivery.
func (t *Tx) AddDelivery(item ledger.ItemID, d Delivery) {
	delivered.Put(t, item, d)
}

// Deliveries maps items to their delivery and product. A delivery has the id that its goods arrived with.
type Deliveries struct {
	Splits    Splits
	notes     map[ledger.ItemID]Delivery
	restocked map[ledger.ItemID][]ledger.ItemID // further deliveries, by product
}

// HasDeliveries reports whether any product was restocked. It is much cheaper than Deliveries.
func (b *Book) HasDeliveries() (found bool, err error) {
	err = b.one(&found, `SELECT EXISTS (SELECT 1 FROM notes WHERE kind = ?)`, string(delivered))
	return found, err
}

// Deliveries returns those of all computers.
func (b *Book) Deliveries() (*Deliveries, error) {
	notes, notesErr := delivered.All(b)
	splits, err := b.Splits()
	all := &Deliveries{splits, map[ledger.ItemID]Delivery{}, map[ledger.ItemID][]ledger.ItemID{}}
	for subject, d := range notes {
		item, idErr := ledger.ParseItemID(subject)
		err = cmp.Or(err, idErr)
		all.notes[item] = d
		all.restocked[d.Product] = append(all.restocked[d.Product], item)
	}
	return all, cmp.Or(notesErr, err)
}

// DeliveriesAmong is like Book.Deliveries for some items, which must include all that they were split off.
func DeliveriesAmong(relatives []Relative) *Deliveries {
	all := &Deliveries{Splits{}, map[ledger.ItemID]Delivery{}, map[ledger.ItemID][]ledger.ItemID{}}
	for _, r := range relatives {
		if r.Split != (Split{}) {
			all.Splits[r.Item] = r.Split
		}
		if d := r.Delivery; d != (Delivery{}) {
			all.notes[r.Item] = d
			all.restocked[d.Product] = append(all.restocked[d.Product], r.Item)
		}
	}
	return all
}

// Of returns the delivery of an item.
func (all *Deliveries) Of(item ledger.ItemID) ledger.ItemID {
	for _, split := range all.Splits.Of(item) {
		if _, found := all.notes[item]; found {
			break
		}
		item = split.From
	}
	return item
}

// Product returns the first delivery of an item's product.
func (all *Deliveries) Product(item ledger.ItemID) ledger.ItemID {
	own := all.Of(item)
	return cmp.Or(all.notes[own].Product, own)
}

// IsRestocked reports whether an item's product has several deliveries.
func (all *Deliveries) IsRestocked(item ledger.ItemID) bool {
	return all.restocked[all.Product(item)] != nil
}

// Compare orders items by their delivery, oldest first.
func (all *Deliveries) Compare(a, b ledger.ItemID) int {
	a, b = all.Of(a), all.Of(b)
	return cmp.Or(cmp.Compare(all.notes[a].Order, all.notes[b].Order), bytes.Compare(a[:], b[:]))
}

// Items returns every item of a product, sold and used-up ones included.
func (all *Deliveries) Items(product ledger.ItemID) []ledger.ItemID {
	items := all.Splits.From(product)
	for _, later := range all.restocked[product] {
		items = append(items, all.Splits.From(later)...)
	}
	return items
}

var (
	partSuffix   = lazyregexp.New(`\.\d+$`)
	partSuffixes = lazyregexp.New(`^(\.\d+)*$`)
)

// CutPartSuffix divides a stock number such as C-1.2 into that of the whole, C-1, and the suffix, which may be empty.
func CutPartSuffix(stock string) (whole, suffix string) {
	suffix = partSuffix.FindString(stock)
	return strings.TrimSuffix(stock, suffix), suffix
}

// IsNumberOf reports whether a stock number is a product's, or that of a piece taken out of it, such as C-1.2.
func IsNumberOf(stock, product string) bool {
	suffix, found := strings.CutPrefix(strings.ToLower(stock), strings.ToLower(product))
	return found && partSuffixes.MatchString(suffix)
}

// AddSaleByNumber stores the deliveries that a sold piece may be from.
func (t *Tx) AddSaleByNumber(item ledger.ItemID, sale ledger.EventID, deliveries []ledger.ItemID) {
	soldByNumber.Put(t, item.String()+" "+sale.String(), deliveries)
}

// SalesByNumber returns the deliveries that each sold piece may be from. It omits voided sales.
func (b *Book) SalesByNumber() (map[ledger.ItemID][]ledger.ItemID, error) {
	notes, err := soldByNumber.All(b)
	if len(notes) == 0 {
		return nil, err
	}
	voided, err := b.VoidedSales()
	for _, sale := range voided {
		delete(notes, sale.Item.String()+" "+sale.Event.String())
	}
	all := map[ledger.ItemID][]ledger.ItemID{}
	for subject, deliveries := range notes {
		id, _, _ := strings.Cut(subject, " ")
		item, idErr := ledger.ParseItemID(id)
		err = cmp.Or(err, idErr)
		all[item] = append(all[item], deliveries...)
	}
	return all, err
}
