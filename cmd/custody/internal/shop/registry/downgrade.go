package registry

import (
	"context"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// LessValuable is the code of the warning that a downgrade stays on record.
const LessValuable fault.Code = "less-valuable"

// Downgrade corrects stones or pearls towards the less valuable.
type Downgrade struct {
	Line       uint32                // of a piece's bill, from 1; zero for the item itself
	Nature     custodyv1.Nature      // what goods recorded as natural really are; may be zero
	Treatments *custodyv1.Treatments // that were not disclosed; may be nil
}

// PlanDowngrade plans a downgrade of a loose item, a set one, or a line of a piece.
func (s *Service) PlanDowngrade(ctx context.Context, t stock.Target, d Downgrade) (*planning.Plan, error) {
	if d.Nature == 0 && d.Treatments == nil {
		return nil, fault.New(fault.Missing, "nature", "say what the goods really are, or which treatment they had")
	}
	p, err := s.core.StartPlan(ctx, t)
	if err != nil {
		return nil, err
	}
	if err := p.CheckLine(d.Line); err != nil {
		return nil, err
	}
	if d.Line == 0 && p.Goods.Raw().View.GetMatter().GetForm() == custodyv1.Form_FORM_PIECE {
		return nil, fault.New(planning.NameThePart, "line",
			"%s is a piece; say which line is meant, or name the stone that is set in it", p.Goods.Title()).With("item", p.Goods.Label)
	}
	body := &custodyv1.Downgrade{Item: p.Ref(), BillLine: d.Line, Nature: d.Nature, Treatments: proto.CloneOf(d.Treatments)}
	p.Say("Correct"+planning.OnLine(d.Line), "Corrected"+planning.OnLine(d.Line), "to", format.Downgraded(body))
	if p, err = s.onPiece(ctx, p, body); err != nil {
		return nil, err
	}
	lasts := "This is for good: it cannot be corrected back, and every later owner sees it."
	if s.staysFixable(p) {
		lasts = "Every later owner sees this. " + fixableUntil
	}
	p.Warn(business.Warning{Code: LessValuable, Routine: true, Message: lasts})
	if p.Record() == nil || !s.core.IsCustomers(p.Goods.Raw().View) {
		s.expectOwner(ctx, p)
	}
	return p, nil
}

const fixableUntil = "You can fix a mistake only until the goods are sold, used or sent to another member."

// staysFixable reports whether an amendment could still overwrite what a plan records.
func (s *Service) staysFixable(p *planning.Plan) bool {
	v := p.Goods.Raw().View
	return v.GetAmendable() && !s.core.IsCustomers(v)
}

// onPiece sets a plan's body. For a set item it returns the plan of its piece, which the event must name.
func (s *Service) onPiece(ctx context.Context, p *planning.Plan, body *custodyv1.Downgrade) (*planning.Plan, error) {
	if within := p.Goods.Raw().View.GetWithin(); len(within) > 0 {
		piece, err := s.core.StartPlan(ctx, stock.Target{Item: wire.ItemID(within)})
		if err != nil {
			return nil, err
		}
		piece.Title, piece.Question, piece.Text = p.Title, p.Question, p.Text
		piece.Adopt(p)
		*piece.Change() = *p.Change()
		body.Item, body.Part = piece.Ref(), p.Ref()
		p = piece
	}
	p.SetBody(body)
	return p, nil
}
