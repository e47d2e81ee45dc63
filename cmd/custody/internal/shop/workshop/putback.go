package workshop

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// PlanPutBack plans returning parts to the rest of the parcel or metal that they were taken out of. The new item keeps
// the lot's stock number, tag and purchase.
func (s *Service) PlanPutBack(ctx context.Context, lot ledger.ItemID, parts []*book.Row) (*planning.Plan, error) {
	p, err := s.core.StartPlan(ctx, stock.Target{Item: lot})
	if err != nil {
		return nil, err
	}
	label, labelErr := s.labelOf(lot)
	sealed, err := book.Sealed.Get(s.book, lot)
	if err := cmp.Or(labelErr, err); err != nil {
		return nil, err
	}
	body := &custodyv1.Transform{Process: custodyv1.Process_PROCESS_MERGE, Inputs: []*custodyv1.ItemRef{p.Ref()}}
	views := []*custodyv1.ItemView{p.Goods.Raw().View}
	for _, part := range parts {
		body.Inputs = append(body.Inputs, &custodyv1.ItemRef{Item: part.ID[:], Prev: part.View.Prev})
		views = append(views, part.View)
		total, isTotal := label.Price.Cents()
		if share, ok := part.Price.CentsIn(label.Price.Currency()); ok && isTotal {
			label.Price = money.New(money.AddCents(total, share), label.Price.Currency())
		}
	}
	out := joined(p.Goods, views)
	if sealed != "" {
		out.Description = wire.SpeciesOnly(out.Description)
	}
	body.Outputs = []*custodyv1.Output{out}
	p.SetBody(body)
	p.SetInputs(views...)
	p.Outputs = 1
	*p.Change() = planning.Change{OfOutput: true, IsRest: true, Continues: lot, Label: label, Sealed: sealed}
	p.Say("Put parts back into", "Put parts back into")
	return p, nil
}

// joined returns goods like those of a line, in the quantity of all the views.
func joined(l *stock.Item, views []*custodyv1.ItemView) *custodyv1.Output {
	var micrograms uint64
	var count uint32
	var basis custodyv1.CountBasis
	metals := map[custodyv1.Metal]uint64{}
	for _, v := range views {
		m := v.Matter
		micrograms += m.Micrograms
		basis = cmp.Or(basis, m.CountBasis)
		if count += m.Count; m.Count == 0 && m.Form != custodyv1.Form_FORM_BULK {
			count++
		}
		for _, c := range m.Composition {
			metals[c.Metal] += c.Micrograms
		}
	}
	byWeight := l.Raw().View.Matter.Material == metal && basis == 0 // cuts of one bar are not so many bars
	if byWeight {
		count = 0
	}
	out := outputLike(l, micrograms, custodyv1.MassBasis_MASS_BASIS_CALCULATED, count)
	if byWeight {
		out.Form = custodyv1.Form_FORM_BULK
	}
	if out.Count > 0 {
		out.CountBasis = cmp.Or(basis, custodyv1.CountBasis_COUNT_BASIS_COUNTED)
	}
	if out.Form == custodyv1.Form_FORM_SINGLE {
		out.Form = custodyv1.Form_FORM_COUNTED_PARCEL
	}
	for _, metal := range slices.Sorted(maps.Keys(metals)) {
		out.Composition = append(out.Composition, &custodyv1.Constituent{Metal: metal, Micrograms: metals[metal]})
	}
	return out
}
