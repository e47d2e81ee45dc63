package trade

import (
	"strings"

	"github.com/spf13/cobra"
	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Incident is 'custody incident'.
func Incident(a *cli.App) *cobra.Command {
	var on cli.BuildOn
	cmd := &cobra.Command{
		Use:   "incident ITEM lost|stolen|recovered|damaged|repaired|destroyed",
		Short: "Report what happened to an item that you hold or own",
		Long: "Report what happened to an item that you hold or own. What is lost or stolen moves no\nmore until it is reported recovered (or found); what is destroyed is gone for good.\n\n" +
			"For a piece that you sold to a customer, you report lost, stolen and recovered (rules version 2).",
		Args:      cli.Arguments("ITEM", "WHAT"),
		ValidArgs: words.All[custodyv1.IncidentKind](),
		RunE: func(cmd *cobra.Command, args []string) error {
			if strings.EqualFold(args[1], "found") {
				args[1] = "recovered"
			}
			kind, err := words.Parse[custodyv1.IncidentKind](args[1])
			if err != nil {
				return cli.Usage(cmd, "%v", err)
			}
			return cli.Say(cmd.Context(), a, args[0], on, "Item %s is reported "+words.Of(kind)+".", func(ref *custodyv1.ItemRef) proto.Message {
				return &custodyv1.Incident{Item: ref, Kind: kind}
			})
		},
	}
	on.Add(cmd)
	a.RecordsOne(cmd)
	return cmd
}
