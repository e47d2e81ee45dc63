package papers

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/certificate"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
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
	if err != nil {
		return nil, err
	}
	locale, tags := s.core.Locale(), make([]certificate.Tag, len(lines))
	for i, l := range lines {
		title, err := paperTitle(l)
		if err != nil {
			return nil, err
		}
		tags[i] = certificate.Tag{StockNumber: words.OneLine(l.Stock), Name: title, Code: parse.TagCode(l.ID)}
		if r.WithPrice {
			tags[i].Price = locale.Money(l.Price.String())
		}
	}
	return tags, nil
}

// paperTitle is stock.Item.What for a paper, which describes one piece of a lot.
func paperTitle(l *stock.Item) (string, error) {
	l, err := l.ForPaper()
	if err != nil {
		return "", err
	}
	notes, err := l.ShopNotes()
	if err != nil {
		return "", err
	}
	return words.Join(", ", l.PaperName(), l.PieceSpecs(notes), notes.WeightCaveat()), nil
}

func (s *Service) linesInOrder(items []ledger.ItemID) (lines []*stock.Item, err error) {
	if len(items) > labelsMax {
		return nil, fault.New(LabelCount, "", "no tags were made: you chose %d items, and one printout takes 1 to %d", len(items), labelsMax)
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
