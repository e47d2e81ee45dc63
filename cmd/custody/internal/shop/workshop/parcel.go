package workshop

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// ParseTake reads how much to take out of a parcel: a count such as 12, a weight such as 5g, or both, as in 0.24ct/12.
func ParseTake(text string) (*custodyv1.Portion, error) {
	if count, err := ParseCount(text); err == nil && count > 0 {
		return &custodyv1.Portion{Count: count}, nil
	}
	part, err := typedgoods.Portion(text)
	if err != nil {
		return nil, fmt.Errorf("%.40q: expected a number of stones, a weight or both, such as 12, 5g or 0.24ct/12", text)
	}
	return part, nil
}

// PlanTake plans taking a part out of a parcel, some metal or several equal pieces. The ledger makes two new items.
// In the book the rest keeps the stock number, and both keep grades, name, photo and their share of the price.
// The label is for the part; by default its number is the parcel's with .1, .2 and so on.
func (s *Service) PlanTake(ctx context.Context, item ledger.ItemID, part *custodyv1.Portion, label business.Label) (*planning.Plan, error) {
	p, err := s.PlanSplit(ctx, item, part, label)
	if err != nil {
		return nil, err
	}
	return p, s.core.Planner.CheckGoods(ctx, p)
}

// PlanSplit is PlanTake without the check of the goods, for a split that precedes another event.
func (s *Service) PlanSplit(ctx context.Context, item ledger.ItemID, part *custodyv1.Portion, label business.Label) (*planning.Plan, error) {
	if err := s.core.CheckLabel(ledger.ItemID{}, label); err != nil {
		return nil, err
	}
	p, err := s.core.StartPlan(ctx, stock.Target{Item: item})
	if err != nil {
		return nil, err
	}
	outputs, err := parted(p.Goods, part)
	if err != nil {
		return nil, err
	}
	whole, labelErr := s.labelOf(item)
	sealed, err := book.Sealed.Get(s.book, item)
	if err := cmp.Or(labelErr, err); err != nil {
		return nil, err
	}
	if sealed != "" { // discreet grades stay in the book
		for _, o := range outputs {
			o.Description = wire.SpeciesOnly(o.Description)
		}
	}
	kept, taken := whole, whole
	kept.Price = priceOfPart(whole.Price, outputs[planning.KeptOutput], p.Goods.Raw().View.Matter)
	taken.Price = cmp.Or(label.Price, priceOfPart(whole.Price, outputs[planning.TakenOutput], p.Goods.Raw().View.Matter))
	taken.Name = cmp.Or(label.Name, whole.Name)
	if len(label.Details) > 0 {
		taken.Details = label.Details
	}
	if len(label.Picture) > 0 {
		taken.Picture = label.Picture
	}
	if taken.Stock = label.Stock; taken.Stock == "" {
		if taken.Stock, err = s.PartNumber(whole.Stock); err != nil {
			return nil, err
		}
	}
	body := &custodyv1.Transform{Process: custodyv1.Process_PROCESS_SPLIT, Inputs: []*custodyv1.ItemRef{p.Ref()}, Outputs: outputs}
	p.SetBody(body)
	p.SetInputs(p.Goods.Raw().View)
	p.Outputs = len(outputs)
	*p.Change() = planning.Change{OfOutput: true, IsRest: true, Label: kept, Taken: taken, Sealed: sealed}
	p.Say("Take "+describePart(outputs[planning.TakenOutput])+" out of", "Took "+describePart(outputs[planning.TakenOutput])+" out of")
	if taken.Stock != "" {
		p.Text += " The part has the number " + taken.Stock + "."
	}
	p.Text += " Left: " + describePart(outputs[planning.KeptOutput]) + "."
	if m := p.Goods.Raw().View.Matter; outputs[planning.TakenOutput].Mass.GetBasis() == custodyv1.MassBasis_MASS_BASIS_CALCULATED &&
		!wire.IsAlike(m) {
		p.Note("The weight is worked out from the average stone, and recorded as calculated.")
	}
	return p, nil
}

func describePart(o *custodyv1.Output) string {
	weight := ""
	if o.Mass != nil {
		weight = telling.TagWeight(o.Mass.Micrograms, o.Material)
	}
	switch {
	case telling.IsStone(o.Material) && o.Form != custodyv1.Form_FORM_BULK:
		return words.Join(" of ", telling.Count(int(max(o.Count, 1)), "stone"), weight)
	case o.Count > 1 || o.Form == custodyv1.Form_FORM_PIECE:
		return words.Join(" of ", telling.Count(int(max(o.Count, 1)), "piece"), weight)
	}
	return weight
}

