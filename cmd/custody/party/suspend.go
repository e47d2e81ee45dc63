package party

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func suspendCommand(a *cli.App) *cobra.Command {
	var reason custodyv1.SuspendReason
	cmd := &cobra.Command{
		Use:   "suspend PARTY --reason under-review",
		Short: "Association: suspend your sponsorship of a party",
		Long:  "Suspend your sponsorship of a party. It blocks the party only if no other\nassociation sponsors it; it may still return what it does not own.",
		RunE: func(cmd *cobra.Command, args []string) error {
			return sponsorship(a, cmd, args[0], fmt.Sprintf("is suspended by your association (%s)", words.Of(reason)), func(author *client.Author, party ledger.PartyID) (ledger.SignedEvent, error) {
				return author.PartySuspend(party, reason)
			})
		},
	}
	cli.Choice(cmd, &reason, "reason", "why")
	cli.Require(cmd, "reason")
	a.RecordsOne(cmd)
	return cmd
}
