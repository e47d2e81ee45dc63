package trade

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/office"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Incident is 'custody incident'.
func Incident(a *cli.App) *cobra.Command {
	var action cli.Action
	cmd := &cobra.Command{
		Use:   "incident ITEM lost|stolen|recovered|damaged|repaired|destroyed",
		Short: "Report what happened to an item that you hold or own",
		Long: "Report what happened to an item that you hold or own. What is lost or stolen moves no\nmore until it is reported recovered (or found); what is destroyed is gone for good.\n\n" +
			"For a piece that you sold to a customer, you report lost, stolen and recovered.",
		Args:      cli.Arguments("ITEM", "WHAT"),
		ValidArgs: words.All[custodyv1.IncidentKind](),
		RunE: func(cmd *cobra.Command, args []string) error {
			kind, err := registry.ParseIncident(args[1])
			if err != nil {
				return cli.Usage(cmd, "%v", err)
			}
			return action.Perform(a, request.Of(kind), args[0], "Item %s is reported "+words.Of(kind)+".")
		},
	}
	action.Add(cmd)
	cmd.AddCommand(caseListCommand(a, "list", office.Thefts, "stolen item", "Association: list the goods that are reported stolen"))
	return action.AddRequestFlags(a, cmd)
}
