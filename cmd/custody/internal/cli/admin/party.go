package admin

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/office"
)

// Party is 'custody party'.
func Party(a *cli.App) *cobra.Command {
	return cli.Group("party", "Invite, admit, suspend, sponsor and show parties",
		cli.KeepsIDs(inviteCommand(a)), requestsCommand(a), cli.KeepsIDs(admitCommand(a)), refuseCommand(a),
		cli.KeepsIDs(requestCommand(a)), suspendCommand(a), sponsorCommand(a), cli.KeepsIDs(partyShowCommand(a)),
		recoverCommand(a), succeedCommand(a), objectCommand(a), partyListCommand(a))
}

func partyListCommand(a *cli.App) *cobra.Command {
	var q office.MemberQuery
	cmd := a.MemberList("Association: list the members of all associations, with role, state and sponsors", &q)
	cmd.Flags().BoolVar(&q.Auditors, "auditors", false, "only auditors, who read everybody's trade")
	return cmd
}
