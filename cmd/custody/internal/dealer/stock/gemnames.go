package stock

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// NamedGoods returns a row's goods with the shop's words for other gems and its Figures, for printing.
func NamedGoods(row *book.Row) *custodyv1.ItemRegister {
	return format.GemNamesIn(row.Details).Goods(CorrectedGoods(row))
}

// GemNames returns the names of the gems in an item and in all that is set in it.
func (s *Service) GemNames(item book.Copy) (names format.GemNames) {
	for _, id := range s.records.WithParts(item, 0).Items() {
		names = append(names, s.gemNamesOf(id)...)
	}
	return names
}

// NamedGems lists the names that hold for a row's gems, each once and with its nature.
func NamedGems(s *Service, row *book.Row) string {
	var goods summary.Summary
	for open := []*records.Record{s.records.WithParts(row.Copy, 0)}; len(open) > 0; open = append(open[1:], open[0].Parts...) {
		goods.Parts = slices.Grow(goods.Parts, 1+len(open[0].Goods.GetBill()))
		goods.Parts = append(goods.Parts, summary.Part{Matter: telling.MatterOf(open[0].Goods)})
		for _, line := range open[0].Goods.GetBill() {
			goods.Parts = append(goods.Parts, summary.Part{Matter: telling.MatterOf(line)})
		}
	}
	if !slices.ContainsFunc(goods.Parts, func(p summary.Part) bool { return p.Matter.Species == "other" }) {
		return ""
	}
	_, given := s.GemNames(row.Copy).Summary(&goods)
	return strings.Join(given, " and ")
}

func (s *Service) gemNamesOf(item ledger.ItemID) format.GemNames {
	private, _ := s.Book.PrivateOf(item) // the ledger's word holds without them
	return format.GemNamesIn(private.Details)
}

// nameGems gives the parts of an item their names.
func (s *Service) nameGems(parts []*records.Record) {
	for _, part := range parts {
		part.Goods = s.gemNamesOf(part.ID).Goods(part.Goods)
		s.nameGems(part.Parts)
	}
}
