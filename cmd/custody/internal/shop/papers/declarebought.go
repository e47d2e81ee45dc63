package papers

import (
	"context"
	"slices"
	"sync"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/lineage"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/meter"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// purchaseFinder ties the parts of signed summaries, which name no lot, to the purchases in the book.
type purchaseFinder struct {
	views
	splits      book.Splits
	purchases   *lineage.PurchaseCache
	withMembers bool
	asArrived   map[ledger.ItemID]changedLine // the lines whose summaries are from before the business changed them
	sources     sync.Map                      // of func() ([]ledger.ItemID, error), by item
}

// bought returns the first purchase of an item that is loaded, which is the one before its registration.
func (f *purchaseFinder) bought(item ledger.ItemID) book.Trade {
	if all := f.purchases.Of(item); len(all) > 0 {
		return all[0]
	}
	return book.Trade{}
}

// addTo fills in own.Bought.
func (f *purchaseFinder) addTo(
	ctx context.Context, own *declaration.Declarant, b *declaration.Batch, describe func(book.Trade) declaration.Purchase,
) error {
	all := b.Heads()
	found := make([][][]book.Trade, len(all))
	err := meter.Each(ctx, "Looking up your suppliers", len(all), func(ctx context.Context, i int) (err error) {
		found[i], err = f.ofParts(ctx, all[i])
		return err
	})
	if own.Bought == nil {
		own.Bought = map[string]map[int][]declaration.Purchase{}
	}
	for i, parts := range found {
		byPart := map[int][]declaration.Purchase{}
		for n, trades := range parts {
			for _, t := range trades {
				if p := describe(t); !slices.Contains(byPart[n], p) {
					byPart[n] = append(byPart[n], p)
				}
			}
		}
		if len(byPart) > 0 {
			own.Bought[all[i].Item.String()] = byPart
		}
	}
	return err
}

// ofParts returns nil if the piece has other parts today than in its summary.
func (f *purchaseFinder) ofParts(ctx context.Context, s declaration.Head) ([][]book.Trade, error) {
	if _, ok := f.asArrived[s.Item]; ok {
		return f.ofArrivedParts(ctx, s)
	}
	whole, err := f.tree(ctx, s.Item, 0)
	if split, ok := f.splits[s.Item]; ok && err == nil && whole.View == nil && s.Matter.Form == custodyv1.Form_FORM_PIECE {
		whole, err = f.tree(ctx, split.From, 0) // only their buyer sees pieces that were sold out of a lot
	}
	if err != nil || s.Portion {
		return nil, err
	}
	places := whole.Places()
	if !slices.EqualFunc(places, s.Parts, func(at records.PartPlace, p declaration.PartHead) bool { return int(at.Line) == p.Line }) {
		return nil, nil
	}
	found := make([][]book.Trade, len(places))
	for n, at := range places {
		part := s.Parts[n]
		if !part.FromOutside && !f.withMembers {
			continue
		}
		lots, err := f.lotsOf(ctx, at.Item, part.Derived)
		if err != nil {
			return nil, err
		}
		if t := f.bought(s.Item); len(lots) == 0 && t.WithMember() && whole.View.GetLastIndex() == t.Entry {
			lots = []ledger.ItemID{s.Item} // it came set in the piece
		}
		for _, lot := range lots {
			view, err := f.get(ctx, lot)
			if err != nil {
				return nil, err
			}
			isOtherPiece := view.GetMatter().GetForm() == custodyv1.Form_FORM_PIECE && at.Line == 0 && len(lots) > 1
			if t := f.bought(lot); f.isSupplier(t, view) && !isOtherPiece {
				found[n] = append(found[n], t)
			}
		}
	}
	return found, nil
}

// ofArrivedParts gives all parts of goods the purchase by which the goods arrived.
func (f *purchaseFinder) ofArrivedParts(ctx context.Context, s declaration.Head) ([][]book.Trade, error) {
	view, err := f.get(ctx, s.Item)
	found := make([][]book.Trade, len(s.Parts))
	for n, part := range s.Parts {
		if t := f.bought(s.Item); (part.FromOutside || f.withMembers) && f.isSupplier(t, view) {
			found[n] = []book.Trade{t}
		}
	}
	return found, err
}

// isSupplier is false of a customer, who traded goods in or sold them back.
func (f *purchaseFinder) isSupplier(t book.Trade, lot *custodyv1.ItemView) bool {
	if t.WithMember() {
		return f.withMembers
	}
	return t.Name != "" && registeredFromSupplier(f.core, lot)
}

func registeredFromSupplier(core *core.Core, lot *custodyv1.ItemView) bool {
	return lot.GetRegistration() != nil && core.IsMe(lot.RegisteredBy) &&
		lot.Registration.Acquisition != custodyv1.Acquisition_ACQUISITION_TRADE_IN
}

// lotsOf returns the purchased items that an item is, was split off or was made of.
func (f *purchaseFinder) lotsOf(ctx context.Context, item ledger.ItemID, derived bool) ([]ledger.ItemID, error) {
	if err := f.purchases.Load(item); err != nil {
		return nil, err
	}
	isBought := func(id ledger.ItemID) bool { return f.bought(id).Purchase }
	for _, split := range f.splits.Of(item) {
		if !isBought(item) {
			item = split.From
		}
	}
	switch {
	case isBought(item):
		return []ledger.ItemID{item}, nil
	case !derived:
		return nil, nil
	}
	once, _ := f.sources.LoadOrStore(item, sync.OnceValues(func() ([]ledger.ItemID, error) {
		sources, err := f.core.Lineage.SourcesOf(ctx, &records.Record{Copy: book.Copy{ID: item}})
		if err == nil {
			err = f.purchases.Load(sources...)
		}
		return slices.DeleteFunc(sources, func(id ledger.ItemID) bool { return !isBought(id) }), err
	}))
	return once.(func() ([]ledger.ItemID, error))()
}
