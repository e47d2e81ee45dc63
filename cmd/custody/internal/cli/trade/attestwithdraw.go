package trade

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func attestWithdrawCommand(a *cli.App) *cobra.Command {
	request := origin.DocumentWithdrawal{Reason: custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_MISTAKE}
	var action cli.Action
	var attestor string
	cmd := &cobra.Command{
		Use:   "withdraw ITEM EVENT --reason retracted",
		Short: "Take an attestation back, as its author or as an association that sponsors them",
		RunE: func(_ *cobra.Command, args []string) (err error) {
			request.Attestation, err = ledger.ParseEventID(args[1])
			if err == nil && attestor != "" {
				request.Attestor, err = a.Party(attestor)
			}
			if err != nil {
				return err
			}
			planner := func(s *shop.Service) cli.Planner[origin.DocumentWithdrawal] {
				return s.Documents.PlanDocumentWithdrawal
			}
			return cli.Perform(a, &action, args[0], planner, request,
				"An attestation of item %s is taken back; whatever relied on it shows that.")
		},
	}
	cli.Choice(cmd, &request.Reason, "reason", "why")
	cmd.Flags().StringVar(&attestor, "attestor", "", "association: `party` id of whoever attested it")
	return action.AddRequestFlags(a, cmd)
}
