package telling

import (
	"cmp"

	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Tag decides how names give weights. The zero Tag writes them as TagWeight does.
type Tag struct {
	Metal func(micrograms uint64) string // writes a known weight of anything but stones
	Total bool                           // the total weight of several stones is in ctw
	Scale bool                           // weights are as ScaleWeight writes them, for a paper
	Terse bool                           // a name does not say that its weight is unknown
	Layer Layer                          // stands in for Notes.Gold
	Notes ShopNotes
}

// ShopNotes returns Notes, completed by Layer.
func (t Tag) ShopNotes() ShopNotes {
	t.Notes.Gold = cmp.Or(t.Notes.Gold, t.Layer)
	return t.Notes
}

// Weight writes the weight of a number of things.
func (t Tag) Weight(micrograms uint64, m custodyv1.Material, count uint32) string {
	write := TagWeight
	if t.Scale && (IsStone(m) || TroyWeight(micrograms) == "") {
		write = ScaleWeight
	}
	switch {
	case micrograms == 0:
	case !IsStone(m) && t.Metal != nil:
		return t.Metal(micrograms)
	case IsStone(m) && t.Total && count > 1:
		return write(micrograms, m) + "w"
	}
	return write(micrograms, m)
}

// IsUncounted reports whether matter is stones that nobody counted. There may be one stone or many.
func IsUncounted(m rules.Matter) bool {
	return IsStone(m.Material) && m.Form == custodyv1.Form_FORM_BULK
}

// WeightOf writes the known weight of a part, so that no reader takes the weight of several stones for that of one.
// The weight of uncounted stones always says that it is a total. That of counted stones says so on a paper.
func (t Tag) WeightOf(m rules.Matter) string {
	const several = 2
	isCounted := IsStone(m.Material) && m.Count > 1
	switch {
	case isCounted && t.Total, IsUncounted(m) && t.Total && t.Terse: // a price tag has room only for "ctw"
		return t.Weight(m.Mass, m.Material, several)
	case isCounted && t.Scale, IsUncounted(m):
		return t.Weight(m.Mass, m.Material, 1) + " " + TotalWeight
	}
	return t.Weight(m.Mass, m.Material, 1)
}

// TotalWeight follows the weight of several stones.
const TotalWeight = "total weight"

// PartName names a part. As in the trade, a stone is natural unless the name says otherwise.
func (t Tag) PartName(part summary.Part) string {
	m, d := part.Matter, part.Description
	if part.Unlisted {
		return unlistedName
	}
	var weight string
	if m.Mass > 0 {
		weight = t.WeightOf(m)
	} else if !t.Terse {
		weight = "(" + WeightUnknown + ")"
	}
	if m.Material == custodyv1.Material_MATERIAL_METAL {
		return joinWords(AlloyName(m), weight)
	}
	var count string
	if m.Count > 1 {
		count = Pieces(m)
	}
	cut := d.GetShape()
	switch {
	case m.Stage == custodyv1.Stage_STAGE_ROUGH:
		cut = "rough"
	case cut == "emerald" || cut == "rose":
		cut += "-cut"
	case cut == "other":
		cut = ""
	}
	return joinWords(count, cut, QualifiedNoun(m), weight, d.GetColour(), d.GetClarity(), Grade(d))
}
