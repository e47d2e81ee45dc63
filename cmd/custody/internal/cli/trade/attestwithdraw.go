package trade

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func attestWithdrawCommand(a *cli.App) *cobra.Command {
	reason := custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_MISTAKE
	var attestor string
	cmd := &cobra.Command{
		Use:   "withdraw ITEM EVENT --reason retracted",
		Short: "Take an attestation back, as its author or as an association that sponsors them",
		RunE: cli.On(a.Item, func(_ *cobra.Command, item ledger.ItemID, args []string) error {
			event, err := ledger.ParseEventID(args[1])
			if err != nil {
				return err
			}
			body := &custodyv1.AttestWithdraw{Item: item[:], Attestation: event[:], Reason: reason}
			if attestor != "" {
				party, err := a.Party(attestor)
				if err != nil {
					return err
				}
				body.Attestor = party[:]
			}
			return cli.About(a, item, "An attestation of item %s is taken back; whatever relied on it shows that.",
				body)
		}),
	}
	cli.Choice(cmd, &reason, "reason", "why")
	cmd.Flags().StringVar(&attestor, "attestor", "", "association: `party` id of whoever attested it")
	a.RecordsOne(cmd)
	return cmd
}
