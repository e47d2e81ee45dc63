package admin

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func approveCommand(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "approve EVENT --key GOVERNANCE_KEY",
		Short: "Approve a proposal",
		Long: `Approve a proposal in the name of your association. It is shown first.
Compare new keys with those that the other association reads to you.`,
		Args: cli.Arguments("EVENT"),
	}
	a.RecordsOne(cmd)
	return signs(a, cmd, func(t *act, args []string) error {
		id, err := ledger.ParseEventID(args[0])
		if err != nil {
			return err
		}
		if err := t.begin(); err != nil {
			return err
		}
		if err := t.agree("This approves:", t.proposalText(id)); err != nil {
			return err
		}
		return t.record("The policy is approved; 'custody gov show' says what is in force.", &custodyv1.PolicyApprove{Proposal: id[:]})
	})
}

func withdrawCommand(a *cli.App) *cobra.Command {
	return records(a, &cobra.Command{
		Use:   "withdraw EVENT --key GOVERNANCE_KEY",
		Short: "Withdraw your proposal, or your approval of another's",
		Args:  cli.Arguments("EVENT"),
	}, func(t *act, args []string) error {
		id, err := ledger.ParseEventID(args[0])
		if err != nil {
			return err
		}
		if err := t.agree("This ends the proposal if it is yours, and otherwise takes back your approval:", t.proposalText(id)); err != nil {
			return err
		}
		return t.record("It is withdrawn.", &custodyv1.ProposalWithdraw{Proposal: id[:]})
	})
}

func (s *state) proposalText(id ledger.EventID) string {
	g := s.report()
	for _, p := range append(g.Proposals, g.Adopted) {
		if p != nil && p.Event == id.String() {
			var b strings.Builder
			p.text(&b)
			return b.String()
		}
	}
	return "  Attention: this event is no open proposal, or is not final yet. What it changes cannot be shown."
}
