package party

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/words"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func keyRevokeCommand(a *cli.App) *cobra.Command {
	reason := custodyv1.RevokeReason_REVOKE_REASON_REPLACED
	cmd := &cobra.Command{
		Use:   "revoke KEY_ID --reason lost",
		Short: "Revoke a key of your party, from now on",
		RunE: func(cmd *cobra.Command, args []string) error {
			id, err := ledger.ParseKeyID(args[0])
			if err != nil {
				return fmt.Errorf("%w; 'custody party show' lists the keys of a party", err)
			}
			s, err := a.Session()
			if err != nil {
				return err
			}
			event, err := s.Author.KeyRevoke(id, reason)
			if err != nil {
				return err
			}
			return a.Append(cmd.Context(), s.Client, event, fmt.Sprintf("Key %s of party %s is revoked (%s). What it signed before stands.", ledger.KeyIDText(id), s.Author.Party(), words.Of(reason)))
		},
	}
	cli.Choice(cmd, &reason, "reason", "why")
	a.RecordsOne(cmd)
	return cmd
}
