package shipping

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// completePortion gives a number of equal pieces their mass, if that is known.
func (s *Shipments) completePortion(ctx context.Context, p *planning.Plan, field string, part *custodyv1.Portion) (*custodyv1.Portion, error) {
	if part == nil || part.Micrograms != 0 {
		return part, nil
	}
	switch m := p.Goods.Raw().View.GetMatter(); {
	case m != nil && !isDivisible(m):
		return nil, fault.New(fault.Invalid, field, "a number alone is for several equal pieces, and this is one thing; leave the part out")
	case m != nil && m.Form != custodyv1.Form_FORM_PIECE:
		return nil, fault.New(fault.Invalid, field, "a number alone is for several equal pieces; weigh the part, and give it as in %s",
			examplePart(m, part))
	case m.GetMicrograms() != 0:
		return &custodyv1.Portion{Micrograms: m.Micrograms / uint64(m.Count) * uint64(min(part.Count, m.Count)), Count: part.Count}, nil
	}
	return part, s.core.NeedRules(ctx, ledger.RulesVersion3, "a part without a weight")
}

func isDivisible(m *custodyv1.MatterView) bool {
	return m.Form == custodyv1.Form_FORM_COUNTED_PARCEL || m.Form == custodyv1.Form_FORM_BULK || wire.IsAlike(m)
}

// CheckPart returns the ledger's refusal of an offer of a part, with what to give instead; nil if it sees none.
func CheckPart(l *stock.Item, part *custodyv1.Portion) error {
	m := l.Raw().View.GetMatter()
	if part == nil || m.GetForm() == 0 {
		return nil
	}
	problem := partProblem(m, part)
	if problem == "" {
		return nil
	}
	what := l.Title() + " " + problem + "."
	return &business.Refusal{
		Refused: &client.Refused{Reason: ledger.PortionInvalid, Message: what}, Fault: fault.New(fault.Invalid, "part", "%s", what),
	}
}

// checkPartOfLot is CheckPart, but counts the parts of the lot that have come back if the item has too few pieces.
func (s *Service) checkPartOfLot(l *stock.Item, part *custodyv1.Portion) error {
	refusal := CheckPart(l, part)
	if refusal == nil {
		return nil
	}
	shortage, err := s.core.Holdings.ExplainShortage(l, part.Count)
	if shortage == nil {
		return cmp.Or(err, refusal)
	}
	return &business.Refusal{Refused: &client.Refused{Reason: ledger.PortionInvalid, Message: shortage.Error()}, Fault: shortage}
}

func partProblem(m *custodyv1.MatterView, part *custodyv1.Portion) string {
	const orAll = ", or leave the part out to send all"
	counted := m.Count > 1 && m.CountBasis != custodyv1.CountBasis_COUNT_BASIS_ESTIMATED
	switch {
	case !isDivisible(m) && m.Material == custodyv1.Material_MATERIAL_METAL:
		return "is one piece of metal; split the part off first, and send that"
	case !isDivisible(m):
		return "is one thing; leave the part out"
	case m.Form == custodyv1.Form_FORM_PIECE && len(m.Children) > 0:
		return "has items set in it, so its pieces stay together; leave the part out"
	case counted && part.Count >= m.Count, m.Count > 1 && part.Count > m.Count:
		return fmt.Sprintf("has only %s; give a part of fewer, as in %s%s",
			telling.Count(int(m.Count), "piece"), examplePart(m, nil), orAll)
	case m.Micrograms == 0 && part.Micrograms != 0:
		return "has no recorded weight; give the part as a number alone, as in " + examplePart(m, part)
	case m.Micrograms == 0:
	case part.Micrograms >= m.Micrograms:
		return fmt.Sprintf("weighs only %s; give a lighter part, as in %s%s",
			telling.Weight(m.Micrograms, m.Material), examplePart(m, nil), orAll)
	case counted && part.Count == 0:
		return "is counted; say how many go, as in " + examplePart(m, part)
	case part.Count > m.Count:
		return "is not counted; give the weight alone, as in " + examplePart(m, part)
	case wire.IsAlike(m) && part.Micrograms != m.Micrograms/uint64(m.Count)*uint64(part.Count):
		return fmt.Sprintf("has equal pieces of %s each; give the part as in %s",
			telling.Weight(m.Micrograms/uint64(m.Count), m.Material), examplePart(m, part))
	}
	return ""
}

// examplePart returns a part of goods as it is typed. It keeps as much as it can of typed, which may be nil.
func examplePart(m *custodyv1.MatterView, typed *custodyv1.Portion) string {
	mass, count := typed.GetMicrograms(), uint64(typed.GetCount())
	if mass >= m.Micrograms {
		mass = 0
	}
	weight := func(micrograms uint64) string {
		return strings.ReplaceAll(telling.Weight(micrograms, m.Material), " ", "")
	}
	rounded := func(micrograms uint64) uint64 { return cmp.Or(micrograms-micrograms%2000, micrograms) } // to 0.01 ct
	if m.Count < 2 {
		return weight(cmp.Or(mass, rounded(m.Micrograms/2)))
	}
	all := uint64(m.Count)
	if count == 0 && mass > 0 {
		count = money.Prorate(all, mass, m.Micrograms)
	}
	if count == 0 || count >= all {
		count = all / 2
	}
	switch average := m.Micrograms / all * count; {
	case m.Form == custodyv1.Form_FORM_PIECE:
		return fmt.Sprint(count)
	case wire.IsAlike(m):
		mass = average
	case mass == 0:
		mass = rounded(average)
	}
	return fmt.Sprintf("%s/%d", weight(mass), count)
}
