package office

import (
	"context"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/planning"
	"github.com/custodyledger/custodyledger/ledger"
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
	done, err := s.Dealer.Execute(ctx, outbox.Operation{Plan: planning.Planned(p), Decide: decide, Cosign: &outbox.Cosigning{}})
	if len(done.Results) == 0 {
		return Outcome{Posted: done.Posted}, err
	}
	return Outcome{Recorded: done.Results[0]}, err
}

// Draft returns a posted draft, to be shown in full before Countersign. An accredited laboratory's service has it too.
func (s *Service) Draft(ctx context.Context, id ledger.EventID) (*outbox.PostedDraft, error) {
	return s.Dealer.Drafts.FindDraft(ctx, 0, id.String())
}

// Countersign signs a posted draft, and records it if this was the last signature. s.Dealer.CloseDraft declines or withdraws it.
func (s *Service) Countersign(ctx context.Context, id ledger.EventID) (Outcome, error) {
	plan, posting, err := s.Dealer.Drafts.SignPosted(ctx, id)
	if plan == nil {
		return Outcome{Posted: posting}, err
	}
	return s.Submit(ctx, outbox.AcceptAll, plan)
}
