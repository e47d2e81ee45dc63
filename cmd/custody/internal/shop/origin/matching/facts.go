package matching

import (
	"encoding/binary"
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Form says what the figures of some Facts are about.
type Form uint8

// The forms.
const (
	// Rows are the rows of a request. They do not say how many pieces the goods are.
	Rows Form = iota
	Loose
	Pieces
)

// Facts describe goods.
type Facts struct {
	Form   Form
	Pieces uint32 // at least 1 if the form is Pieces
	Parts  []Part // exactly one if the form is Loose
	// Partial means that the goods may have further parts.
	Partial bool
	// SaidLoose marks Rows that describe their goods as loose stones.
	SaidLoose bool
}

// Part is a metal or a kind of stone. A zero value is not known, and agrees with every other value.
type Part struct {
	Material string // "gold", "diamond", "pearl", or the species of a gem
	Species  string // of a pearl
	IsMetal  bool
	Nature   custodyv1.Nature
	Fineness uint32 // in thousandths
	// Count and Micrograms are those of all pieces together. Metal has no count.
	Count      uint32
	Micrograms uint64
}

const pearl = "pearl"

// OfRegistration returns the facts of goods as they were registered.
func OfRegistration(r *custodyv1.ItemRegister) Facts {
	whole := rules.Registered(ledger.ItemID{}, r)
	return factsOf(whole, whole.Bill, r.GetBillIncomplete())
}

// OfSummary returns the facts of summarized goods.
func OfSummary(s *summary.Summary) Facts {
	var parts []rules.Matter
	for _, p := range s.Parts {
		if !p.Unlisted {
			parts = append(parts, p.Matter)
		}
	}
	if s.Matter.Form != custodyv1.Form_FORM_PIECE && len(parts) == 1 {
		return ofLoose(parts[0])
	}
	return factsOf(s.Matter, parts, len(parts) < len(s.Parts))
}

func ofLoose(m rules.Matter) Facts { return Facts{Form: Loose, Parts: []Part{partOf(m)}} }

func factsOf(whole rules.Matter, parts []rules.Matter, partial bool) Facts {
	if whole.Form != custodyv1.Form_FORM_PIECE {
		return ofLoose(whole)
	}
	f := Facts{Form: Pieces, Pieces: max(whole.Count, 1), Partial: partial}
	for _, m := range parts {
		if IsPrecious(m) { // two businesses rarely list the other parts alike
			f.Parts = append(f.Parts, partOf(m))
		}
	}
	return f
}

// IsPrecious reports whether matter is a precious metal, or a stone or pearl that is no imitation.
func IsPrecious(m rules.Matter) bool {
	if m.Material == custodyv1.Material_MATERIAL_METAL {
		main := provenance.MainMetal(m)
		return main != 0 && main <= custodyv1.Metal_METAL_RUTHENIUM
	}
	return telling.IsStone(m.Material) && m.Nature != custodyv1.Nature_NATURE_IMITATION
}

func partOf(m rules.Matter) Part {
	p := Part{Material: summary.MaterialOf(m), Nature: m.Nature, Count: m.Count, Micrograms: m.Mass}
	if m.Form == custodyv1.Form_FORM_SINGLE && m.Mass > 0 {
		p.Count = max(m.Count, 1)
	}
	switch {
	case m.Material == custodyv1.Material_MATERIAL_METAL:
		p.IsMetal, p.Count, p.Fineness = true, 0, m.Fineness/10
		for _, c := range m.Composition {
			if c.Metal == provenance.MainMetal(m) && m.Mass > 0 {
				p.Fineness = uint32(math.Round(1000 * float64(c.Micrograms) / float64(m.Mass)))
			}
		}
	case m.Material == custodyv1.Material_MATERIAL_PEARL:
		p.Species = m.Species
	case m.Species == "other":
		p.Material = "other gem"
	}
	return p
}

// OfRows returns the facts that the rows of a request give for one item.
func OfRows(parts ...Part) Facts { return Facts{Form: Rows, Parts: parts, Partial: true} }

// ParseRow reads the cells "Material" and "Quantity" of a request, such as "diamond" and "8 stones, 1.00 ct".
// A figure that cannot be read is not known.
func ParseRow(material, quantity string) Part {
	p := Part{Material: words.Lower(material)}
	if name, is := strings.CutPrefix(p.Material, inquiry.LabGrown); is {
		p.Material, p.Nature = name, custodyv1.Nature_NATURE_LAB_GROWN
	} else if name, is := strings.CutPrefix(p.Material, inquiry.Cultured); is {
		p.Material, p.Nature = name, custodyv1.Nature_NATURE_CULTURED
	} else if p.Material == "diamond" { // other stones without such a word may be composite, or of unknown nature
		p.Nature = custodyv1.Nature_NATURE_NATURAL
	}
	if species, is := strings.CutSuffix(p.Material, " "+pearl); is {
		p.Material, p.Species = pearl, species
	}
	_, p.IsMetal = words.Lookup[custodyv1.Metal](p.Material)

	if stones, weight, isCounted := strings.Cut(quantity, " stones, "); isCounted {
		if count, err := strconv.ParseUint(strings.ReplaceAll(stones, ",", ""), 10, 32); err == nil {
			p.Count = uint32(count)
		}
		quantity = weight
	}
	if mass, err := typedgoods.Weighed(quantity); err == nil {
		p.Micrograms = mass.GetMicrograms()
	}
	return p
}

// Stones returns the facts of the stones of a piece as they would be loose.
func (f Facts) Stones() (all []Facts) {
	for _, p := range f.Parts {
		if f.Form == Pieces && !p.IsMetal && p.Micrograms > 0 {
			all = append(all, Facts{Form: Loose, Parts: []Part{p}})
		}
	}
	return all
}

// String words the facts the same way for both sides: "1 piece: gold 750, 4.00 g; natural diamond, 2 stones, 0.02 ct".
func (f Facts) String() string {
	var parts []string
	for _, p := range f.Parts {
		parts = append(parts, p.String())
	}
	if f.SaidLoose {
		return "loose " + strings.Join(parts, "; ")
	}
	if f.Form != Pieces {
		return strings.Join(parts, "; ")
	}
	if f.Partial {
		parts = append(parts, "parts not listed")
	}
	return words.Join(": ", telling.Count(int(f.Pieces), "piece"), strings.Join(parts, "; "))
}

func (p Part) String() string {
	name, count, weighedAs := words.Join(" ", words.InFull(p.Nature), p.Species, p.Material), "", custodyv1.Material_MATERIAL_GEM
	if p.Fineness > 0 {
		name += fmt.Sprint(" ", p.Fineness)
	}
	if p.Count > 0 {
		count = telling.Count(int(p.Count), "stone")
	}
	if p.IsMetal {
		weighedAs = custodyv1.Material_MATERIAL_METAL
	}
	return words.Join(", ", name, count, telling.GoodsWeight(p.Micrograms, weighedAs))
}

// key is equal for equal facts.
func (f Facts) key() string {
	key := binary.AppendUvarint(strconv.AppendBool([]byte{byte(f.Form)}, f.Partial), uint64(f.Pieces))
	key = strconv.AppendBool(key, f.SaidLoose)
	for _, p := range f.Parts {
		key = append(key, p.Material+"\n"+p.Species+"\n"...)
		for _, figure := range [...]uint64{uint64(p.Nature), uint64(p.Fineness), uint64(p.Count), p.Micrograms} {
			key = binary.AppendUvarint(key, figure)
		}
	}
	return string(key)
}

// total adds up the parts of one material. A figure that one of the parts lacks is not known of the total either.
func (f Facts) total(material string) (sum Part, found bool) {
	for _, p := range f.Parts {
		switch {
		case p.Material != material:
		case !found:
			sum, found = p, true
		default:
			sum.Count, sum.Micrograms = sumIfKnown(sum.Count, p.Count), sumIfKnown(sum.Micrograms, p.Micrograms)
		}
	}
	return sum, found
}

func sumIfKnown[N uint32 | uint64](a, b N) N {
	if a == 0 || b == 0 {
		return 0
	}
	return a + b
}
