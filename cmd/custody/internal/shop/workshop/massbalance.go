package workshop

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// MassGained is the code of outputs that weigh more than the inputs.
const MassGained fault.Code = "mass-gained"

// substance is a mass of one material, or of one metal.
type substance struct {
	material   custodyv1.Material
	metal      custodyv1.Metal
	micrograms uint64
}

// balance states what does not come out as lost, or as a difference between scales.
func (b *transformBuilder) balance(scales bool) error {
	if b.body.Process == custodyv1.Process_PROCESS_ASSEMBLE || b.body.Process == custodyv1.Process_PROCESS_TREAT {
		return nil
	}
	var out []substance
	for _, o := range b.body.Outputs {
		out = addSubstances(out, substances(o.Material, o.Mass.GetMicrograms(), o.Composition)...)
	}
	for _, s := range out {
		if !slices.ContainsFunc(b.in, s.same) {
			return fault.New(fault.Invalid, "out", "the outputs have %s, of which nothing went in; correct their description", s)
		}
	}
	for _, in := range b.in {
		made := uint64(0)
		if at := slices.IndexFunc(out, in.same); at >= 0 {
			made = out[at].micrograms
		}
		balance := &custodyv1.Balance{Material: in.material, Metal: in.metal}
		switch {
		case made == in.micrograms:
			continue
		case made > in.micrograms && !scales:
			over := substance{in.material, in.metal, made - in.micrograms}
			return fault.New(MassGained, "out", "the outputs have %s more than went in", over)
		case made > in.micrograms:
			balance.GainMicrograms = made - in.micrograms
		case scales:
			balance.ShortfallMicrograms = in.micrograms - made
		default:
			balance.LossMicrograms = in.micrograms - made
			lost := substance{in.material, in.metal, balance.LossMicrograms}
			share := ", " + percent(balance.LossMicrograms, in.micrograms) + " % of what went in"
			b.lost = append(b.lost, lost.String()+share)
			b.lostShown = append(b.lostShown, lost.rounded()+share)
		}
		b.body.Balances = append(b.body.Balances, balance)
	}
	return nil
}

// percent formats part/whole with one decimal, rounded down.
func percent(part, whole uint64) string {
	tenths := part * 1000 / whole // at most 9·10^18
	return fmt.Sprintf("%d.%d", tenths/10, tenths%10)
}

func (s substance) same(other substance) bool {
	return s.material == other.material && s.metal == other.metal
}

func (s substance) String() string {
	if s.material == 0 { // equal pieces
		return telling.Weight(s.micrograms, s.material)
	}
	return format.SubstanceText(s.material, s.metal, s.micrograms)
}

// rounded is like String, with grams as on a price tag.
func (s substance) rounded() string {
	if s.material != 0 && s.metal == 0 {
		return s.String()
	}
	return format.Weight(s.micrograms, s.material) + words.After(" of ", words.Of(s.metal))
}

// substances returns what goods are made of.
func substances(material custodyv1.Material, micrograms uint64, composition []*custodyv1.Constituent) []substance {
	if material != custodyv1.Material_MATERIAL_METAL {
		return []substance{{material, 0, micrograms}}
	}
	var all []substance
	for _, c := range composition {
		all = append(all, substance{material, c.Metal, c.Micrograms})
	}
	return all
}

// addSubstances sums substances, in the order that the ledger requires of balances.
func addSubstances(to []substance, more ...substance) []substance {
	for _, s := range more {
		at := slices.IndexFunc(to, s.same)
		if at < 0 {
			to = append(to, s)
			continue
		}
		to[at].micrograms += s.micrograms
	}
	slices.SortFunc(to, func(a, balance substance) int {
		return cmp.Or(cmp.Compare(a.material, balance.material), cmp.Compare(a.metal, balance.metal))
	})
	return to
}
