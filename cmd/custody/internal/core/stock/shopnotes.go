package stock

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// ShopNotes returns what the book says of the item and the ledger cannot record, such as a plating. It includes the
// notes of all that is set in the item.
func (item *Item) ShopNotes() (telling.ShopNotes, error) {
	item, err := item.ForPaper()
	if err != nil {
		return telling.ShopNotes{}, err
	}
	notes := format.ShopNotesIn(item.Name, item.Details)
	isWeighedStone := telling.IsStone(item.Goods.GetMaterial()) && item.Goods.GetMass().GetBasis() == custodyv1.MassBasis_MASS_BASIS_WEIGHED
	if isWeighedStone { // the scale has replaced the listed weight, but papers still print the name
		notes.ApproximateStones = parse.HasApproximateCarats(item.Name)
	}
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
		isWeighed := record.Goods.GetMass().GetBasis() == custodyv1.MassBasis_MASS_BASIS_WEIGHED
		notes.ApproximateStones = notes.ApproximateStones || ofPart.ApproximateStones && !(isWeighed && telling.IsStone(record.Goods.GetMaterial()))
		if telling.IsStone(record.Goods.GetMaterial()) { // its notes may describe the piece that it was taken from
			continue
		}
		notes.ApproximateItem = notes.ApproximateItem || ofPart.ApproximateItem && !isWeighed
		switch {
		case !hasGoldPlating(notes):
			notes.PlatingKarat = ofPart.PlatingKarat
		case hasGoldPlating(ofPart) && ofPart.PlatingKarat != notes.PlatingKarat: // no karat is true of all the gold
			notes.PlatingKarat = 0
		}
		notes.Gold = cmp.Or(notes.Gold, ofPart.Gold)
		for _, metal := range ofPart.Platings() {
			notes = notes.WithPlating(metal)
		}
	}
	return notes, nil
}

func hasGoldPlating(notes telling.ShopNotes) bool {
	return notes.Gold != "" || slices.Contains(notes.Platings(), custodyv1.Metal_METAL_GOLD)
}

// NameWithNotes returns PaperName, followed by the platings that the name does not give in full, and by the caveat on
// weights. The name is all that a buyer's book gets of the seller's notes.
func (item *Item) NameWithNotes(notes telling.ShopNotes) string {
	name := item.PaperName()
	if notes == (telling.ShopNotes{}) {
		return name
	}
	goods := item.materials()
	inName := format.ShopNotesIn(name)
	mentioned := inName.PlatingsOf(goods)
	var missing []string
	for _, metal := range notes.PlatingsOf(goods) {
		lacksKarat := metal == custodyv1.Metal_METAL_GOLD && notes.PlatingKarat != 0 && inName.PlatingKarat == 0
		if lacksKarat || !slices.Contains(mentioned, metal) {
			missing = append(missing, notes.PlatedWith(metal))
		}
	}
	if caveat := notes.WeightCaveat(); caveat != "" {
		missing = append(missing, caveat)
	}
	if missing == nil {
		return name
	}
	if name == "" && telling.IsStone(goods.Matter.Material) {
		name = telling.QualifiedNoun(telling.MatterOf(item.WithGoods().NamedGoods().ItemRegister))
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

// materials returns the outline of the goods.
func (item *Item) materials() *summary.Summary {
	item = item.WithGoods()
	return item.outline(item.recordedParts())
}
