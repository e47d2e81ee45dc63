package origin

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// OriginShares says how much of each material that the business owns has a known origin. It has the weights of
// a declaration of the whole stock.
type OriginShares struct {
	Materials  []*MaterialShares // by name
	Items      int
	WithGaps   []ledger.ItemID // the origin of some material is unknown or disputed; in no order
	Incomplete int             // items whose list of parts is incomplete; nothing is known of the rest
	NotChecked int             // items whose latest record has not been read
}

// Known counts the items with an undisputed origin for every material.
func (s *OriginShares) Known() int { return s.Items - len(s.WithGaps) }

// MaterialShares divides one material by how well its origin is known.
type MaterialShares struct {
	Material string
	Shares   [declaration.KnowledgeCount]OriginShare
	ToAsk    int // items about whose unknown origin a supplier can be asked
	// MayBeNaturalDiamond is true of natural diamonds, and of diamonds of unknown nature.
	MayBeNaturalDiamond bool
	Russian             int // items in which a recorded origin of the material names Russia

	unit custodyv1.Material
}

// OriginShare is a sum of weights. Parts that nobody weighed are counted, and are in no sum.
type OriginShare struct {
	Micrograms uint64
	Unweighed  int
}

// Total adds up the shares.
func (m *MaterialShares) Total() (total OriginShare) {
	for _, s := range m.Shares {
		total.Micrograms = provenance.Sum(total.Micrograms, s.Micrograms)
		total.Unweighed += s.Unweighed
	}
	return total
}

// CountsFineContent reports whether the material is a metal, of which only parts with a known fineness are in the sums.
func (m *MaterialShares) CountsFineContent() bool { return m.unit == custodyv1.Material_MATERIAL_METAL }

// Weight writes a mass in the material's unit.
func (m *MaterialShares) Weight(micrograms uint64, tag telling.Tag) string {
	if tag.Metal != nil && !telling.IsStone(m.unit) {
		return tag.Metal(micrograms)
	}
	return format.Weight(micrograms, m.unit)
}

// OriginShares adds up the materials of the business's own goods. It asks no node.
func (s *Suppliers) OriginShares() (*OriginShares, error) {
	groups, err := s.groups()
	return sumShares(groups), err
}

func sumShares(groups []*group) *OriginShares {
	result := &OriginShares{}
	byName := map[string]*MaterialShares{}
	for _, g := range groups {
		count := g.stored.Count
		if result.Items += count; !g.Current {
			result.NotChecked += count
		}
		if slices.ContainsFunc(g.Parts, func(p outlinePart) bool { return slices.Max(p.Knowledge) >= declaration.Disputed }) {
			result.WithGaps = append(result.WithGaps, g.items()...)
		}
		if slices.ContainsFunc(g.Parts, func(p outlinePart) bool { return p.Material == "" }) {
			result.Incomplete += count
		}
		sums, asked, russian := make([]*MaterialShares, len(g.Parts)), map[string]bool{}, map[string]bool{}
		for i, p := range g.Parts {
			if byName[p.Material] == nil {
				byName[p.Material] = &MaterialShares{Material: p.Material, MayBeNaturalDiamond: p.MayBeNaturalDiamond, unit: p.Kind}
			}
			if sums[i] = byName[p.Material]; p.Asked && p.Gap && !asked[p.Material] {
				asked[p.Material] = true
				sums[i].ToAsk += count
			}
			if p.Russian && !russian[p.Material] {
				russian[p.Material] = true
				sums[i].Russian += count
			}
		}
		g.eachPart(func(i int, figures []int64) {
			for k, micrograms := range figures[sharesAt:] {
				sum := &sums[i].Shares[g.Parts[i].Knowledge[k]]
				if sum.Micrograms = provenance.Sum(sum.Micrograms, uint64(micrograms)); micrograms == 0 {
					sum.Unweighed++
				}
			}
		})
	}
	delete(byName, "")
	result.Materials = slices.SortedFunc(maps.Values(byName), func(a, b *MaterialShares) int {
		return cmp.Or(cmp.Compare(strings.ToLower(a.Material), strings.ToLower(b.Material)), cmp.Compare(a.Material, b.Material))
	})
	return result
}
