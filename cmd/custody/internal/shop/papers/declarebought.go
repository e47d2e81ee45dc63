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
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/meter"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// purchaseFinder ties the parts of signed summaries, which name no lot, to the purchases in the book.
type purchaseFinder struct {
	views
	splits      book.Splits
	purchases   *lineage.PurchaseCache
	answerers   *origin.Answerers
	withMembers bool
	asArrived   map[ledger.ItemID]changedLine // the lines whose summaries are from before the business changed them
	laterNews   map[ledger.ItemID]laterNews
	sources     sync.Map // of func() ([]ledger.ItemID, error), by item
}

// partPurchase is a purchase that went into one part of a summary.
type partPurchase struct {
	book.Trade
	answeredByOther bool // see declaration.Purchase
	answeredLater   bool // likewise
}

// ofPart returns a purchase for a part. past has the part's item first, and then the items that it came from.
func (f *purchaseFinder) ofPart(t book.Trade, past []ledger.ItemID, part declaration.PartHead) partPurchase {
	line := uint32(part.Line)
	if part.Derived || line > 0 && f.core.Book.HasLostLine(past[0]) { // the answers may have other line numbers
		line = 0
	}
	return partPurchase{Trade: t, answeredByOther: !t.WithMember() && f.answerers.IsAnothers(t.Name, past, line)}
}

// withLots returns an item and the lots that it was split off, the latest first.
func (f *purchaseFinder) withLots(item ledger.ItemID) []ledger.ItemID {
	all := []ledger.ItemID{item}
	for _, split := range f.splits.Of(item) {
		all = append(all, split.From)
	}
	return all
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
	ctx context.Context, own *declaration.Declarant, b *declaration.Batch, describe func(partPurchase) declaration.Purchase,
) error {
	all := b.Heads()
	found := make([][][]partPurchase, len(all))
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
			answeredOn := f.laterNews[all[i].Item].answeredOn[n]
			for _, t := range trades {
				t.answeredLater = len(answeredOn) > 0 && !t.WithMember() && !f.answerers.IsAnothers(t.Name, answeredOn, 0)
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
func (f *purchaseFinder) ofParts(ctx context.Context, s declaration.Head) ([][]partPurchase, error) {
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
	found := make([][]partPurchase, len(places))
	for n, at := range places {
		part := s.Parts[n]
		if !part.FromOutside && !f.withMembers {
			continue
		}
		lots, past, err := f.lotsOf(ctx, at.Item, part.Derived)
		if err != nil {
			return nil, err
		}
		ofPiece := f.bought(s.Item)
		cameSet := ofPiece.WithMember() && whole.View.GetLastIndex() == ofPiece.Entry
		if len(lots) == 0 && (cameSet || isNotedOnMade(ofPiece, whole.View)) {
			lots = []ledger.ItemID{s.Item}
		}
		for _, lot := range lots {
			view, err := f.get(ctx, lot)
			if err != nil {
				return nil, err
			}
			isOtherPiece := view.GetMatter().GetForm() == custodyv1.Form_FORM_PIECE && at.Line == 0 && len(lots) > 1
			if t := f.bought(lot); f.isSupplier(t, view) && !isOtherPiece {
				found[n] = append(found[n], f.ofPart(t, past, part))
			}
		}
	}
	return found, nil
}

// ofArrivedParts gives all parts of goods the purchase by which the goods arrived.
func (f *purchaseFinder) ofArrivedParts(ctx context.Context, s declaration.Head) ([][]partPurchase, error) {
	view, err := f.get(ctx, s.Item)
	found := make([][]partPurchase, len(s.Parts))
	for n, part := range s.Parts {
		if t := f.bought(s.Item); (part.FromOutside || f.withMembers) && f.isSupplier(t, view) {
			found[n] = []partPurchase{f.ofPart(t, f.withLots(s.Item), part)}
		}
	}
	return found, err
}

// isSupplier is false of a customer, who traded goods in or sold them back.
func (f *purchaseFinder) isSupplier(t book.Trade, lot *custodyv1.ItemView) bool {
	if t.WithMember() {
		return f.withMembers
	}
	return t.Name != "" && (registeredFromSupplier(f.core, lot) || isNotedOnMade(t, lot))
}

// isNotedOnMade reports whether a person has noted a purchase on goods that were made of other goods. Such a purchase
// dates from their making, whereas a customer can only have sold them back later.
func isNotedOnMade(t book.Trade, goods *custodyv1.ItemView) bool {
	isMade := goods != nil && goods.Registration == nil
	isFromOutside := t.Purchase && !t.WithMember()
	return isMade && isFromOutside && t.Entry == max(goods.RegisteredIndex, 1)
}

func registeredFromSupplier(core *core.Core, lot *custodyv1.ItemView) bool {
	return lot.GetRegistration() != nil && core.IsMe(lot.RegisteredBy) &&
		lot.Registration.Acquisition != custodyv1.Acquisition_ACQUISITION_TRADE_IN
}

// lotsOf returns the purchased items that an item is, was split off or was made of. It also returns all items that it
// has looked at, beginning with the item itself.
func (f *purchaseFinder) lotsOf(ctx context.Context, item ledger.ItemID, derived bool) (lots, past []ledger.ItemID, _ error) {
	if err := f.purchases.Load(item); err != nil {
		return nil, nil, err
	}
	isBought := func(id ledger.ItemID) bool { return f.bought(id).Purchase }
	past = f.withLots(item)
	lot := past[len(past)-1]
	if at := slices.IndexFunc(past, isBought); at >= 0 {
		lot = past[at]
		lots = []ledger.ItemID{lot}
	}
	if !derived {
		return lots, past, nil
	}
	if lots != nil { // a note on made goods does not hide the purchases behind them
		if view, err := f.get(ctx, lot); err != nil || !isNotedOnMade(f.bought(lot), view) {
			return lots, past, err
		}
	}
	once, _ := f.sources.LoadOrStore(lot, sync.OnceValues(func() ([]ledger.ItemID, error) {
		sources, err := f.core.Lineage.SourcesOf(ctx, &records.Record{Copy: book.Copy{ID: lot}})
		if err != nil {
			return nil, err
		}
		return sources, f.purchases.Load(sources...)
	}))
	sources, err := once.(func() ([]ledger.ItemID, error))()
	lots = slices.DeleteFunc(slices.Clone(sources), func(id ledger.ItemID) bool { return !isBought(id) })
	return lots, append(past, sources...), err
}
