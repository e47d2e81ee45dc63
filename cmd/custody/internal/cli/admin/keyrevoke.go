package admin

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func keyRevokeCommand(a *cli.App) *cobra.Command {
	reason := custodyv1.RevokeReason_REVOKE_REASON_REPLACED
	cmd := &cobra.Command{
		Use:   "revoke KEY_ID --reason lost",
		Short: "Revoke a key of your party, from now on",
		Long: `Revoke a key of your party, from now on. Of the links and QR codes that it made, only those of
pieces already sold to customers keep working. With --reason compromised those end too.`,
		RunE: func(cmd *cobra.Command, args []string) error {
			id, err := ledger.ParseKeyID(args[0])
			if err != nil {
				return fmt.Errorf("%w; 'custody party show' lists the keys of a party", err)
			}
			party, err := a.OwnParty()
			if err != nil {
				return err
			}
			done := fmt.Sprintf("Key %s of party %s is revoked (%s). What it signed before stands.", ledger.KeyIDText(id), party, words.Of(reason))
			body := &custodyv1.KeyRevoke{KeyId: id[:], Reason: reason}
			fmt.Fprintln(a.Err, format.LinksEnded(body))
			return a.Show(a.Submit(body, done))
		},
	}
	cli.Choice(cmd, &reason, "reason", "why")
	a.RecordsOne(cmd)
	return cmd
}
