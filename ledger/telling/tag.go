package telling

import (
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Tag decides how names give weights. The zero Tag writes them as TagWeight does.
type Tag struct {
	Metal func(micrograms uint64) string // writes a known weight of anything but stones
	Total bool                           // the total weight of several stones is in ctw
	Terse bool                           // a name does not say that its weight is unknown
}

// Weight writes the weight of a number of things.
func (t Tag) Weight(micrograms uint64, m custodyv1.Material, count uint32) string {
	switch {
	case micrograms == 0:
	case !IsStone(m) && t.Metal != nil:
		return t.Metal(micrograms)
	case IsStone(m) && t.Total && count > 1:
		return TagWeight(micrograms, m) + "w"
	}
	return TagWeight(micrograms, m)
}

// PartName names a part. As in the trade, a stone is natural unless the name says otherwise.
func (t Tag) PartName(part summary.Part) string {
	m, d := part.Matter, part.Description
	if part.Unlisted {
		return unlistedName
	}
	var weight string
	if m.Mass > 0 {
		weight = t.Weight(m.Mass, m.Material, m.Count)
	} else if !t.Terse {
		weight = "(" + WeightUnknown + ")"
	}
	if m.Material == custodyv1.Material_MATERIAL_METAL {
		return phrase(AlloyName(m), weight)
	}
	var count, nature string
	if m.Count > 1 {
		count = Pieces(m)
	}
	if m.Nature != custodyv1.Nature_NATURE_NATURAL {
		nature = Declared(m.Nature)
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
	return phrase(count, cut, nature, Noun(m), unknownNature(m), weight, d.GetColour(), d.GetClarity(), Grade(d))
}
