package papers

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/report/certificate"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// TagsRequest asks for tags of some items or, without any, of the stock that has all words of Search.
type TagsRequest struct {
	Items     []ledger.ItemID
	Search    string
	WithPrice bool
}

// Tags returns tags for certificate.Tags. It needs neither the key nor a node.
func (s *Service) Tags(r TagsRequest) ([]certificate.Tag, error) {
	var lines []*stock.Item
	var err error
	if len(r.Items) > 0 {
		lines, err = s.linesInOrder(r.Items)
	} else {
		lines, err = s.linesToLabel(LabelsRequest{Search: r.Search})
	}
	locale, tags := s.core.Locale(), make([]certificate.Tag, len(lines))
	for i, l := range lines {
		tags[i] = certificate.Tag{StockNumber: words.OneLine(l.Stock), Name: s.paperTitle(l), Code: parse.TagCode(l.ID)}
		if r.WithPrice {
			tags[i].Price = locale.Money(l.Price.String())
		}
	}
	return tags, err
}

// paperTitle is Line.What for a paper, which describes one piece of a lot.
func (s *Service) paperTitle(l *stock.Item) string {
	l = s.withGoods(l)
	return words.Join(", ", stock.PaperName(s.core.Stock, &l.Row), s.pieceSpecs(l))
}

func (s *Service) pieceSpecs(l *stock.Item) string {
	l = s.withGoods(l)
	tag := telling.Tag{Scale: true}
	g := stock.NamedGoods(&l.Row)
	if g.GetForm() == custodyv1.Form_FORM_PART && g.Count > 1 {
		lot := summary.Summary{Matter: telling.MatterOf(g)}
		return tag.PartName(summary.Part{Matter: lot.OnePiece().Matter, Description: g.Description})
	}
	if g.GetForm() == custodyv1.Form_FORM_PIECE && g.Count > 1 && len(l.View.GetMatter().GetChildren()) == 0 {
		return format.PieceSpecs(g, l.Name+"\n"+l.Details, tag)
	}
	return s.core.Stock.SpecsIn(l, tag)
}

// withGoods adds to a brief line what the book has on its goods. If that cannot be read, the line's own words hold.
func (s *Service) withGoods(l *stock.Item) *stock.Item {
	if l.Goods == nil {
		if rows, _ := s.book.Rows(book.WithID(l.ID)); len(rows) == 1 {
			return &stock.Item{Row: *rows[0]}
		}
	}
	return l
}

func (s *Service) linesInOrder(items []ledger.ItemID) (lines []*stock.Item, err error) {
	if len(items) > labelsMax {
		return nil, fault.New(LabelCount, "", "that makes %d tags: expected 1 to %d", len(items), labelsMax)
	}
	found, err := s.core.Stock.Items(book.WithID(items...).Brief())
	if err != nil {
		return nil, err
	}
	byID := map[ledger.ItemID]*stock.Item{}
	for _, l := range found {
		byID[l.ID] = l
	}
	for _, id := range items {
		if lines = append(lines, byID[id]); byID[id] == nil {
			return nil, fault.New(business.UnknownItem, "", "%w: %s is not among your goods", business.ErrUnknown, id)
		}
	}
	return lines, nil
}

// Stationery reads a name for certificate.ParseStationery. Without one it returns the sheet of the business's country.
func (s *Service) Stationery(name string) (certificate.Stationery, error) {
	if name == "" {
		name = string(s.core.Locale().Paper())
	}
	on, err := certificate.ParseStationery(name)
	return on, fault.At("paper", err)
}
