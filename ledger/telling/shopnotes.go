package telling

import (
	"cmp"
	"fmt"

	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// ShopNotes is what a shop's book says of goods, and the ledger cannot record. Its methods word goods for a paper.
// With the zero value, they say what the record alone supports.
type ShopNotes struct {
	Gold  Layer // the word for gold that may be plating
	Oiled bool  // the filler of a stone is oil, and not resin

	PlatingKarat      int  // of the gold on the surface; 0 if it is not known
	ApproximateStones bool // a weight of stones was given as a fraction, or as approximate
	ApproximateItem   bool // the weight of the whole item or of its metal was given as approximate

	plated uint32 // has a bit for each metal that the goods are plated with
}

// WithPlating returns the notes with a further metal that the goods are plated with.
func (n ShopNotes) WithPlating(metal custodyv1.Metal) ShopNotes {
	if isPrecious(metal) {
		n.plated |= 1 << metal
	}
	return n
}

// Platings lists the metals that the goods are said to be plated with.
func (n ShopNotes) Platings() (metals []custodyv1.Metal) {
	for metal := custodyv1.Metal_METAL_GOLD; isPrecious(metal); metal++ {
		if n.isPlatedWith(metal) {
			metals = append(metals, metal)
		}
	}
	return metals
}

func (n ShopNotes) isPlatedWith(metal custodyv1.Metal) bool {
	return isPrecious(metal) && n.plated&(1<<metal) != 0
}

// PlatedWith words a plating as an adjective: "rhodium plated", "14K gold filled".
func (n ShopNotes) PlatedWith(metal custodyv1.Metal) string {
	if metal == custodyv1.Metal_METAL_GOLD {
		return n.withKarat(string(cmp.Or(n.Gold, Plated)))
	}
	return joinWords(vocabulary.Word(metal), wordPlated)
}

// PlatingName words a plating as a material: "rhodium plating", "gold-filled layer".
func (n ShopNotes) PlatingName(metal custodyv1.Metal) string {
	if metal == custodyv1.Metal_METAL_GOLD {
		return n.withKarat(cmp.Or(n.Gold, Plated).Noun())
	}
	return joinWords(vocabulary.Word(metal), wordPlating)
}

// withKarat puts the karat before the words for a surface of gold (16 CFR 23.3).
func (n ShopNotes) withKarat(gold string) string {
	if n.PlatingKarat == 0 {
		return gold
	}
	return fmt.Sprintf("%dK %s", n.PlatingKarat, gold)
}

// WeightCaveat says which weights are not exact: "stone weight approximate". It returns "" if the notes doubt none.
func (n ShopNotes) WeightCaveat() string {
	var caveats []string
	if n.ApproximateStones {
		caveats = append(caveats, wordsApproximateStones)
	}
	if n.ApproximateItem {
		caveats = append(caveats, wordsApproximateItem)
	}
	return joinCommas(caveats)
}

func isPrecious(metal custodyv1.Metal) bool {
	return metal >= custodyv1.Metal_METAL_GOLD && metal <= custodyv1.Metal_METAL_RUTHENIUM
}
