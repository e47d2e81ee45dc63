package origin

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/verify/declaration"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// OriginShares says how much of each material that the business owns has a known origin. It has the weights of
// a declaration of the whole stock.
type OriginShares struct {
	Materials  []*MaterialShares // by name
	Items      int
	WithGaps   []ledger.ItemID // the origin of some material is unknown or disputed
	Incomplete int             // items whose list of parts is incomplete; nothing is known of the rest
	NotChecked int             // items whose latest record has not been read
}

// Known counts the items with an undisputed origin for every material.
func (s *OriginShares) Known() int { return s.Items - len(s.WithGaps) }

// CanAsk reports whether a supplier can be asked about an unknown origin.
func (s *OriginShares) CanAsk() bool {
	return slices.ContainsFunc(s.Materials, func(m *MaterialShares) bool { return m.ToAsk > 0 })
}

// MaterialShares divides one material by how well its origin is known.
type MaterialShares struct {
	Material string
	Shares   [declaration.KnowledgeCount]OriginShare
	ToAsk    int // items about whose unknown origin a supplier can be asked

	unit      custodyv1.Material
	lastAsked ledger.ItemID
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

// Weight writes a mass in the material's unit.
func (m *MaterialShares) Weight(micrograms uint64) string {
	return format.Weight(micrograms, m.unit)
}

// OriginShares adds up the materials of the business's own goods. It asks no node.
func (s *Suppliers) OriginShares() (*OriginShares, error) {
	materials, err := s.allMaterials()
	return sumShares(materials), err
}

// GapsIn is Gaps for one material, named as in OriginShares; "" stands for all.
func (s *Suppliers) GapsIn(supplier, material string) ([]*SupplierGaps, error) {
	materials, supplier, err := s.materialsFrom(supplier)
	if err != nil {
		return nil, err
	}
	isOther := func(m *Material) bool { return material != "" && m.shares[0].Material != material }
	return s.groupGaps(slices.DeleteFunc(materials, isOther), supplier)
}

// sumShares needs the materials of an item to be adjacent.
func sumShares(materials []cachedMaterial) *OriginShares {
	result := &OriginShares{}
	byName := map[string]*MaterialShares{}
	incomplete := map[ledger.ItemID]bool{}
	for i, m := range materials {
		if i == 0 || m.Item != materials[i-1].Item {
			if result.Items++; !m.current {
				result.NotChecked++
			}
		}
		if slices.ContainsFunc(m.shares, func(s declaration.Share) bool { return s.Knowledge >= declaration.Disputed }) {
			result.WithGaps = append(result.WithGaps, m.Item)
		}
		name := m.shares[0].Material
		if name == "" {
			incomplete[m.Item] = true
			continue
		}
		if byName[name] == nil {
			byName[name] = &MaterialShares{Material: name, unit: m.kind}
		}
		byName[name].add(m.Material)
	}
	result.WithGaps = slices.Compact(result.WithGaps)
	result.Incomplete = len(incomplete)
	result.Materials = slices.SortedFunc(maps.Values(byName), func(a, b *MaterialShares) int {
		return cmp.Compare(strings.ToLower(a.Material), strings.ToLower(b.Material))
	})
	return result
}

func (m *MaterialShares) add(material *Material) {
	for _, share := range material.shares {
		sum := &m.Shares[share.Knowledge]
		sum.Micrograms = provenance.Sum(sum.Micrograms, share.Micrograms)
		if share.Micrograms == 0 {
			sum.Unweighed++
		}
	}
	if material.asked && material.gap && m.lastAsked != material.Item {
		m.lastAsked = material.Item
		m.ToAsk++
	}
}
