package stockimport

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Missing is goods that are on the shelf by the records, and that the list lacks, or has fewer of.
type Missing struct {
	Entry
	// Pieces is how many pieces or stones are missing, and Listed how many the list still has.
	Pieces uint32 `json:"pieces"`
	Listed uint32 `json:"listed,omitempty"`
	// Micrograms is the weight that a parcel lacks. It is zero for other goods, and if all is gone.
	Micrograms uint64 `json:"micrograms,omitempty"`
	// IsSale says that the dealer has chosen to record the missing goods as sold; see Sell.
	IsSale bool `json:"sale,omitempty"`

	items  []*known // on the shelf, the oldest delivery first
	change *Change  // nil if the list has no row for the goods
	key    string   // of the book's note that this file has sold them
}

// String names the goods, and says how many are missing.
func (m *Missing) String() string {
	switch {
	case m.Micrograms > 0:
		return fmt.Sprintf("%s: %d of %d stones, %s ct", m.Title(), m.Pieces, m.Pieces+m.Listed, parse.FormatCarats(m.Micrograms))
	case m.Listed > 0:
		return fmt.Sprintf("%s: %d of %d pieces", m.Title(), m.Pieces, m.Pieces+m.Listed)
	case m.Pieces > 1 && m.items[0].lot != nil:
		return m.Title() + ": all " + telling.Count(int(m.Pieces), "piece")
	}
	return words.Join(" ", m.Stock, words.Join(", ", m.Name, m.Goods))
}

// Missing returns the goods that are gone or fewer. It leaves out a row that the dealer records as new pieces or as
// a wrong count, because that is another explanation.
func (p *Plan) Missing() []*Missing {
	return slices.DeleteFunc(slices.Concat(p.Gone, p.Fewer), func(m *Missing) bool {
		return m.change != nil && m.change.settlesQuantity(m.change.Choice)
	})
}

// Sell chooses to record the missing goods as sold. Their row then has no other choice for its quantity.
func (m *Missing) Sell() {
	m.IsSale = true
	c := m.change
	if c == nil {
		return
	}
	c.Sale = m
	c.Choices = slices.DeleteFunc(c.Choices, c.settlesQuantity)
	c.usual = slices.DeleteFunc(c.usual, c.settlesQuantity)
	c.onTop = nil
	if c.Shortfall != nil { // the row's price is that of the remaining stones, which are no item yet
		c.Differences = slices.DeleteFunc(c.Differences, func(d Difference) bool { return d.Update == Reprice })
	}
}

func (c *Change) settlesQuantity(choice Choice) bool {
	return choice == Delivery || choice == Addition || choice == Correction && c.fix["count"] != ""
}

// goneForEachRow is how many items a list may lack for each of its rows, and still count as the whole stock.
const goneForEachRow = 2

// findMissing sets Gone or GoneUnknown, and Fewer. It sets Partial if the list is plainly not the whole stock.
func (p *Plan) findMissing(b *book.Book, layouts map[string]bool) error {
	gone := p.findGone(layouts)
	mayHaveFewer := func(c *Change) bool { return c.mayHaveFewer() && !p.Partial && p.answersFor(c) }
	if gone == nil && !slices.ContainsFunc(p.Changed, mayHaveFewer) {
		return nil
	}
	sold, err := book.SoldByList.All(b)
	if err != nil {
		return err
	}
	busy, err := b.Rows(book.In(book.Busy))
	if err != nil {
		return err
	}
	isElsewhere := map[ledger.ItemID]bool{}
	for _, row := range busy {
		isElsewhere[row.ID] = !isInShop(row.View, b.Party)
	}
	isAway := func(k *known) bool { return isElsewhere[k.ID] || k.archived }

	// The deliveries under one number are gone together.
	type shelf struct {
		lot   *lot
		stock string
	}
	shelves := map[shelf]*Missing{}
	for _, k := range slices.DeleteFunc(gone, isAway) {
		m := shelves[shelf{k.lot, k.Stock}]
		if m == nil || k.lot == nil {
			m = &Missing{Entry: k.entry(), key: p.saleKey(k.Stock, k)}
			shelves[shelf{k.lot, k.Stock}] = m
			p.Gone = append(p.Gone, m)
		}
		m.items = append(m.items, k)
		m.Pieces += k.count
	}
	for _, c := range p.Changed {
		if !mayHaveFewer(c) {
			continue
		}
		m := &Missing{Entry: c.Entry, Listed: max(c.row.Register.Count, 1), change: c, key: p.saleKey(c.Stock, c.match.item)}
		if m.items = slices.Clone(c.stock); c.Shortfall != nil {
			m.items, m.Micrograms = []*known{c.match.item}, c.Shortfall.Micrograms
		}
		m.items = slices.DeleteFunc(m.items, isAway)
		if onShelf := piecesOf(m.items); onShelf > m.Listed {
			m.Pieces = onShelf - m.Listed
			p.Fewer = append(p.Fewer, m)
		}
	}

	// A file sells goods once, even if they have come back or were delivered again since.
	wasSold := func(m *Missing) bool { return !sold.Of(m.key).At.IsZero() }
	p.Gone, p.Fewer = slices.DeleteFunc(p.Gone, wasSold), slices.DeleteFunc(p.Fewer, wasSold)
	if len(p.Gone) > 0 && p.list.Preview.BadCount > 0 {
		p.Gone, p.GoneUnknown = nil, true
	}
	return nil
}

