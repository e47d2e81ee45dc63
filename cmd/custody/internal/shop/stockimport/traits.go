package stockimport

import (
	"hash/maphash"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// traits are what a stone is, in a form that is quick to compare. Zero is "not said".
type traits struct {
	micrograms uint64
	size       [3]uint32
	others     [10]uint32 // words as hashes
	// name is the hash of what the shop calls jewelry or metal, which has little else to be known by.
	name uint32
}

func traitsOf(g *custodyv1.ItemRegister, name string) traits {
	hash := func(word string) uint32 {
		if word == "" {
			return 0
		}
		return uint32(maphash.String(seed, word)) | 1
	}
	d := g.Description
	if format.IsJewelryOrMetal(g) {
		return traits{
			micrograms: g.GetMass().GetMicrograms(), name: hash(name + "\n"),
			others: [10]uint32{uint32(g.Material) + 1, uint32(g.Form), g.Count + 1, hash(strings.Join(format.Materials(g), ","))},
		}
	}
	return traits{
		micrograms: g.GetMass().GetMicrograms(),
		size:       [...]uint32{d.GetLengthUm(), d.GetWidthUm(), d.GetHeightUm()},
		others: [...]uint32{
			uint32(g.Material) + 1, uint32(g.Nature), g.Count + 1, hash(d.GetSpecies()), hash(d.GetShape()),
			hash(d.GetColour()), hash(d.GetClarity()), hash(d.GetCut()), d.GetDepthPermyriad(), d.GetTablePermyriad(),
		},
	}
}

func (t traits) measured() bool { return !slices.Contains(t.size[:], 0) }

func (t traits) material() uint32 { return t.others[0] }

func (t traits) weightless() traits {
	t.micrograms = 0
	return t
}

// distance counts what both say, and say differently. One is a corrected cell; more is another stone.
func (t traits) distance(other traits) int {
	count := unequal(t.size[:], other.size[:]) + unequal(t.others[:], other.others[:])
	sameSize := t.size == other.size && t.measured()
	switch apart := max(t.micrograms, other.micrograms) - min(t.micrograms, other.micrograms); {
	case apart == 0 && (sameSize || count == 2 && unequal(t.size[:], other.size[:]) == 0): // graded anew
		return min(count, 1)
	case apart == 0:
		return count
	case sameSize || apart <= t.micrograms/10:
		return count + 1
	}
	return count + 2
}

// overlaps tells whether both say most of all that either says.
func (t traits) overlaps(other traits) bool {
	both, one := 1, 0 // the weight
	theirs := slices.Concat(other.size[:], other.others[:])
	for i, own := range slices.Concat(t.size[:], t.others[:]) {
		if own != 0 && theirs[i] != 0 {
			both++
		} else if own != theirs[i] {
			one++
		}
	}
	return both > one
}

func unequal(a, b []uint32) (count int) {
	for i := range a {
		if a[i] != b[i] && a[i] != 0 && b[i] != 0 {
			count++
		}
	}
	return count
}