// parted returns the rest of goods and the part that is taken out.
func parted(l *stock.Item, part *custodyv1.Portion) ([]*custodyv1.Output, error) {
	m := l.Raw().View.Matter
	invalid := func(problem string, args ...any) ([]*custodyv1.Output, error) {
		return nil, fault.New(fault.Invalid, "take", "%s "+problem, append([]any{l.Title()}, args...)...)
	}
	mass, count, basis := part.GetMicrograms(), part.GetCount(), custodyv1.MassBasis_MASS_BASIS_WEIGHED
	mayBeCarats := mass == 0 && telling.IsStone(m.Material) && uint64(count)*parse.MicrogramsPerCarat < m.Micrograms
	switch estimated := m.CountBasis == custodyv1.CountBasis_COUNT_BASIS_ESTIMATED; {
	case m.Count <= 1 && m.Form != custodyv1.Form_FORM_BULK && m.Material != custodyv1.Material_MATERIAL_METAL:
		return invalid("is one thing; nothing can be taken out of it")
	case m.Count <= 1 && mass == 0:
		return invalid("is not counted: expected a weight, such as 5g or 0.5ct")
	case m.Count > 1 && count == 0 && !estimated:
		return invalid("is counted: expected how many, such as 12 or 0.24ct/12")
	case m.Count > 1 && count >= m.Count && mayBeCarats:
		return invalid("has %d stones: expected fewer than that, or the carats and the number, as in %dct/1", m.Count, count)
	case m.Count > 1 && count >= m.Count:
		return invalid("has %d: expected fewer than that", m.Count)
	case mass > 0 && mass >= m.Micrograms:
		return invalid("weighs %s: expected less than that", telling.TagWeight(m.Micrograms, m.Material))
	case m.Count <= 1:
		count = 0
	case count == 0:
		count = uint32(min(max(money.Prorate(uint64(m.Count), mass, m.Micrograms), 1), uint64(m.Count-1)))
	case mass == 0:
		mass, basis = m.Micrograms/uint64(m.Count)*uint64(count), custodyv1.MassBasis_MASS_BASIS_CALCULATED
	}
	kept := outputLike(l, m.Micrograms-mass, custodyv1.MassBasis_MASS_BASIS_CALCULATED, m.Count-count)
	taken := outputLike(l, mass, basis, cmp.Or(count, m.Count))
	taken.Composition, kept.Composition = drawMetal(m.Composition, mass)
	return []*custodyv1.Output{planning.KeptOutput: kept, planning.TakenOutput: taken}, nil
}

// outputLike returns goods like those of a line, in another quantity.
func outputLike(l *stock.Item, micrograms uint64, basis custodyv1.MassBasis, count uint32) *custodyv1.Output {
	m := l.Raw().View.Matter
	o := &custodyv1.Output{Form: m.Form}
	if micrograms > 0 {
		o.Mass = &custodyv1.Mass{Micrograms: micrograms, Basis: basis}
	}
	if count > 1 {
		o.Count, o.CountBasis, o.EqualPieces = count, m.CountBasis, m.EqualPieces
	} else if m.Form == custodyv1.Form_FORM_COUNTED_PARCEL {
		o.Form = custodyv1.Form_FORM_SINGLE
	}
	if m.Form == custodyv1.Form_FORM_PIECE {
		return o
	}
	o.Material, o.Nature, o.Stage = m.Material, m.Nature, m.Stage
	o.Description = wire.SpeciesOnly(&custodyv1.Description{Species: m.Species})
	if d := l.Raw().Goods.GetDescription(); telling.IsStone(m.Material) && proto.Size(d) > 0 {
		o.Description = d
	}
	return o
}

// priceOfPart returns a part's share of a total price. It leaves a price per carat or per piece alone.
func priceOfPart(price money.Price, part *custodyv1.Output, whole *custodyv1.MatterView) money.Price {
	switch {
	case !price.Is(money.Total):
		return price
	case whole.Micrograms == 0:
		return price.Share(uint64(max(part.Count, 1)), uint64(whole.Count))
	}
	return price.Share(part.Mass.GetMicrograms(), whole.Micrograms)
}

func (s *Service) labelOf(item ledger.ItemID) (business.Label, error) {
	private, err := s.book.PrivateOf(item)
	if err != nil {
		return business.Label{}, err
	}
	l := business.Label{Stock: private.Stock, Name: private.Name, Price: private.Price}
	if private.Details != "" {
		if err := json.Unmarshal([]byte(private.Details), &l.Details); err != nil {
			return business.Label{}, err
		}
	}
	l.Picture, _, err = s.book.Picture(item)
	return l, err
}

// PartNumber returns the first of C-1.1, C-1.2 and so on that no item has had.
func (s *Service) PartNumber(stock string) (string, error) {
	numbers, err := s.PartNumbers(stock, 1)
	return numbers[0], err
}

// PartNumbers is like PartNumber for several parts. The numbers are empty if the lot has none, or with an error.
func (s *Service) PartNumbers(stock string, count int) ([]string, error) {
	numbers := make([]string, count)
	if stock == "" {
		return numbers, nil
	}
	dotted, err := s.book.DottedNumbers(stock)
	if err != nil {
		return numbers, err
	}
	isTaken := make(map[string]bool, len(dotted))
	for _, number := range dotted {
		isTaken[number[len(stock):]] = true
	}
	for i, n := 0, 1; i < count; n++ {
		if suffix := fmt.Sprint(".", n); !isTaken[suffix] {
			numbers[i] = stock + suffix
			i++
		}
	}
	return numbers, nil
}

// ParseCount reads a number of pieces. Empty text is 0, which stands for all.
func ParseCount(text string) (uint32, error) {
	if text == "" {
		return 0, nil
	}
	count, err := strconv.ParseUint(text, 10, 32)
	if err != nil || count == 0 {
		return 0, errors.New("expected a number of pieces, such as 1")
	}
	return uint32(count), nil
}
