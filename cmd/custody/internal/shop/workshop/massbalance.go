package workshop

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/rules"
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
// A treatment has no outputs, so treated is the weight after it, or nil.
func (b *transformBuilder) balance(scales bool, treated *custodyv1.Mass) error {
	isTreatment := b.body.Process == custodyv1.Process_PROCESS_TREAT
	if b.body.Process == custodyv1.Process_PROCESS_ASSEMBLE || isTreatment && treated == nil {
		return nil
	}
	var out []substance
	if isTreatment {
		out = []substance{{b.inputs[0].Matter.GetMaterial(), 0, treated.Micrograms}}
	}
	for _, o := range b.body.Outputs {
		out = addSubstances(out, substances(o.Material, o.Mass.GetMicrograms(), o.Composition)...)
	}
	for _, s := range out {
		if !slices.ContainsFunc(b.in, s.same) {
			return fault.New(fault.Invalid, "out", "the outputs have %s, of which nothing went in; correct their description", s)
		}
	}
	for _, in := range b.in {
		made := in.amountIn(out)
		balance := &custodyv1.Balance{Material: in.material, Metal: in.metal}
		switch {
		case made > in.micrograms && !scales:
			over := substance{in.material, in.metal, made - in.micrograms}
			return fault.New(MassGained, "out", "the outputs have %s more than went in", over)
		case made > in.micrograms:
			balance.GainMicrograms = made - in.micrograms
		case scales:
			balance.ShortfallMicrograms = in.micrograms - made
		default:
			balance.LossMicrograms = in.micrograms - made
			b.settleReweighing(balance, in, made)
		}
		if balance.LossMicrograms > 0 {
			lost := substance{in.material, in.metal, in.micrograms - made}
			share := ", " + percent(lost.micrograms, in.micrograms) + " % of what went in"
			if signed := (substance{in.material, in.metal, balance.LossMicrograms}); signed != lost {
				share += " (the ledger counts " + signed.String() + ", from the weight before the reweighing)"
			}
			b.lost = append(b.lost, lost.String()+share)
			b.lostShown = append(b.lostShown, lost.rounded()+share)
		}
		if balance.LossMicrograms+balance.GainMicrograms+balance.ShortfallMicrograms > 0 {
			b.body.Balances = append(b.body.Balances, balance)
		}
	}
	return nil
}

// lossNote says in a sentence what balance has stated as lost.
func (b *transformBuilder) lossNote() string { return "Lost: " + strings.Join(b.lostShown, "; ") + "." }

// addMatter counts goods as going in, with the weight that their origins account for. A reweighing changes only the former.
func (b *transformBuilder) addMatter(m *custodyv1.MatterView) {
	weighed := substances(m.GetMaterial(), m.GetMicrograms(), m.GetComposition())
	b.in = addSubstances(b.in, weighed...)
	if len(m.GetOrigin()) == 0 {
		return
	}
	b.weighed = addSubstances(b.weighed, weighed...)
	for _, c := range m.Origin {
		b.booked = addSubstances(b.booked, substance{m.Material, c.Metal, c.Micrograms})
	}
}

// settleReweighing adjusts a loss that the ledger would refuse because the inputs were reweighed. The ledger takes the
// loss off the weight that the origins account for, and what is left must match the outputs. The loss is therefore
// counted from that weight, and the reweighing is stated as a difference between scales.
func (b *transformBuilder) settleReweighing(balance *custodyv1.Balance, in substance, made uint64) {
	booked := in.micrograms + in.amountIn(b.booked) - in.amountIn(b.weighed)
	left := booked - min(booked, balance.LossMicrograms)
	isOnlyParted := b.body.Process == custodyv1.Process_PROCESS_SPLIT && balance.LossMicrograms == 0
	if isOnlyParted || rules.WithinTolerance(left, made) {
		return
	}
	// The ledger measures a difference between scales against the last weighing, which may allow slightly less.
	allowed := func(difference uint64) uint64 {
		return uint64(sort.Search(int(difference), func(n int) bool {
			return !rules.WithinTolerance(in.micrograms, in.micrograms+uint64(n)+1)
		}))
	}
	if booked > in.micrograms {
		balance.GainMicrograms = allowed(booked - in.micrograms)
		balance.LossMicrograms += balance.GainMicrograms
	} else {
		balance.ShortfallMicrograms = min(allowed(in.micrograms-booked), balance.LossMicrograms)
		balance.LossMicrograms -= balance.ShortfallMicrograms
	}
}

// amountIn returns the micrograms of the same substance in a list.
func (s substance) amountIn(list []substance) uint64 {
	if at := slices.IndexFunc(list, s.same); at >= 0 {
		return list[at].micrograms
	}
	return 0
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