// isInShop reports whether a list of the party's stock should have an item. Goods that are out on memo, sent, borrowed,
// lost or stolen are missing for a known reason. Goods that only have a warning are not.
func isInShop(v *custodyv1.ItemView, party ledger.PartyID) bool {
	isOwner := func(share *custodyv1.TitleShare) bool { return wire.PartyID(share.GetOwner().GetParty()) == party }
	isAtHand := wire.PartyID(v.GetCustody().GetParty()) == party && len(v.GetOpenOffers()) == 0
	isReported := v.GetLost() || v.GetStolen()
	return isAtHand && !isReported && slices.ContainsFunc(v.GetTitle().GetShares(), isOwner)
}

// findGone returns the items in stock that earlier lists of this kind had. An invoice answers only for its own goods.
func (p *Plan) findGone(layouts map[string]bool) (gone []*known) {
	isListedAsBefore := p.listedAsBefore()
	for _, k := range p.index.items {
		mayBeMounting := k.lot != nil && p.setStones != nil
		switch {
		case k.claimed || k.State != book.InStock || k.Layout == "" || !layouts[k.Layout]:
		case mayBeMounting, isListedAsBefore[k]:
		case p.invoice != invoice{} && !k.invoice().is(p.invoice):
			p.Partial = true
		default:
			gone = append(gone, k)
		}
	}
	if len(gone) > goneForEachRow*(len(p.matches)+p.list.Preview.BadCount+p.list.Preview.Skipped) { // the skipped rows include those with quantity 0
		p.Partial = true
		return nil
	}
	return gone
}

// listedAsBefore returns the stones that a row may still describe as what they were cut from, or still count with the
// parcel that they were part of.
func (p *Plan) listedAsBefore() map[*known]bool {
	found, grown := map[*known]bool{}, p.grownParcels()
	isListedThoughLeft := func(k *known) bool { return k.claimed && k.State == book.Left }
	mayCountMore := func(parcel *known) bool { return isListedThoughLeft(parcel) || grown[parcel.stockKey] }
	for _, k := range p.index.items {
		if isListedThoughLeft(k) {
			for _, made := range p.index.madeOf[k.ID] {
				found[made] = true
			}
		}
		if !k.claimed && k.lot == nil && slices.ContainsFunc(p.index.earlierParcels(k), mayCountMore) {
			found[k] = true
		}
	}
	return found
}

// grownParcels returns the stock keys of the rows that have more stones than their item.
func (p *Plan) grownParcels() map[string]bool {
	grown := map[string]bool{}
	for _, c := range p.Changed {
		if k := c.match.item; c.row.Register.Count > k.count {
			grown[k.stockKey] = true
		}
	}
	return grown
}

// answersFor reports whether the list counts all goods of a row. A list with one invoice counts only that invoice's goods.
func (p *Plan) answersFor(c *Change) bool {
	isOfOtherInvoice := func(k *known) bool { return !k.invoice().is(p.invoice) }
	return p.invoice == invoice{} || !isOfOtherInvoice(c.match.item) && !slices.ContainsFunc(c.stock, isOfOtherInvoice)
}

// mayHaveFewer reports whether a row counts the goods in stock, and has fewer. With another supplier or invoice, it may
// count a new delivery instead.
func (c *Change) mayHaveFewer() bool {
	isOtherPurchase := slices.ContainsFunc(c.Differences, func(d Difference) bool { return d.isOfSource() && d.Was != "" })
	hasFewerPieces := c.row.IsCounted && piecesOf(c.stock) > max(c.row.Register.Count, 1)
	return c.Doubt == "" && !isOtherPurchase && (c.Shortfall != nil || hasFewerPieces)
}

func piecesOf(items []*known) (count uint32) {
	for _, k := range items {
		count += k.count
	}
	return count
}

// saleKey names goods of this file by what outlasts the sale of a part.
func (p *Plan) saleKey(number string, k *known) string {
	product := k.ID
	if k.lot != nil {
		product = k.lot.product
	}
	return sourceOf(p.list) + " " + cmp.Or(stockKey(number), product.String())
}
