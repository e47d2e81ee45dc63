package declaration

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// goodsName describes an item, and gives the gross weight of a piece if that is known.
func goodsName(i *summary.Summary) string {
	name := telling.NameOf(i, "")
	if i.Matter.Form != custodyv1.Form_FORM_PIECE {
		return name
	}
	if i.Matter.Count > 1 {
		if stones := telling.StonesOf(i); len(stones) > 0 {
			stone := telling.PartNameOf(stones[0])
			name = strings.Replace(name, stone, stone+inAll(i, stones[0].Matter), 1)
		}
	}
	if i.Matter.Mass > 0 {
		name += "; gross weight " + telling.Tag{Scale: true}.Weight(i.Matter.Mass, custodyv1.Material_MATERIAL_METAL, 1) + inAll(i, i.Matter)
	}
	return name
}

// inAll follows a weight that is of several equal pieces together.
func inAll(i *summary.Summary, weighed rules.Matter) string {
	if i.Matter.Form == custodyv1.Form_FORM_PIECE && i.Matter.Count > 1 && weighed.Mass > 0 {
		return " in all"
	}
	return ""
}

func partName(i *summary.Summary, part summary.Part) string {
	name := telling.PartNameOf(part) + inAll(i, part.Matter)
	if telling.MayBePlatingOf(i, part) {
		name = telling.PossiblyPlating + " of unknown fineness and weight"
	}
	return strings.Join(append([]string{name}, telling.NumbersOf(part.Numbers)...), ", ")
}

// unweighedName is partName for a table whose key says what a missing weight means.
func unweighedName(i *summary.Summary, part summary.Part) string {
	name := telling.Tag{Terse: true}.PartName(part)
	if telling.MayBePlatingOf(i, part) {
		name = telling.PossiblyPlating
	}
	return strings.Join(append([]string{name}, telling.NumbersOf(part.Numbers)...), ", ")
}

// materialName gives a noun to what the record calls only "other" or by its species.
func materialName(m rules.Matter) string {
	switch {
	case m.Material == custodyv1.Material_MATERIAL_PEARL && m.Species != "":
		m.Species += " pearl"
	case m.Material == custodyv1.Material_MATERIAL_OTHER && m.Species == "":
		m.Species = "other material"
	}
	return telling.Material(m)
}

// plainGemName is materialName in a jeweler's words: a gem is polished unless it is called rough. It returns "" for
// other materials, since customs does ask whether a diamond is polished.
func plainGemName(m rules.Matter) string {
	if m.Material != custodyv1.Material_MATERIAL_GEM {
		return ""
	}
	if m.Stage == custodyv1.Stage_STAGE_POLISHED {
		m.Stage = 0
	}
	if m.Species == "other" {
		return materialName(m) + " (kind not recorded)"
	}
	return materialName(m)
}

// sayer says on whose word or copy an origin rests.
func (m *Material) sayer(declarant string) string {
	if m.word.Basis == provenance.BasisNone {
		return ""
	}
	who := telling.Seller
	if m.late {
		who = telling.Recorder
	} else if slices.Contains(m.sayers, declarant) {
		who = "the declarant"
		if slices.ContainsFunc(m.sayers, func(party string) bool { return party != declarant }) {
			who = "the declarant or another member"
		}
	}
	return telling.SayerOf(m.word, who)
}
