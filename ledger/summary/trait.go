package summary

import (
	"math/bits"
	"slices"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

type trait struct {
	field Field
	value string
}

// traits are the values of a part, or of an item as a whole.
type traits []trait

func (t traits) get(field Field) string {
	if at := slices.IndexFunc(t, func(x trait) bool { return x.field == field }); at >= 0 {
		return t[at].value
	}
	return ""
}

// has allows for the microgram that dividing a lot may round away.
func (t traits) has(field Field, value string) bool {
	own := t.get(field)
	if field == FieldWeight && own != "" && value != "" {
		return max(number(own), number(value))-min(number(own), number(value)) <= 1
	}
	return own == value
}

// equal reports whether two parts have the same values.
func (t traits) equal(other traits) bool {
	for n, own := range t {
		if own.value != other[n].value && (own.field != FieldWeight || !other.has(own.field, own.value)) {
			return false
		}
	}
	return true
}

func (t traits) hasMaterialOf(other traits) bool {
	return t.has(FieldMaterial, other.get(FieldMaterial))
}

func (t traits) changesTo(after traits) (list Changes) {
	material := t.get(FieldMaterial)
	for _, old := range t {
		if after.has(old.field, old.value) {
			continue
		}
		c := newChange(material, old.field, old.value, after.get(old.field))
		if !after.has(FieldMaterial, material) && c.Field != FieldMaterial && c.Field != FieldNature {
			c.Upgrade = false // silver 925 is not finer than gold 585
		}
		list = append(list, c)
	}
	return list
}

func partTraits(r provenance.Record) (list []traits) {
	if r.Matter.Form != custodyv1.Form_FORM_PIECE {
		return []traits{traitsOfPart(r, 0)}
	}
	for n := range r.Matter.Bill {
		list = append(list, traitsOfPart(r, n+1))
	}
	return list
}

// traitsOfPart returns the values of a line, from 1, or for 0 of loose goods.
func traitsOfPart(r provenance.Record, line int) traits {
	if line == 0 {
		return traitsOf(r.Matter, r.Description, 0)
	}
	return traitsOf(r.Matter.Bill[line-1], r.Lines[line-1], max(r.Matter.Count, 1))
}

// traitsOf returns the values of a line of so many equal pieces or, for 0 pieces, of loose goods.
func traitsOf(m rules.Matter, d *custodyv1.Description, pieces uint32) traits {
	var weight, total, stones uint64
	switch {
	case pieces > 0:
		weight = m.Mass / uint64(pieces)
		if m.Form == custodyv1.Form_FORM_SINGLE || m.Form == custodyv1.Form_FORM_COUNTED_PARCEL {
			stones = uint64(max(m.Count, 1) / pieces)
		}
	case m.Form == custodyv1.Form_FORM_BULK:
		total = m.Mass
	default:
		weight = m.Mass / uint64(max(m.Count, 1))
		if m.Count > 1 {
			total = m.Mass
		}
	}
	fineness := uint64(m.Fineness)
	var alloy []string
	for _, c := range m.Composition {
		if c.Metal == provenance.MainMetal(m) {
			high, low := bits.Mul64(min(c.Micrograms, m.Mass), 20_000)
			halves, _ := bits.Div64(high, low, max(m.Mass, 1))
			fineness = (halves + 1) / 2
		} else if c.Metal != custodyv1.Metal_METAL_OTHER {
			alloy = append(alloy, name(c.Metal))
		}
	}
	var species string
	if m.Material != custodyv1.Material_MATERIAL_GEM {
		species = m.Species
	}
	return slices.Concat(traits{
		{FieldMaterial, MaterialOf(m)},
		{FieldSpecies, species},
		{FieldNature, name(m.Nature)},
		{FieldStage, name(m.Stage)},
		{FieldFineness, decimal(fineness)},
		{FieldAlloy, strings.Join(alloy, " ")},
		{FieldWeight, decimal(weight)},
		{FieldTotalWeight, decimal(total)},
		{FieldStones, decimal(stones)},
		{FieldTreatments, strings.Join(without(m.Treatments, natureCodes[m.Nature]), " ")},
	}, descriptionTraits(d), originTraits(m.Origin))
}

func descriptionTraits(d *custodyv1.Description) traits {
	sides := []string{decimal(d.GetLengthUm()), decimal(d.GetWidthUm()), decimal(d.GetHeightUm())}
	return traits{
		{FieldColor, d.GetColour()},
		{FieldClarity, d.GetClarity()},
		{FieldCut, d.GetCut()},
		{FieldGrade, name(d.GetGrade())},
		{FieldShape, d.GetShape()},
		{FieldGrowth, name(d.GetGrowth())},
		{FieldSize, strings.Join(without(sides, ""), " ")},
		{FieldDepth, decimal(d.GetDepthPermyriad())},
		{FieldTable, decimal(d.GetTablePermyriad())},
	}
}

func originTraits(origin []rules.Component) traits {
	var kinds, countries, mines, producers, refiners, ownership []string
	for _, c := range origin {
		if c.Kind != custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN {
			kinds = union(kinds, name(c.Kind))
		}
		countries = union(countries, strings.Fields(c.Countries)...)
		mines = union(mines, c.Mine)
		producers = union(producers, c.Producer)
		refiners = union(refiners, strings.TrimSpace(c.Refiner+" "+c.RefinerID))
		ownership = union(ownership, name(c.StateOwnership))
	}
	return traits{
		{FieldOrigin, strings.Join(kinds, " ")},
		{FieldCountries, strings.Join(countries, " ")},
		{FieldMine, strings.Join(mines, "; ")},
		{FieldProducer, strings.Join(producers, "; ")},
		{FieldRefiner, strings.Join(refiners, "; ")},
		{FieldOwnership, strings.Join(ownership, " ")},
	}
}

func itemTraits(r provenance.Record) traits {
	m := r.Matter
	var numbers []string
	for _, id := range r.OutsideIDs {
		numbers = union(numbers, strings.TrimSpace(id.Issuer+" "+id.Number))
	}
	count := m.Count
	if m.Form != custodyv1.Form_FORM_BULK {
		count = max(count, 1)
	}
	var weight uint64
	var description *custodyv1.Description
	if m.Form == custodyv1.Form_FORM_PIECE {
		weight = m.Mass / uint64(count)
		description = r.Description
	}
	partsList := "complete"
	if m.Incomplete {
		partsList = "incomplete"
	}
	return append(traits{
		{FieldForm, name(m.Form)},
		{FieldCount, decimal(count)},
		{FieldWeight, decimal(weight)},
		{FieldPartsList, partsList},
		{FieldNumbers, strings.Join(numbers, "; ")},
		{FieldProcessedIn, r.ProcessedIn},
		{FieldCustomsOrigin, r.CustomsOrigin},
		{FieldExportedFrom, r.ExportedFrom},
		{FieldHSCode, r.HSCode},
		{FieldModel, name(m.Model)},
	}, descriptionTraits(description)...)
}

// decimal returns "" for 0, which stands for unknown.
func decimal[N uint32 | uint64](n N) string {
	if n == 0 {
		return ""
	}
	return strconv.FormatUint(uint64(n), 10)
}

// number is the inverse of decimal.
func number(value string) uint64 {
	n, _ := strconv.ParseUint(value, 10, 64)
	return n
}
