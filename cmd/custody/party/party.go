// Package party holds the commands for parties and their keys.
package party

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/cli"
)

// Command is 'custody party'.
func Command(a *cli.App) *cobra.Command {
	return cli.Group("party", "Invite, admit, suspend, sponsor and show parties",
		cli.KeepsIDs(inviteCommand(a)), requestsCommand(a), cli.KeepsIDs(admitCommand(a)), refuseCommand(a),
		cli.KeepsIDs(requestCommand(a)), suspendCommand(a), sponsorCommand(a), cli.KeepsIDs(showCommand(a)),
		recoverCommand(a), succeedCommand(a), objectCommand(a))
}
