package trade

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func attestWithdrawCommand(a *cli.App) *cobra.Command {
	typed := origin.DocumentWithdrawal{Reason: custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_MISTAKE}
	var action cli.Action
	var attestor string
	cmd := &cobra.Command{
		Use:   "withdraw ITEM EVENT --reason retracted",
		Short: "Take an attestation back, as its author or as an association that sponsors them",
		RunE: func(_ *cobra.Command, args []string) (err error) {
			typed.Attestation, err = ledger.ParseEventID(args[1])
			if err == nil && attestor != "" {
				typed.Attestor, err = a.Party(attestor)
			}
			if err != nil {
				return err
			}
			return action.Perform(a, request.Of(typed), args[0], "An attestation of item %s is taken back; whatever relied on it shows that.")
		},
	}
	cli.Choice(cmd, &typed.Reason, "reason", "why")
	cmd.Flags().StringVar(&attestor, "attestor", "", "association: `party` id of whoever attested it")
	return action.AddRequestFlags(a, cmd)
}
