package released

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	plating      = "gold (possibly plating)"
	unlistedName = "parts not listed"
	otherSpecies = "other"
)

func goodsName(i *provenance.Item) string {
	if i.Matter.Form != custodyv1.Form_FORM_PIECE {
		return shortName(i.Parts()[0])
	}
	name := "piece of jewelry"
	if i.Matter.Count > 1 {
		name = fmt.Sprintf("%d equal pieces", i.Matter.Count)
	}
	if metals := metalsOf(i); len(metals) > 0 {
		name += ", " + alloyName(metals[0].Matter)
	}
	stones := stonesOf(i)
	if len(stones) > 0 {
		name += ", " + shortName(stones[0]) + inAll(i, stones[0].Matter)
	}
	if len(stones) > 1 {
		name += ", and other stones"
	}
	if i.Matter.Mass > 0 {
		name += "; gross weight " + tagWeight(i.Matter.Mass, custodyv1.Material_MATERIAL_METAL) + inAll(i, i.Matter)
	}
	return name
}

// inAll follows a weight that is of several equal pieces together.
func inAll(i *provenance.Item, weighed rules.Matter) string {
	if i.Matter.Form == custodyv1.Form_FORM_PIECE && i.Matter.Count > 1 && weighed.Mass > 0 {
		return " in all"
	}
	return ""
}

func partName(i *provenance.Item, part provenance.Part) string {
	name := shortName(part) + inAll(i, part.Matter)
	if mayBePlating(i, part) {
		name = plating + " of unknown fineness and weight"
	}
	return strings.Join(append([]string{name}, partNumbers(part)...), ", ")
}

// materialName gives a noun to what the record calls only "other" or by its species.
func materialName(m rules.Matter) string {
	switch {
	case isUnlisted(m):
		return unlistedName
	case m.Material == custodyv1.Material_MATERIAL_PEARL && m.Species != "":
		m.Species += " pearl"
	case m.Material == custodyv1.Material_MATERIAL_GEM && m.Species == "other":
		m.Species = "other gem"
	case m.Material == custodyv1.Material_MATERIAL_OTHER && m.Species == "":
		m.Species = "other material"
	}
	name := cmp.Or(optionalWord(m.Metal), m.Species, enumWord(m.Material))
	return phrase(optionalWord(m.Nature), optionalWord(m.Stage), name, unknownNature(m))
}

