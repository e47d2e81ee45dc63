package shipping

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/unrecorded"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// A karat or weight that only the sender's book corrects travels in the manifest, and becomes the receiver's correction.

// lineGoods is what the sender says of a line's goods. A revision may replace it.
type lineGoods struct {
	Name string `json:"name,omitzero"`
	// Figures are the karats and weights that the sender's book corrects. Name then says so, as in all stored mail,
	// and PlainName does not.
	Figures   []book.Figure `json:"figures,omitzero"`
	PlainName string        `json:"plain_name,omitzero"`
}

func (s *Shipments) goodsOf(item *stock.Item) (lineGoods, error) {
	item, err := item.ForPaper()
	if err != nil {
		return lineGoods{}, err
	}
	notes, err := item.ShopNotes()
	if err != nil {
		return lineGoods{}, err
	}
	g := lineGoods{Name: shortText(item.InvoiceName(notes), textBytesMax), Figures: item.Figures}
	if g.Figures != nil {
		g.PlainName = shortText(item.NameWithNotes(notes), textBytesMax)
	}
	return g, nil
}

// verified returns received goods with safe text, and without the figures that no book could keep.
func (g lineGoods) verified() lineGoods {
	v := lineGoods{Name: shortText(g.Name, textBytesMax), PlainName: shortText(g.PlainName, textBytesMax)}
	for _, f := range g.Figures[:min(len(g.Figures), lineFiguresMax)] {
		if unrecorded.IsPlausible(f.Change) {
			v.Figures = append(v.Figures, f)
		}
	}
	return v
}

// listedLine returns the manifest's line for an offer; it is zero until the manifest has arrived.
func (s *Shipments) listedLine(item ledger.ItemID, offer *custodyv1.OpenOffer) (manifestLine, error) {
	var id ledger.EventID
	copy(id[:], offer.EventId)
	ref, err := s.ShipmentOf([]ledger.ItemID{item}, id)
	if ref == nil || err != nil {
		return manifestLine{}, err
	}
	m, err := s.manifestOf(ref.ID)
	return m.byOffer()[id], err
}

func (l manifestLine) warnOfFigures(p *planning.Plan) {
	if c := unrecorded.FigureConcern(l.Figures); c.Changes != nil {
		p.Warnings = slices.DeleteFunc(p.Warnings, func(w business.Warning) bool { // the same news, without its source
			return w.Concern != nil && w.Concern.Code == c.Code && slices.Contains(c.Changes, w.Concern.Changes[0])
		})
		p.Warn(business.Warning{
			Code: planning.GoodsInDoubt, Routine: true, Concern: &c,
			Message: p.Goods.Title() + ": the sender corrects the record: " + telling.Correction(c) + ". Your book will keep that.",
		})
	}
}

func (m *manifest) hasFigures() bool {
	return slices.ContainsFunc(m.Lines, func(l manifestLine) bool { return l.Figures != nil })
}

// corrections are those of a book, by item.
type corrections = map[ledger.ItemID][]book.Correction

func hasAnyFrom(kept corrections, sender ledger.PartyID) bool {
	for _, list := range kept {
		if slices.ContainsFunc(list, func(c book.Correction) bool { return c.From == sender }) {
			return true
		}
	}
	return false
}

// CorrectOffered adopts the figures of the open offers to the business into kept. The book stores them only on acceptance.
func (s *Shipments) CorrectOffered(kept map[ledger.ItemID][]book.Correction) error {
	offers, err := s.book.UnansweredOffers(revisionNote.Kind())
	offers = slices.DeleteFunc(offers, func(o *book.Offer) bool { return !s.core.IsMe(o.To) || !o.Missed.IsZero() || !s.needsManifest(o) })
	lines := map[string]map[ledger.EventID]manifestLine{}
	for _, o := range offers {
		if lines[o.Shipment] == nil {
			m, err := s.manifestOf(o.Shipment)
			if err != nil {
				return err
			}
			lines[o.Shipment] = m.byOffer()
		}
		if l, isListed := lines[o.Shipment][o.Event.ID]; isListed {
			if _, err := s.adoptFigures(kept, o, l.Figures); err != nil {
				return err
			}
		}
	}
	return err
}

// adoptFigures replaces in kept what a sender has said of a line's goods, and returns the notes that do so in the book.
// It leaves out figures about other goods, and those that the business has corrected itself since the offer.
func (s *Shipments) adoptFigures(kept corrections, o *book.Offer, figures []book.Figure) (notes []book.Note, err error) {
	sender := o.Event.Party
	if o.Mode == custodyv1.Mode_MODE_RETURN || figures == nil && !hasAnyFrom(kept, sender) {
		return nil, nil
	}
	offered := wire.ItemID(o.Item.Item)
	rows, rowsErr := s.book.Rows(book.WithID(offered))
	numbers, err := s.book.LineNumbers()
	if err := cmp.Or(rowsErr, err); err != nil {
		return nil, err
	}
	item, size := offered, o.Entry
	if o.Received != (ledger.ItemID{}) {
		item, size = o.Received, s.core.Synced()
	}
	goods := []ledger.ItemID{item}
	if len(rows) > 0 && item == offered {
		whole, err := s.core.Records.WithParts(rows[0].Copy, 0)
		if err != nil {
			return nil, err
		}
		goods = whole.Items()
	}
	for _, id := range goods {
		earlier := kept[id]
		delete(kept, id)
		for _, c := range earlier {
			if note := c.Note(id); c.From == sender {
				notes = append(notes, note.Slot().Note(""))
			} else {
				kept[id] = append(kept[id], c)
			}
		}
	}
	for _, f := range figures {
		isPart := f.Item == offered && item != offered // of a lot, so its weights are others
		if isPart {
			f.Item = item
		}
		if !slices.Contains(goods, f.Item) || f.Field == summary.FieldWeight && (isPart || f.Of == "") {
			continue
		}
		c := book.Correction{Change: f.Change, Size: size, From: sender}
		if f.Line > 0 {
			c.Line = numbers.Removed(f.Item).Stable(f.Line)
		}
		note := c.Note(f.Item)
		isSame := func(other book.Correction) bool { return other.Note(f.Item).Subject == note.Subject }
		isOwn := func(other book.Correction) bool {
			return isSame(other) && other.From == ledger.PartyID{} && other.Size > o.Entry
		}
		if !slices.ContainsFunc(kept[f.Item], isOwn) {
			kept[f.Item] = append(slices.DeleteFunc(kept[f.Item], isSame), c)
			notes = append(notes, note)
		}
	}
	return notes, nil
}
