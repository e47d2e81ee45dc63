package admin

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/ledger"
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
		return t.commit(t.PlanApproval(id), "The policy is approved; 'custody gov show' says what is in force.")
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
		return t.commit(t.PlanVoteWithdrawal(id), "It is withdrawn.")
	})
}