func shortName(part provenance.Part) string {
	m, d := part.Matter, description(part)
	if part.Unlisted {
		return unlistedName
	}
	weight := tagWeight(m.Mass, m.Material)
	if m.Mass == 0 {
		weight = "(" + weight + ")"
	}
	if m.Material == custodyv1.Material_MATERIAL_METAL {
		return phrase(alloyName(m), weight)
	}
	var count, nature string
	if m.Count > 1 {
		count = fmt.Sprint(m.Count)
		if m.CountBasis == custodyv1.CountBasis_COUNT_BASIS_ESTIMATED {
			count = "about " + count
		}
	}
	if m.Nature != custodyv1.Nature_NATURE_NATURAL {
		nature = optionalWord(m.Nature)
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
	return phrase(count, cut, nature, noun(m), unknownNature(m), weight, d.GetColour(), d.GetClarity(), grade(d))
}

func noun(m rules.Matter) string {
	switch {
	case isUnlisted(m):
		return unlistedName
	case m.Material == custodyv1.Material_MATERIAL_METAL:
		return metalName(mainMetal(m).Metal)
	case m.Material == custodyv1.Material_MATERIAL_GEM && m.Species == otherSpecies && m.Count > 1:
		return "other gems"
	case m.Material == custodyv1.Material_MATERIAL_GEM && m.Species == otherSpecies:
		return "other gem"
	case m.Material == custodyv1.Material_MATERIAL_GEM && m.Count > 1:
		return m.Species + " stones"
	case m.Material == custodyv1.Material_MATERIAL_GEM:
		return m.Species
	case isStone(m.Material) && m.Count > 1:
		return phrase(m.Species, enumWord(m.Material)+"s")
	}
	return phrase(m.Species, enumWord(m.Material))
}

var karats = map[uint64]int{333: 8, 375: 9, 416: 10, 417: 10, 583: 14, 585: 14, 750: 18, 875: 21, 916: 22, 917: 22, 999: 24, 1000: 24}

func alloyName(m rules.Matter) string {
	main := mainMetal(m)
	fineness := thousandths(main.Micrograms, m.Mass)
	if m.Metal != 0 {
		fineness = thousandths(uint64(m.Fineness), 10_000)
	}
	switch {
	case m.Metal > custodyv1.Metal_METAL_RUTHENIUM: // base metal has no fineness
	case m.Metal != 0 && m.Fineness == 0:
		return enumWord(m.Metal) + " of unknown fineness"
	case main.Metal == custodyv1.Metal_METAL_GOLD && karats[fineness] > 0:
		return fmt.Sprintf("%d k gold", karats[fineness])
	case fineness < 1000:
		return fmt.Sprintf("%s %d", metalName(main.Metal), fineness)
	}
	return metalName(main.Metal)
}

func metalName(metal custodyv1.Metal) string {
	if metal == custodyv1.Metal_METAL_OTHER {
		return "base metal"
	}
	return enumWord(metal)
}

func mayBePlating(item *provenance.Item, part provenance.Part) bool {
	isOther := func(p provenance.Part) bool { return mainMetal(p.Matter).Metal != custodyv1.Metal_METAL_GOLD }
	return isBareGold(part.Matter) && slices.ContainsFunc(metalsOf(item), isOther)
}

func isBareGold(m rules.Matter) bool {
	return m.Metal == custodyv1.Metal_METAL_GOLD && m.Fineness == 0 && m.Mass == 0
}

func mainMetal(m rules.Matter) (main rules.Constituent) {
	main.Metal = m.Metal
	for _, c := range m.Composition {
		if c.Metal == custodyv1.Metal_METAL_GOLD && thousandths(c.Micrograms, m.Mass) >= 333 {
			return c
		}
		if c.Micrograms > main.Micrograms {
			main = c
		}
	}
	return main
}

func stonesOf(item *provenance.Item) []provenance.Part {
	parts := slices.DeleteFunc(item.Parts(), func(p provenance.Part) bool { return !isStone(p.Matter.Material) })
	each := func(p provenance.Part) uint64 { return p.Matter.Mass / uint64(max(p.Matter.Count, 1)) }
	slices.SortStableFunc(parts, func(a, b provenance.Part) int { return cmp.Compare(each(b), each(a)) })
	return parts
}

func metalsOf(item *provenance.Item) []provenance.Part {
	parts := slices.DeleteFunc(item.Parts(), func(p provenance.Part) bool { return p.Matter.Material != custodyv1.Material_MATERIAL_METAL })
	rank := func(p provenance.Part) uint64 {
		if isBareGold(p.Matter) {
			return 0
		}
		return p.Matter.Mass + 1
	}
	slices.SortStableFunc(parts, func(a, b provenance.Part) int { return cmp.Compare(rank(b), rank(a)) })
	return parts
}

func description(part provenance.Part) *custodyv1.Description {
	if part.Unlisted {
		return nil
	}
	if part.Line == 0 {
		return part.Item.Description
	}
	// The rules keep no descriptions of a bill, so they are taken from the events that wrote it.
	piece, bill := part.Item, []*custodyv1.BillLine(nil)
	for _, e := range piece.Events {
		switch body := e.Body.(type) {
		case *custodyv1.ItemRegister:
			bill = append(bill, body.Bill...)
		case *custodyv1.Specify:
			bill = append(bill, body.Added...)
		case *custodyv1.Transform:
			if e == piece.MadeBy || body.Process == custodyv1.Process_PROCESS_REWORK && e.Named[0] == piece {
				bill = append(bill, body.Additions...)
			}
		}
	}
	inherited := len(piece.Lines) - len(bill) // from the equal pieces that this one was taken from
	if part.Line <= inherited {
		return description(provenance.Part{Item: piece.MadeBy.Named[0], Line: part.Line})
	}
	return bill[part.Line-inherited-1].Description
}

func ownNumbers(item *provenance.Item) (numbers []string) {
	if len(item.OutsideIDs) == 0 { // a stone may have been graded after it was registered
		return reportNumbers(item, 0)
	}
	for _, id := range item.OutsideIDs {
		if id.Struck == nil {
			numbers = addOnce(numbers, phrase(id.Issuer, id.Number))
		}
	}
	return numbers
}

func partNumbers(part provenance.Part) []string {
	switch {
	case part.Unlisted:
		return nil
	case part.Line == 0:
		return ownNumbers(part.Item)
	}
	return reportNumbers(part.Item, part.Line)
}

func reportNumbers(item *provenance.Item, line int) (numbers []string) {
	for _, a := range item.Attestations {
		b := a.Attest
		if b.Kind == custodyv1.DocumentKind_DOCUMENT_KIND_GRADING_REPORT && int(b.BillLine) == line && b.Number != "" && a.Stands() {
			numbers = addOnce(numbers, phrase(cmp.Or(b.Issuer, "report"), b.Number))
		}
	}
	return numbers
}

func isUnlisted(m rules.Matter) bool { return m.Material == 0 && m.Form == 0 }

func unknownNature(m rules.Matter) string {
	if m.NatureUnknown() {
		return "of unknown nature"
	}
	return ""
}

func isStone(m custodyv1.Material) bool {
	return m == custodyv1.Material_MATERIAL_DIAMOND || m == custodyv1.Material_MATERIAL_GEM || m == custodyv1.Material_MATERIAL_PEARL
}

func substance(m custodyv1.Material, metal custodyv1.Metal) string {
	return cmp.Or(optionalWord(metal), optionalWord(m), unlistedName)
}

func thousandths(part, whole uint64) uint64 { return (part*1000 + whole/2) / max(whole, 1) }

func grade(d *custodyv1.Description) string { return optionalWord(d.GetGrade()) }
