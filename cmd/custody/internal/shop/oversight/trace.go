package oversight

import (
	"cmp"
	"context"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/proof"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Traced is an item that a trace has found.
type Traced struct {
	Item  string `json:"item"`
	Title string `json:"title"`
	Goods string `json:"-"` // Title without the id
	// HasID reports whether Title begins with the id, as it does for goods that are not in the book.
	HasID bool   `json:"-"`
	State string `json:"state"` // in-trade, sold-to-consumer, sold-outside, passed-on, used-up, void or destroyed
	Where string `json:"where"` // in words
	// Owner, Holder and SoldBy are ids of members. Piece is the outermost piece that the item is set in.
	Owner      string `json:"owner,omitzero"`
	Holder     string `json:"holder,omitzero"`
	SoldBy     string `json:"sold_by,omitzero"`
	Piece      string `json:"piece,omitzero"`
	BehindMelt bool   `json:"behind_melt,omitzero"`
	// Buyer is the shop's own sale of the item or its piece, from the private book.
	Buyer *Buyer `json:"buyer,omitzero"`
}

// Buyer is somebody to call about goods that the shop has sold.
type Buyer struct {
	Name    string `json:"name,omitzero"`
	Member  bool   `json:"member,omitzero"`
	Address string `json:"address,omitzero"`
	Day     string `json:"day"`
	Invoice string `json:"invoice,omitzero"`
	Goods   string `json:"goods"`
}

func (b *Buyer) String() string {
	return words.Join(", ", cmp.Or(b.Name, "a customer without a name in your book"), b.Address) +
		" bought " + b.Goods + " on " + b.Day + words.After(", invoice ", b.Invoice)
}

// Trace lists what was made of an item, or rests on a document, a producer or a party. An association gets all
// of it, a dealer its own part. It is one node's word. Call Sync first.
func (s *Service) Trace(ctx context.Context, from client.TraceFrom) ([]Traced, error) {
	from.Producer = words.OneLine(from.Producer)
	named := []bool{from.Item != ledger.ItemID{}, from.Document != [32]byte{}, from.Producer != "", from.Party != ledger.PartyID{}}
	if len(slices.DeleteFunc(named, func(is bool) bool { return !is })) != 1 {
		return nil, fault.New(fault.Invalid, "", "a trace begins at an item, a document, a producer or a party; name exactly one")
	}
	found, err := s.core.Client.Trace(ctx, from)
	if err != nil {
		return nil, err
	}
	var ids []ledger.ItemID
	for _, t := range found {
		ids = append(ids, wire.ItemID(t.Item.Item), wire.ItemID(t.Piece))
	}
	lines, err := s.core.Stock.Items(book.WithID(ids...))
	own := map[ledger.ItemID]*stock.Item{}
	for _, l := range lines {
		own[l.ID] = l
	}
	waiting, waitingErr := s.trades.WaitingSales()
	n, all := s.core.Namer(), make([]Traced, len(found))
	for i, t := range found {
		traced, err := s.traced(n, t, own, waiting)
		if err != nil {
			return nil, err
		}
		all[i] = traced
	}
	return all, cmp.Or(err, waitingErr)
}

func (s *Service) traced(
	n business.Namer, t *custodyv1.TracedItem, own map[ledger.ItemID]*stock.Item, waiting retail.WaitingSales,
) (Traced, error) {
	id := wire.ItemID(t.Item.Item)
	r := Traced{
		Item: id.String(), State: words.Of(t.State), BehindMelt: t.BehindMelt,
		Owner: idText(t.Owner), Holder: idText(t.Holder), SoldBy: idText(t.SoldBy), Piece: idText(t.Piece),
	}
	if l := own[id]; l != nil {
		r.Title, r.Goods = l.Title(), l.Title()
	} else {
		r.Goods = GoodsText(t.Item)
		r.Title, r.HasID = r.Item+" ("+r.Goods+")", true
	}
	r.Where = s.whereTraced(n, t)
	whole := own[id]
	if len(t.Piece) > 0 {
		r.Where = "set in " + s.core.ItemName(wire.ItemID(t.Piece)) + ", " + r.Where
		whole = own[wire.ItemID(t.Piece)]
	}
	piece, found, err := s.core.Unrecorded.RepairedWith(id)
	if err != nil {
		return r, err
	}
	if found && whole != nil && whole.State == stock.Gone {
		r.Where = whole.Status()
		if whole, err = s.core.Stock.ItemOrNil(piece); err != nil {
			return r, err
		}
	}
	if t.BehindMelt {
		r.Where += "; connected only through a melt"
	}
	if whole != nil {
		r.Buyer, err = s.buyerOf(whole, waiting)
	}
	return r, err
}

// GoodsText describes an item that the book does not have: "polished natural diamond, 1.05 ct".
func GoodsText(v *custodyv1.ItemView) string {
	m := proof.MatterOf(wire.ItemID(v.Item), v.Matter)
	m.Nature, m.Stage, m.Species = v.Matter.GetNature(), v.Matter.GetStage(), v.Matter.GetSpecies()
	return telling.Goods(m) + ", " + telling.TagWeight(m.Mass, m.Material)
}

// idText returns the id of a party or an item, or "" for none.
func idText(id []byte) string {
	if len(id) == 0 {
		return ""
	}
	return wire.PartyID(id).String()
}

func (s *Service) whereTraced(n business.Namer, t *custodyv1.TracedItem) string {
	name := func(party []byte) string {
		switch {
		case len(party) == 0:
			return "a non-member"
		case s.core.IsMe(party):
			return "you"
		}
		return n.PartyName(wire.PartyID(party))
	}
	switch t.State {
	case custodyv1.TraceState_TRACE_STATE_IN_TRADE:
		if slices.Equal(t.Owner, t.Holder) {
			return "owned by " + name(t.Owner)
		}
		return "owned by " + name(t.Owner) + ", held by " + name(t.Holder)
	case custodyv1.TraceState_TRACE_STATE_SOLD_TO_CONSUMER:
		return "sold to a customer by " + name(t.SoldBy)
	case custodyv1.TraceState_TRACE_STATE_SOLD_OUTSIDE:
		return "passed to a non-member by " + name(t.SoldBy)
	case custodyv1.TraceState_TRACE_STATE_PASSED_ON:
		return "passed on to another member"
	case custodyv1.TraceState_TRACE_STATE_USED_UP:
		return "used up to make other goods"
	case custodyv1.TraceState_TRACE_STATE_VOID:
		return "registration taken back"
	}
	return "destroyed"
}

// buyerOf returns the last sale of a whole item, or nil if the book has none that still holds.
func (s *Service) buyerOf(l *stock.Item, waiting retail.WaitingSales) (*Buyer, error) {
	var sales []book.Trade
	for _, sale := range waiting.Of(l.ID) {
		sales = append(sales, sale.Trade)
	}
	if l.State == stock.Gone || l.Repair {
		recorded, err := s.core.Lineage.TradesOf(l.ID, book.Sales)
		if err != nil {
			return nil, err
		}
		sales = append(sales, recorded...)
	}
	for _, sale := range slices.Backward(sales) {
		if sale.TakenBack.IsZero() && sale.Part == 0 {
			return &Buyer{
				Name: words.OneLine(sale.Name), Member: sale.WithMember(), Address: words.OneLine(sale.Address),
				Day: format.ISODay(sale.At), Invoice: words.OneLine(sale.Invoice), Goods: l.Title(),
			}, nil
		}
	}
	return nil, nil
}
