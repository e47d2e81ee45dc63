package registry

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Details are values that the record of a piece lacked. Each can be given once.
type Details struct {
	Mass *custodyv1.Mass // gross
	// Lines are for stocklist.ParseLineDetails, and Added for stocklist.ParseBill.
	Lines, Added []string
	Complete     bool // the bill now lists every part
}

// PlanDetails plans filling in what was unknown about a piece.
func (s *Service) PlanDetails(ctx context.Context, t stock.Target, d Details) (*planning.Plan, error) {
	if d.Mass == nil && len(d.Lines)+len(d.Added) == 0 && !d.Complete {
		return nil, fault.New(fault.Missing, "", "nothing is filled in; give the weight of the piece, a value of a line, or a further part")
	}
	added, err := typedgoods.ParseBill("bill", d.Added)
	if err != nil {
		return nil, err
	}
	p, err := s.core.StartPlan(ctx, t)
	if err != nil {
		return nil, err
	}
	body := &custodyv1.Specify{Item: p.Ref(), Mass: d.Mass, Added: added, BillComplete: d.Complete}
	if body.Lines, err = parseLineDetails(d.Lines, p.Goods.Raw().View.GetMatter().GetBill()); err != nil {
		return nil, err
	}
	p.SetBody(body)
	p.Say("Fill in", "Filled in", "with", format.Specified(body))
	p.Text = "Filled in " + p.Goods.Label + " with " + format.Specified(body) + "." // the description is now out of date
	if s.staysFixable(p) {
		p.Note(fixableUntil)
	} else {
		p.Note("This is final: a value cannot be filled in twice.")
	}
	p.Warn(planning.ForGood)
	warnOfWeights(p, body)
	s.expectOwner(ctx, p)
	return p, nil
}

// UnlikelyWeight is the code of the warning that a weight, which can be filled in only once, is probably mistyped.
const UnlikelyWeight fault.Code = "unlikely-weight"

// Weights, in micrograms, above which a missing decimal point is likelier than the weight.
const (
	smallPieceMassMax = 25_000_000
	pieceMassMax      = 250_000_000
	stoneMassMax      = 6_000_000 // 30 ct
)

var smallPiece = lazyregexp.New(`(?i)\b(ring|band|earring|stud|pendant|charm)s?\b`)

// warnOfWeights questions weights that are unlikely for the piece, since they cannot be given again.
func warnOfWeights(p *planning.Plan, body *custodyv1.Specify) {
	m := p.Goods.Raw().View.GetMatter()
	pieceMax := uint64(pieceMassMax)
	if smallPiece.MatchString(p.Goods.Name) {
		pieceMax = smallPieceMassMax
	}
	pieceMax *= uint64(max(m.GetCount(), 1))
	check := func(micrograms, limit uint64, material custodyv1.Material, what string) {
		if micrograms > limit {
			p.Warn(business.Warning{Code: UnlikelyWeight, Message: fmt.Sprintf(
				"%s is very heavy for %s; check the decimal point and the unit.", telling.Weight(micrograms, material), what)})
		}
	}
	check(body.Mass.GetMicrograms(), pieceMax, 0, "this piece")
	for _, d := range body.Lines {
		line, limit := m.GetBill()[d.Line-1], pieceMax
		count := cmp.Or(d.Count, line.Count)
		if telling.IsStone(line.Material) && (count > 0 || line.Form == custodyv1.Form_FORM_SINGLE) {
			limit = min(limit, stoneMassMax*uint64(max(count, 1)))
		}
		check(d.Mass.GetMicrograms(), limit, line.Material, fmt.Sprintf("line %d of this piece", d.Line))
	}
}

func parseLineDetails(texts []string, bill []*custodyv1.BillLine) (lines []*custodyv1.LineDetails, err error) {
	for _, text := range texts {
		d, err := typedgoods.ParseLineDetails(text, bill)
		if err != nil {
			return nil, typedgoods.ValueError("line", text, err)
		}
		if slices.ContainsFunc(lines, func(other *custodyv1.LineDetails) bool { return other.Line == d.Line }) {
			return nil, fault.New(fault.Invalid, "line", "line %d is named twice; give its values together", d.Line)
		}
		lines = append(lines, d)
	}
	slices.SortFunc(lines, func(a, b *custodyv1.LineDetails) int { return cmp.Compare(a.Line, b.Line) })
	return lines, nil
}

// expectOwner sets the obstacle unless the business owns the item.
func (s *Service) expectOwner(ctx context.Context, p *planning.Plan) {
	if p.Record() != nil && !s.core.Owns(p.Record().View) {
		s.core.Planner.Expect(ctx, p, ledger.NotOwner, stock.States...)
	}
}
