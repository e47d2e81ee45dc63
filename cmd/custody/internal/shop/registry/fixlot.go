package registry

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Lot is what else the book has of the goods that an item was split off.
type Lot struct {
	Unsold []*stock.Item // without the item itself
	Sold   []book.Trade
	// WithCustomers are the other sold items whose record the business can fix.
	WithCustomers []*stock.Item
}

// LotOf returns the lot of an item. It asks no node.
func (s *Service) LotOf(item ledger.ItemID) (*Lot, error) {
	splits, err := s.book.Splits()
	if err != nil {
		return nil, err
	}
	root := item
	for _, split := range splits.Of(item) {
		root = split.From
	}
	members := splits.From(root)
	lines, linesErr := s.core.Stock.Items(book.WithID(members...))
	slices.SortFunc(lines, stock.ByNumber)
	sales, err := s.core.Lineage.TradesAbout(members, book.Sales)
	return &Lot{
		WithCustomers: slices.DeleteFunc(slices.Clone(lines), func(l *stock.Item) bool {
			return l.ID == item || !s.core.IsCustomers(l.Raw().View)
		}),
		Unsold: slices.DeleteFunc(lines, func(l *stock.Item) bool {
			return l.ID == item || l.Raw().View.GetStatus() != custodyv1.ItemStatus_ITEM_STATUS_LIVE || !s.core.Owns(l.Raw().View)
		}),
		Sold: slices.DeleteFunc(sales, func(t book.Trade) bool { return !t.TakenBack.IsZero() }),
	}, cmp.Or(linesErr, err)
}

// FixedValues returns the values of a lot's pieces that earlier fixes have changed, as they are now.
func FixedValues(b *book.Book, item ledger.ItemID, goods *custodyv1.ItemRegister) (typedgoods.Values, error) {
	earlier, err := b.WrongGoods()
	changed := typedgoods.Values{}
	for _, wrong := range earlier[item] {
		maps.Copy(changed, typedgoods.ValuesOf(goods).Against(typedgoods.ValuesOf(wrong)))
	}
	maps.DeleteFunc(changed, func(name, _ string) bool { return isOfOneItem(name, goods) })
	return changed, err
}

// isOfOneItem reports whether the other items of a lot have a value of their own under a name.
func isOfOneItem(name string, goods *custodyv1.ItemRegister) bool {
	return name == "count" || name == "weight" && goods.Form != custodyv1.Form_FORM_PIECE || slices.Contains(typedgoods.NumberNames, name)
}

// fixSoldPieces plans a fix for the customers' pieces of a lot whose own record is right already. Without values, it
// repeats the lot's earlier fixes. It returns nil if no piece needs the fix.
func (s *Service) fixSoldPieces(ctx context.Context, r *record, f Fix, lot *Lot) (_ *planning.Batch, err error) {
	if len(f.Values) == 0 {
		if f.Values, err = FixedValues(s.book, r.Item, r.goods); err != nil {
			return nil, err
		}
	}
	f.Values, f.Sold = maps.Clone(f.Values), true
	maps.DeleteFunc(f.Values, func(name, _ string) bool { return isOfOneItem(name, r.goods) })
	right := typedgoods.ValuesOf(r.goods)
	for _, piece := range lot.WithCustomers {
		if piece.Raw().Goods == nil {
			continue
		}
		own := typedgoods.ValuesOf(piece.Goods.ItemRegister)
		if slices.ContainsFunc(slices.Collect(maps.Keys(f.Values)), func(name string) bool { return own[name] != right[name] }) {
			return s.PlanFix(ctx, stock.Target{Item: piece.ID}, f) // which goes on to the other pieces
		}
	}
	return nil, nil
}

// fixLot plans the same fix for the other unsold items, and names the goods that keep the wrong values.
func (s *Service) fixLot(ctx context.Context, r *record, f Fix, lot *Lot) (fixed []*record, warnings []business.Warning, err error) {
	f.Values = f.Values.Against(typedgoods.ValuesOf(r.told()))
	maps.DeleteFunc(f.Values, func(name, _ string) bool { return isOfOneItem(name, r.goods) })
	if len(f.Values) == 0 {
		return nil, nil, nil
	}
	f.Surplus, f.SurplusOrigin = SurplusOnRecord, "" // only the item itself can have a surplus of its own
	siblings := lot.Unsold
	if f.Sold {
		siblings = slices.Concat(siblings, lot.WithCustomers)
	}
	for _, l := range siblings {
		other, err := s.readRecord(ctx, stock.Target{Item: l.ID})
		if err != nil {
			return nil, nil, err
		}
		more, err := s.fixSibling(ctx, r, other, f, lot)
		if more != nil && other.sharesPieceWith(append([]*record{r}, fixed...)) {
			err = errors.New("another part of the same piece is fixed first, so fix it by itself afterward")
		}
		isAskedFor := f.Lot
		if s.core.SoldToCustomer(other.outermost()) {
			isAskedFor = f.Sold
		}
		switch {
		case records.IsUnavailable(err):
			return nil, nil, err
		case fault.CodeOf(err) == NothingToFix, err == nil && more == nil && other.kept == nil:
		case err == nil && isAskedFor:
			other.plans = more
			fixed = append(fixed, other)
		default:
			text := l.Label + " is of the same lot, and is not fixed"
			if err != nil {
				text += ": " + err.Error()
			}
			warnings = append(warnings, business.Warning{Code: LotNotFixed, Routine: true, Message: text + "."})
		}
	}
	buyers, err := s.tellBuyers(ctx, r, f, lot)
	return fixed, append(warnings, buyers...), err
}

