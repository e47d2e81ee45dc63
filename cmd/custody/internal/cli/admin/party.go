package admin

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
)

// Party is 'custody party'.
func Party(a *cli.App) *cobra.Command {
	return cli.Group("party", "Invite, admit, suspend, sponsor and show parties",
		cli.KeepsIDs(inviteCommand(a)), cli.KeepsIDs(requestsCommand(a)), cli.KeepsIDs(admitCommand(a)), refuseCommand(a),
		cli.KeepsIDs(requestCommand(a)), suspendCommand(a), sponsorCommand(a), cli.KeepsIDs(partyShowCommand(a)),
		recoverCommand(a), succeedCommand(a), objectCommand(a), partyListCommand(a))
}
