package shop

import (
	"context"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
)

var proposalField = []site.Field{{Name: "proposal", Label: "Id of the proposal", Required: true}}

var proposalForms = []*form{
	{Name: "adopt-proposal", Title: "Adopt a correction", Button: "Continue", run: adoptProposal, Fields: proposalField},
	{Name: "decline-proposal", Title: "Decline a correction", Button: "Continue", run: declineProposal, Fields: proposalField},
	{Name: "withdraw-proposal", Title: "Withdraw your proposal", Button: "Continue", run: withdrawProposal, Fields: proposalField},
	{Name: "amend-to-answer", Title: "Amend the record and file the answer", Button: "Look at it", run: amendToAnswer,
		Note:   "Do this if the supplier is right. You see each item before anything is signed.",
		Fields: []site.Field{{Name: "supplier", Label: "Supplier", Required: true, Wide: true}}},
}

func adoptProposal(t *task) error    { return t.decideProposal(t.Dealer.Proposals.PlanAdopt) }
func declineProposal(t *task) error  { return t.decideProposal(t.Dealer.Proposals.PlanDecline) }
func withdrawProposal(t *task) error { return t.decideProposal(t.Dealer.Proposals.PlanWithdraw) }

func (t *task) decideProposal(plan func(context.Context, string) (*planning.Batch, error)) error {
	_, err := t.fix(func() (*planning.Batch, error) { return plan(t.Ctx, t.Values["proposal"]) })
	return err
}

func amendToAnswer(t *task) error {
	_, err := t.fix(func() (*planning.Batch, error) {
		return t.Dealer.Proposals.PlanAdoptAnswers(t.Ctx, t.Values["supplier"])
	})
	return err
}
