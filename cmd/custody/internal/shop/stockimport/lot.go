package stockimport

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
)

// listing is what the book keeps of a row of jewelry or metal. It is noted on the item that the row made or matched,
// and so ends when that item's registration is undone.
type listing struct {
	readout.Wording
	Purchase string `json:"purchase"` // a hash
	Count    uint32 `json:"count"`
	Source   string `json:"source"`
	Open     uint32 `json:"open,omitzero"`    // pieces beyond the stock that were not recorded
	Differs  bool   `json:"differs,omitzero"` // from the record, which was left as it was
	// Read is what the row's cells were taken to claim. Release 0.6.0 did not keep that.
	Read claimed `json:"read,omitzero"`

	delivery *known
}

func (p *Plan) listingOf(row *readout.Row) listing {
	if !format.IsJewelryOrMetal(row.Register) {
		return listing{}
	}
	b := row.Purchase
	return listing{
		Wording: row.Wording, Count: max(row.Register.Count, 1), Source: sourceOf(p.list), Read: claimedBy(row.Register),
		Purchase: fmt.Sprintf("%.8x", sha256.Sum256(fmt.Appendf(nil, "%q %q %s", parse.Key(b.Supplier), b.Invoice, format.ISODay(b.Day)))),
	}
}

// repeats reports whether two rows list the same pieces, however they word them.
func (l listing) repeats(other listing) bool {
	return l.Count == other.Count && l.Purchase == other.Purchase
}

func (l listing) write(t *book.Tx, item ledger.ItemID) {
	if l.Goods != "" {
		listingNote.Put(t, fmt.Sprint(item, " ", l.Goods, l.Edit, l.Purchase, l.Count, l.Read.hash()), l)
	}
}

// lot is all that the book has of one product of jewelry or metal: its deliveries, their rests and the sold pieces.
type lot struct {
	product  ledger.ItemID
	items    []*known // by delivery, oldest first
	listings []listing
}

// addLots groups the items, and adds their purchases.
func (x *index) addLots(b *book.Book) error {
	deliveries, deliveriesErr := b.Deliveries()
	listings, listingsErr := listingNote.All(b)
	if err := cmp.Or(deliveriesErr, listingsErr); err != nil {
		return err
	}
	for _, split := range x.splits {
		for _, k := range x.byID.find(string(split.From[:])) {
			k.sent += split.Sent
			k.wasSplit = true
		}
	}
	lots := map[ledger.ItemID]*lot{}
	for _, k := range x.items {
		if k.traits.name == 0 {
			continue
		}
		product := deliveries.Product(k.ID)
		if lots[product] == nil {
			lots[product] = &lot{product: product}
		}
		k.lot = lots[product]
		k.lot.items = append(k.lot.items, k)
		id := deliveries.Of(k.ID)
		k.delivery = append(x.byID.find(string(id[:])), k)[0]
		k.purchase = cmp.Or(k.purchase, k.delivery.purchase)
	}
	for _, l := range lots {
		slices.SortStableFunc(l.items, func(a, b *known) int { return deliveries.Compare(a.delivery.ID, b.delivery.ID) })
	}
	for subject, l := range listings {
		text, _, _ := strings.Cut(subject, " ")
		id, _ := ledger.ParseItemID(text)
		if found := x.byID.find(string(id[:])); found != nil && found[0].lot != nil {
			l.delivery = found[0].delivery
			found[0].lot.listings = append(found[0].lot.listings, l)
		}
	}
	return x.addRegisteredCounts(b)
}

// agreed reports whether a row that fits was registered, or found to be as recorded.
func (l *lot) agreed(fits func(listing) bool) bool {
	return l != nil && slices.ContainsFunc(l.listings, func(one listing) bool { return !one.Differs && fits(one) })
}

func (l *lot) hadWords(row *readout.Row) bool {
	return l.agreed(func(one listing) bool { return row.Wording.SameMaterials(one.Wording) })
}

// keptBytesMax is the length from which the notes of an item may lack a cell.
const keptBytesMax = 200

// isReworded reports whether a row has new words for its parts.
func (l *lot) isReworded(row *readout.Row) bool {
	return l != nil && !l.hadWords(row) && (row.Wording.Edit != "" || !l.hadCells(row))
}

// hadCells is like hadWords, but ignores edits. Earlier versions kept no listings, only the cells.
func (l *lot) hadCells(row *readout.Row) bool {
	if l.agreed(func(listing) bool { return true }) {
		return l.agreed(func(one listing) bool { return one.Materials == row.Wording.Materials })
	}
	return slices.ContainsFunc(l.items, func(k *known) bool {
		cells := k.cells()
		return !slices.ContainsFunc(row.Materials.Source, func(c readout.SourceCell) bool {
			return len(c.Text) < keptBytesMax && !slices.Contains(cells, c.Text)
		})
	})
}

