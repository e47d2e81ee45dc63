package stock

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// ShopNotes returns what the book says of the item and the ledger cannot record, such as a plating. It includes the
// notes of all that is set in the item.
func (item *Item) ShopNotes() (telling.ShopNotes, error) {
	item, err := item.ForPaper()
	if err != nil {
		return telling.ShopNotes{}, err
	}
	notes := format.ShopNotesIn(item.Name, item.Details)
	if notes.Oiled && item.builder != nil && item.builder.Book.HasLostLine(item.ID) { // the oiled stone may have been replaced
		notes.Oiled = false
	}
	for record := range eachRecord(item.recordedParts()) {
		if record.ID == item.ID || item.builder == nil {
			continue
		}
		private := item.paper.notes[record.ID]
		ofPart := format.ShopNotesIn(private.Name, private.Details)
		notes.Oiled = notes.Oiled || ofPart.Oiled
		if telling.IsStone(record.Goods.GetMaterial()) { // its notes may describe the piece that it was taken from
			continue
		}
		notes.Gold = cmp.Or(notes.Gold, ofPart.Gold)
		for _, metal := range ofPart.Platings() {
			notes = notes.WithPlating(metal)
		}
	}
	return notes, nil
}

// NameWithPlatings returns PaperName, followed by the platings that the name does not mention. The name is all that a
// buyer's book gets of the seller's notes.
func (item *Item) NameWithPlatings(notes telling.ShopNotes) string {
	name := item.PaperName()
	if notes == (telling.ShopNotes{}) {
		return name
	}
	goods := item.materials()
	mentioned := format.ShopNotesIn(name).PlatingsOf(goods)
	var missing []string
	for _, metal := range notes.PlatingsOf(goods) {
		if !slices.Contains(mentioned, metal) {
			missing = append(missing, notes.PlatedWith(metal))
		}
	}
	if missing == nil {
		return name
	}
	return cmp.Or(name, "piece") + ", " + words.Join(", ", missing...)
}

// PaperDescription returns the Description with the shop's names of gems, with each plating of the notes named as a
// plating, and with a paper's names of silver and platinum. It returns "" if no metal of the record needs another name.
func (item *Item) PaperDescription(notes telling.ShopNotes) string {
	item = item.WithGoods()
	if item.Goods.ItemRegister == nil {
		return ""
	}
	goods := item.materials()
	isRenamed := false
	description := item.descriptionWith(telling.Tag{}, func(line rules.Matter) string {
		name := format.PaperAlloyName(line, telling.Tag{})
		if notes.IsPlating(goods, summary.Part{Matter: line}) {
			name = notes.PlatingName(line.Metal)
		}
		isRenamed = isRenamed || name != ""
		return name
	})
	if !isRenamed {
		return ""
	}
	return description
}

// materials returns the outline of the goods as the book corrects them.
func (item *Item) materials() *summary.Summary {
	item = item.WithGoods()
	return item.outline(item.correctedParts())
}
