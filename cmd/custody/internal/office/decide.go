package office

import (
	"cmp"
	"context"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Outcome is what became of a signature. Exactly one of its fields is set.
type Outcome struct {
	Recorded *outbox.Result
	Posted   *outbox.Posting // others have yet to sign
}

// Submit signs a plan once decide has accepted it. It records the event or, if others must sign too,
// posts it to their inboxes. Plans come from s.Dealer: PlanAccreditation, PlanAccreditationEnd, PlanRuling, PlanHold,
// PlanHoldRelease, PlanRecall, PlanDismissal and PlanSuspension.
func (s *Service) Submit(ctx context.Context, decide func(*planning.Batch) error, p *planning.Plan) (Outcome, error) {
	done, err := s.Shop.Execute(ctx, outbox.Operation{Plan: planning.Planned(p), Decide: decide, Cosign: &outbox.Cosigning{}})
	if len(done.Results) == 0 {
		return Outcome{Posted: done.Posted}, err
	}
	return Outcome{Recorded: done.Results[0]}, err
}

// Draft returns a posted draft, to be shown in full before Countersign. An accredited laboratory's service has it too.
func (s *Service) Draft(ctx context.Context, id ledger.EventID) (*outbox.PostedDraft, error) {
	return s.Shop.Drafts.FindDraft(ctx, 0, id.String())
}

// Countersign signs a posted draft, and records it if this was the last signature. s.Dealer.CloseDraft declines or withdraws it.
func (s *Service) Countersign(ctx context.Context, id ledger.EventID) (Outcome, error) {
	d, err := s.Draft(ctx, id)
	if err != nil {
		return Outcome{}, err
	}
	if err := s.Shop.Oversight.CheckDraft(ctx, d.Received.Event); err != nil {
		return Outcome{}, err
	}
	plan, posting, err := s.Shop.Drafts.SignPosted(ctx, id)
	if plan == nil {
		return Outcome{Posted: posting}, err
	}
	return s.Submit(ctx, outbox.AcceptAll, plan)
}

// CountersignFile signs a draft that came as a file. It records the event or, if others have yet to sign, posts it to them.
func (s *Service) CountersignFile(ctx context.Context, d *planning.ReceivedDraft) (Outcome, error) {
	plan, err := s.Shop.Drafts.Countersign(d)
	if err != nil {
		return Outcome{}, err
	}
	if plan == nil {
		posting, err := s.Shop.Drafts.PostDraft(ctx, d.Draft)
		return Outcome{Posted: posting}, err
	}
	return s.Submit(ctx, outbox.AcceptAll, plan)
}

// Subject names the business or the goods that an event gives only by id, for somebody who is to sign it. The text is
// empty if there are none, or if they are not known.
func (s *Service) Subject(ctx context.Context, body any) (label, text string) {
	switch body := body.(type) {
	case *custodyv1.PartyRecover:
		return "Business", cmp.Or(s.namer(ctx)(wire.PartyID(body.Party)), "its name is not known here")
	case *custodyv1.Recall:
		if len(body.Item) > 0 {
			return "Goods", s.goodsText(ctx, wire.ItemID(body.Item))
		}
	}
	return "", ""
}
