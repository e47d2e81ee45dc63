package holding

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// This file handles products that were stocked more than once under one stock number.
//
// Each delivery is an item with its own supplier and origin. A piece that is sold by stock number is recorded against
// the oldest one, but may be from any, so its papers state only what all candidates have in common.

// Deliveries answers questions about deliveries from one reading of the book.
type Deliveries struct {
	*book.Deliveries
	finder *Finder
	sales  map[ledger.ItemID][]ledger.ItemID
}

// Deliveries reads those of the whole book. It is cheap while no product is restocked.
func (f *Finder) Deliveries() (*Deliveries, error) {
	x := &Deliveries{Deliveries: &book.Deliveries{}, finder: f}
	found, err := f.Book.HasDeliveries()
	if !found {
		return x, err
	}
	if x.Deliveries, err = f.Book.Deliveries(); err != nil {
		return nil, err
	}
	recorded, recordedErr := f.Book.SalesByNumber()
	queued, err := f.stock.Reservations()
	x.sales = map[ledger.ItemID][]ledger.ItemID{}
	maps.Copy(x.sales, recorded)
	for item, r := range queued {
		x.sales[item] = append(x.sales[item], r.MayBeFrom...)
	}
	return x, cmp.Or(recordedErr, err)
}

// With returns deliveries that know the splits of a holding. Without those, each part of a lot would count as a delivery.
func (x *Deliveries) With(h *Holding) *Deliveries {
	if len(x.Splits) > 0 || h.Shelf() == nil {
		return x
	}
	return &Deliveries{Deliveries: h.family.deliveries, finder: x.finder, sales: x.sales}
}

// SaleOrder puts the oldest delivery first, and goods that the ledger would refuse to sell last.
func (x *Deliveries) SaleOrder(a, b *stock.Item) int { return saleOrder(x.Deliveries, a, b) }

// OnShelf returns the deliveries that an unscanned piece may be from. One that is sold out on the ledger still counts
// if it was sold by number beside these, since the customers may have taken the other pieces. Call With first.
func (x *Deliveries) OnShelf(shelf []*stock.Item) (candidates []ledger.ItemID) {
	for _, l := range shelf {
		own := x.Of(l.ID)
		candidates = append(candidates, own)
		for _, mixed := range x.sales {
			if slices.Contains(mixed, own) {
				candidates = append(candidates, mixed...)
			}
		}
	}
	return distinct(candidates)
}

// OfPiece returns the deliveries that an item may be from, or nil if it was never sold by number.
func (x *Deliveries) OfPiece(item ledger.ItemID) []ledger.ItemID {
	candidates := slices.Clone(x.sales[item])
	for _, split := range x.Splits.Of(item) {
		candidates = append(candidates, x.sales[split.From]...)
	}
	return distinct(candidates)
}

func distinct(ids []ledger.ItemID) []ledger.ItemID {
	slices.SortFunc(ids, func(a, b ledger.ItemID) int { return bytes.Compare(a[:], b[:]) })
	return slices.Compact(ids)
}

// Samples returns a live item of each candidate other than the item's own delivery. If one is canceled, or has no
// item whose record the shop still gets, complete is false.
func (x *Deliveries) Samples(item ledger.ItemID, candidates []ledger.ItemID) (samples []ledger.ItemID, complete bool, _ error) {
	complete = true
	for _, candidate := range candidates {
		if candidate == x.Of(item) {
			continue
		}
		lines, err := x.finder.stock.Items(book.WithID(x.Splits.From(candidate)...))
		if err != nil {
			return nil, false, err
		}
		lines = slices.DeleteFunc(lines, func(l *stock.Item) bool {
			return l.Raw().View.GetStatus() != custodyv1.ItemStatus_ITEM_STATUS_LIVE || x.Of(l.ID) != candidate ||
				!x.finder.Owns(l.Raw().View) && !x.finder.IsCustomers(l.Raw().View)
		})
		if len(lines) == 0 {
			complete = false
			continue
		}
		slices.SortFunc(lines, x.SaleOrder)
		unsold := slices.IndexFunc(lines, func(l *stock.Item) bool { return l.State == stock.InStock })
		samples = append(samples, lines[max(unsold, 0)].ID)
	}
	return samples, complete, nil
}

// ProductNumbered returns the jewelry or metal that has or had a stock number, or zero.
func (f *Finder) ProductNumbered(number string) (none ledger.ItemID, _ error) {
	if number == "" {
		return none, nil
	}
	rows, err := f.Book.Rows(book.WithStock(number))
	rows = slices.DeleteFunc(rows, func(r *book.Row) bool {
		return r.Stock != number || r.View.GetStatus() == custodyv1.ItemStatus_ITEM_STATUS_VOID || !format.IsJewelryOrMetal(r.Goods)
	})
	if err != nil || len(rows) == 0 {
		return none, err
	}
	all, err := f.Book.Deliveries()
	return all.Product(slices.MaxFunc(rows, func(a, b *book.Row) int { return cmp.Compare(a.Entry, b.Entry) }).ID), err
}

// Further is the code of the warning that goods share their stock number with earlier ones.
const Further fault.Code = "further-delivery"

// MixedWarning asks whether goods are meant to share a stock number.
func MixedWarning(number string) business.Warning {
	return business.Warning{Code: Further, Field: "stock", Message: fmt.Sprintf(
		"You have stocked %.60q before. These goods become a further delivery of it, with their own supplier and origin.", number)}
}

// Products reads which items are deliveries of which product. Unlike Deliveries, it always has the book's splits.
func (f *Finder) Products() (*book.Deliveries, error) { return f.Book.Deliveries() }