// isWholeDelivery reports whether the item is jewelry or metal as it arrived, and no part that was split off.
func (k *known) isWholeDelivery() bool { return k.lot != nil && k.delivery == k }

// cells returns what an item's notes have of its row.
func (k *known) cells() []string {
	var details map[string]string
	_ = json.Unmarshal([]byte(k.details), &details) // most items have none
	cells := []string{k.name}
	for _, text := range details {
		cells = append(cells, words.OneLine(parse.HTMLText(text)))
	}
	return cells
}

// ownRowBonus outweighs all differences.
const ownRowBonus = 1_000_000

// arrivedAs reports whether an item's delivery has the row's invoice, and was listed with the row's cells.
func (k *known) arrivedAs(row *readout.Row) bool {
	hasSameCells := func(l listing) bool {
		return l.delivery == k.delivery && (l.Goods == row.Wording.Goods || l.Cells == row.Wording.Cells)
	}
	return k.invoice().is(invoiceOf(row.Purchase)) && slices.ContainsFunc(k.lot.listings, hasSameCells)
}

// gather gives a matched row all items of its product that no other row has, and the one to compare it with:
// the delivery that came with this row, or else the latest in stock, unless the row fits an earlier one better.
func gather(row *readout.Row, m *match) (stock []*known) {
	first := m.item
	if first.lot == nil {
		return nil
	}
	for _, k := range first.lot.items {
		if k != first && (k.claimed || row.Item == first.ID || !book.IsNumberOf(k.Stock, first.Stock)) {
			continue
		}
		k.claimed = true
		if k.State == book.InStock {
			stock = append(stock, k)
		} else { // the last has the latest values
			m.item = k
		}
	}
	if len(stock) == 1 {
		m.item = stock[0]
		return stock
	}
	least := math.MaxInt
	for _, k := range stock {
		found := slices.Concat(differences(row, k), purchaseDifferences(row, k))
		distance := 2 * len(slices.DeleteFunc(found, func(d Difference) bool { return d.Update == Reprice }))
		if k.Stock != first.Stock {
			distance++
		}
		if k.arrivedAs(row) {
			distance -= ownRowBonus
			// Of an invoice's deliveries, each import takes one that still has an earlier reading.
			if k.hasAnyOtherReading(row, found) {
				distance -= ownRowBonus
			}
		}
		if distance <= least {
			least = distance
			m.item = k
		}
	}
	return stock
}

func purchaseDifferences(row *readout.Row, k *known) (found []Difference) {
	if k.purchase == nil || k.purchase.WithMember() {
		return nil
	}
	for _, d := range []Difference{
		{Field: Supplier, Was: k.purchase.Name, Now: row.Purchase.Supplier}, {Field: Invoice, Was: k.purchase.Invoice, Now: row.Purchase.Invoice},
	} {
		if d.Now != "" && parse.Key(d.Was) != parse.Key(d.Now) && !slices.Contains(k.cells(), d.Now) { // else the shop has edited it
			found = append(found, d)
		}
	}
	return found
}

// isBoughtAs reports whether a row has all the loose stones of an item's purchase, so that its cost is the cost of that purchase.
func (k *known) isBoughtAs(row *readout.Row) bool {
	return k.purchase.Item == k.ID && !k.wasSplit && k.count == max(row.Register.Count, 1)
}

// lacksCostOf reports whether the purchase of loose stones has no cost, and their row gives it.
func (k *known) lacksCostOf(row *readout.Row) bool {
	hasGap := k.lot == nil && k.purchase != nil && k.purchase.Price.IsZero() && !k.purchase.WithMember()
	return hasGap && row.Purchase.Cost != "" && k.isBoughtAs(row) && purchaseDifferences(row, k) == nil
}

// costDifferences compares the cost of all pieces that were bought, if the row's cell has changed.
func costDifferences(row *readout.Row, k *known) []Difference {
	if row.Purchase.Cost == "" || k.purchase == nil || k.purchase.WithMember() || k.State != book.InStock {
		return nil
	}
	was, now := k.purchase.Price.String(), row.Purchase.Cost
	if k.lot != nil {
		now = money.Stored(now).Share(uint64(k.delivery.piecesDelivered()), uint64(max(row.Register.Count, 1))).String()
	} else if !k.isBoughtAs(row) || was == "" { // see lacksCostOf
		return nil
	}
	if now == "" || samePrice(was, now) {
		return nil
	}
	var cells map[string]string
	_ = json.Unmarshal([]byte(k.details), &cells) // it may have none
	if key := row.Purchase.CostColumn; cells[key] == row.Details[key] {
		return nil // the shop has edited the purchase
	}
	return []Difference{{Field: fieldCost, Was: was, Now: now}}
}
