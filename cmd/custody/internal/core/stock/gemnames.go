package stock

import (
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// The ledger calls a gem that its vocabulary lacks "other", and the book has the shop's name for it, such as larimar.
// Text for people uses those names. JSON and exports keep the ledger's species, which other programs rely on.

// NamedGoods returns Goods with the shop's names of gems.
func (item *Item) NamedGoods() Goods {
	return Goods{item.gemNamesOf(item.ID).Goods(item.Goods.ItemRegister)}
}

// NamedSummary returns a summary of the item with the shop's names of gems.
func (item *Item) NamedSummary(s *Summary) *summary.Summary {
	named, _ := item.GemNames().Summary(s.Summary)
	return named
}

// NamedGems lists the names that hold for the item's gems, each once and with its nature.
func (item *Item) NamedGems() string {
	names := item.GemNames()
	if names == nil {
		return ""
	}
	_, given := names.Summary(item.outline(item.recordedParts()))
	return strings.Join(given, " and ")
}

// GemNames returns the shop's names of the gems in the item and in all that is set in it.
func (item *Item) GemNames() (names format.GemNames) {
	for record := range eachRecord(item.recordedParts()) {
		names = append(names, item.gemNamesOf(record.ID).In(record.Goods)...)
	}
	return names
}

// gemNamesOf takes the id of the item itself, or of an item that is set in it.
func (item *Item) gemNamesOf(id ledger.ItemID) format.GemNames {
	if id == item.ID {
		return format.GemNamesIn(item.Details)
	}
	if item.paper != nil {
		return format.GemNamesIn(item.paper.notes[id].Details)
	}
	private, _ := item.builder.Book.PrivateOf(id) // on the shop's own screen, the ledger's species stands
	return format.GemNamesIn(private.Details)
}
