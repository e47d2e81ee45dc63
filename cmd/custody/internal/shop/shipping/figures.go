package shipping

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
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
	// Figures are the karats and weights that the sender's book corrects. Name then says so, for earlier releases,
	// and PlainName does not.
	Figures   []book.Figure `json:"figures,omitzero"`
	PlainName string        `json:"plain_name,omitzero"`
}

func (s *Service) goodsOf(row *book.Row) lineGoods {
	g := lineGoods{Name: shortText(dealer.LineName(s.core, row), textBytesMax), Figures: s.core.Figures(row.ID)}
	if g.Figures != nil {
		g.PlainName = shortText(dealer.PaperName(s.core, row), textBytesMax)
	}
	return g
}

// verified returns received goods with safe text, and without the figures that no book could keep.
func (g lineGoods) verified() lineGoods {
	v := lineGoods{Name: shortText(g.Name, textBytesMax), PlainName: shortText(g.PlainName, textBytesMax)}
	for _, f := range g.Figures[:min(len(g.Figures), lineFiguresMax)] {
		if dealer.IsPlausible(f.Change) {
			v.Figures = append(v.Figures, f)
		}
	}
	return v
}

// listedLine returns the manifest's line for an offer; it is zero until the manifest has arrived.
func (s *Service) listedLine(item ledger.ItemID, offer *custodyv1.OpenOffer) (manifestLine, error) {
	var id ledger.EventID
	copy(id[:], offer.EventId)
	ref, err := s.ShipmentOf([]ledger.ItemID{item}, id)
	if ref == nil || err != nil {
		return manifestLine{}, err
	}
	m, err := s.manifestOf(ref.ID)
	return m.byOffer()[id], err
}

func (l manifestLine) warnOfFigures(p *dealer.Plan) {
	if c := dealer.FigureConcern(l.Figures); c.Changes != nil {
		p.Warn(dealer.Warning{
			Code: dealer.GoodsInDoubt, Routine: true, Concern: &c,
			Message: p.Line.Title() + ": the sender corrects the record: " + telling.Correction(c) + ". Your book will keep that.",
		})
	}
}

// adopted is a sender's figure as a correction of the receiver's item.
type adopted struct {
	book.Correction
	item ledger.ItemID
}

func (a adopted) note() book.Note { return a.Note(a.item) }

// adoptFigures returns the corrections for the figures of an accepted line. It leaves out those about other goods.
func (s *Service) adoptFigures(o *book.Offer, figures []book.Figure) (list []adopted, err error) {
	if figures == nil || o.Mode == custodyv1.Mode_MODE_RETURN {
		return nil, nil
	}
	offered := wire.ItemID(o.Item.Item)
	rows, rowsErr := s.book.Rows(book.WithID(offered))
	numbers, err := s.book.LineNumbers()
	if err := cmp.Or(rowsErr, err); err != nil {
		return nil, err
	}
	received := []ledger.ItemID{o.Received}
	if len(rows) > 0 && o.Received == offered {
		received = s.core.WithParts(rows[0].Copy, 0).Items()
	}
	for _, f := range figures {
		isPart := f.Item == offered && o.Received != offered // of a lot, so its weights are others
		if isPart {
			f.Item = o.Received
		}
		if !slices.Contains(received, f.Item) || f.Field == summary.FieldWeight && (isPart || f.Of == "") {
			continue
		}
		c := book.Correction{Change: f.Change, Size: s.core.Synced()}
		if f.Line > 0 {
			c.Line = numbers.Removed(f.Item).Stable(f.Line)
		}
		list = append(list, adopted{c, f.Item})
	}
	return list, nil
}
