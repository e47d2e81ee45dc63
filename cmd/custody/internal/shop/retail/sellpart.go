package retail

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// AllPiecesGo is the code of the warning that a sale is of all of several equal pieces.
const AllPiecesGo fault.Code = "all-pieces-go"

// NoEqualPieces is the code of the refusal to sell a number of pieces out of goods that must be split first.
const NoEqualPieces fault.Code = "no-equal-pieces"

// WholeLotWarning returns the warning for a sale that gives no count. It applies only to several equal pieces.
func WholeLotWarning(goods *stock.Item) (_ business.Warning, applies bool) {
	m := goods.Raw().View.GetMatter()
	warning := business.Warning{Code: AllPiecesGo, Message: fmt.Sprintf("All %d pieces go, and a price is for all of them.", m.GetCount())}
	return warning, m.GetForm() == custodyv1.Form_FORM_PIECE && m.Count > 1
}

// separate makes a release one of a part, if the sale names one. It returns that part, or nil if all goes.
func (s *Service) separate(ctx context.Context, p *planning.Plan, to Sale) (*custodyv1.Portion, error) {
	part, err := partOf(p, to)
	if err != nil && to.Purpose != "" {
		shortage, readErr := s.core.Holdings.ExplainShortage(p.Goods, cmp.Or(to.Count, to.Part.GetCount()))
		if shortage != nil {
			return nil, shortage
		}
		err = cmp.Or(readErr, err)
	}
	if part == nil {
		return nil, err
	}
	if p.Goods.State == stock.Out {
		return nil, fault.New(fault.Invalid, "part", "%s is %s; take it back first, and then sell the part", p.Goods.Title(), p.Goods.Status())
	}
	split, err := s.workshop.PlanSplit(ctx, p.Item, part, business.Label{Stock: to.partNumber})
	if invalid, ok := errors.AsType[*fault.Error](err); ok && invalid.Field == "take" {
		invalid.Field = "part"
	}
	if err != nil {
		return nil, err
	}
	p.SplitFirst(split)
	p.Change().Label.Stock = split.Change().Taken.Stock
	nameAsPart(p, part)
	taken := split.Body().(*custodyv1.Transform).Outputs[planning.TakenOutput]
	return &custodyv1.Portion{Micrograms: taken.Mass.GetMicrograms(), Count: cmp.Or(taken.Count, part.Count)}, nil
}

// mentionLinks says, the first time that a lot is divided, that its links end.
func (s *Service) mentionLinks(p *planning.Plan, lot ledger.ItemID) error {
	if s.core.IsSelfKept() {
		return nil
	}
	rest, err := s.core.Holdings.IsRest(lot)
	if err == nil && !rest {
		p.Text += " Each sale of a part ends the lot's links: print its certificates and labels, and export its web-shop text, again."
	}
	return err
}

func nameAsPart(p *planning.Plan, part *custodyv1.Portion) {
	amount := fmt.Sprint(part.Count)
	if part.Micrograms > 0 {
		amount = format.TagPortion(part, p.Goods.Raw().View.GetMatter())
	}
	p.Goods = new(*p.Goods)
	p.Goods.Label = amount + " of " + p.Goods.Label
}

// partOf returns the part that a sale names, or nil for all. It asks no node.
func partOf(p *planning.Plan, to Sale) (*custodyv1.Portion, error) {
	m := p.Goods.Raw().View.GetMatter()
	whole, several := WholeLotWarning(p.Goods)
	switch count := cmp.Or(to.Count, to.Part.GetCount()); {
	case to.Part != nil && IsWhole(to.Part, m):
		return nil, nil
	case to.Part.GetMicrograms() > 0:
		return to.Part, nil
	case count == 0 && several:
		whole.Routine = to.isNoSale
		p.Warn(whole)
		return nil, nil
	case count == 0, count == m.GetCount(), count == 1 && m.GetCount() == 0 && m.GetForm() != custodyv1.Form_FORM_BULK:
		return nil, nil
	case to.Purpose != "" && m.GetForm() == custodyv1.Form_FORM_COUNTED_PARCEL && !wire.IsAlike(m):
		return nil, fault.New(fault.Invalid, "part", "%s is a parcel; weigh the part, and give it as in 0.24ct/%d", p.Goods.Title(), count)
	case workshop.MayCut(m):
		return nil, fault.New(fault.Invalid, "part", "%s is not several equal pieces; for a length of it, add the unit, such as 18in or 3.2g",
			p.Goods.Title())
	case !several && m.GetMaterial() != custodyv1.Material_MATERIAL_METAL:
		return nil, fault.New(NoEqualPieces, "part", "%s is not several equal pieces; sell all of it, or take some out first", p.Goods.Title())
	case count > m.Count:
		return nil, fault.New(fault.Invalid, "part", "there are only %d pieces: expected 1 to %[1]d", m.Count)
	default:
		return &custodyv1.Portion{Count: count}, nil
	}
}