// tellBuyers names the buyers whose goods lack the right values, and says whether their records can be corrected.
func (s *Service) tellBuyers(ctx context.Context, r *record, f Fix, lot *Lot) (warnings []business.Warning, _ error) {
	wanted, err := r.edit(r.goods, f.Values)
	if err != nil || len(lot.Sold) == 0 {
		return nil, err
	}
	right := typedgoods.ValuesOf(wanted)
	for _, sale := range lot.Sold {
		what := s.core.ItemName(sale.Item)
		advice := ""
		sold, err := s.core.Stock.ItemOrNil(sale.Item)
		if err != nil {
			return nil, err
		}
		// A part of an unweighed lot has no weight to show that it is a part, but the business still owns the rest.
		keepsTheRest := sale.Item == r.Item && sale.WithMember() && s.core.Owns(r.Goods.Raw().View)
		switch {
		case slices.Contains(f.Proposed, sale.Event):
			continue
		case sale.Part > 0, keepsTheRest:
			what = "a part of " + what
		case sold == nil || sold.Raw().Goods == nil || sale.Item == r.Item:
		case hasValues(sold.Goods.ItemRegister, right, f.Values):
			continue
		case s.core.IsCustomers(sold.Raw().View):
			if !f.Sold {
				advice = " To correct its record too, make the same fix on " + what + ", which is among your sales."
			}
		}
		if sale.WithMember() {
			advice = " To send them a proposal, make the same fix for the sold pieces of the lot."
		}
		warnings = append(warnings, s.tellBuyer(sale, what, advice))
	}
	return warnings, nil
}

func (s *Service) tellBuyer(sale book.Trade, what, advice string) business.Warning {
	name := cmp.Or(words.OneLine(sale.Name), "the customer")
	if sale.WithMember() {
		name = s.core.PartyName(sale.Partner)
	}
	return business.Warning{Code: TellBuyer, Routine: true, Message: words.Join(", ", "Tell "+name,
		"who bought "+what+" on "+s.core.Locale().Day(sale.At), words.After("invoice ", words.OneLine(sale.Invoice))) + "." + advice}
}

// tellHolders names those who hold or are offered goods, or the piece that they are set in.
func (s *Service) tellHolders(l *stock.Item) (warnings []business.Warning, _ error) {
	if len(l.Raw().View.GetWithin()) > 0 {
		piece, err := s.core.Stock.ItemOrNil(wire.ItemID(l.Raw().View.Within))
		if err != nil {
			return nil, err
		}
		if piece != nil {
			return s.tellHolders(piece)
		}
	}
	if !s.core.Owns(l.Raw().View) {
		return nil, nil
	}
	var whom []string
	add := func(party []byte, clause string) {
		if len(party) > 0 && !s.core.IsMe(party) {
			whom = words.AppendOnce(whom, s.core.PartyName(wire.PartyID(party))+clause+l.Label)
		}
	}
	add(l.Raw().View.GetCustody().GetParty(), ", who has ")
	for _, offer := range l.Raw().View.GetOpenOffers() {
		if offer.GoodsLeft || !offer.Expired {
			add(offer.To, ", to whom you sent ")
		}
	}
	if l.Raw().View.GetCustody().GetOutside() != nil {
		whom = append(whom, "whoever has "+l.Label+", which is "+l.Status())
	}
	for _, who := range whom {
		warnings = append(warnings, business.Warning{Code: TellBuyer, Routine: true,
			Message: "Tell " + who + ". Their lists and papers may keep the wrong values."})
	}
	return warnings, nil
}

// hasValues reports whether the book's copy of goods has the right value for each changed name. An empty value
// proves nothing, since a copy lacks the grades of lines and the places of the lot.
func hasValues(goods *custodyv1.ItemRegister, right, changed typedgoods.Values) bool {
	own := typedgoods.ValuesOf(goods)
	for name := range changed {
		if own[name] == "" || own[name] != right[name] {
			return false
		}
	}
	return true
}

// fixSibling refuses goods that have other values than the wrong ones, since they may have been sorted or fixed before.
func (s *Service) fixSibling(ctx context.Context, fixed, other *record, f Fix, lot *Lot) ([]*planning.Plan, error) {
	wanted, err := fixed.edit(fixed.goods, f.Values)
	if err != nil {
		return nil, err
	}
	wrong, right, own := typedgoods.ValuesOf(fixed.told()), typedgoods.ValuesOf(wanted), typedgoods.ValuesOf(other.told())
	isLike := func(values typedgoods.Values) bool {
		for name := range f.Values {
			material := name[:strings.Index(name, ".")+1] + "material"
			if own[name] != values[name] || own[material] != values[material] {
				return false
			}
		}
		return len(own) == len(values)
	}
	switch {
	case isLike(right):
		return nil, nil
	case !isLike(wrong):
		return nil, errors.New("its record has other values, so check it by itself")
	}
	return s.revise(ctx, other, f, lot)
}
