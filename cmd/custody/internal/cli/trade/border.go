package trade

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/registry"
)

// Border is 'custody border'.
func Border(a *cli.App) *cobra.Command {
	var request registry.Crossing
	var action cli.Action
	cmd := &cobra.Command{
		Use:   "border ITEM --from BW --to BE [--certificate EVENT]",
		Short: "Say that an item crosses a border; rough diamonds with their Kimberley certificate",
		RunE: func(_ *cobra.Command, args []string) error {
			planner := func(s *business.Service) cli.Planner[registry.Crossing] { return s.Registry.PlanBorder }
			return cli.Perform(a, &action, args[0], planner, request,
				"Item %s crosses from "+request.From+" to "+request.To+".")
		},
	}
	f := cmd.Flags()
	f.StringVar(&request.From, "from", "", "country that it leaves")
	f.StringVar(&request.To, "to", "", "country that it enters")
	cli.Parsed(cmd, &request.Certificate, cli.EventBytes, "certificate", "`event` id of the attestation of its Kimberley certificate")
	f.StringVar(&request.HSCode, "hs", "", "customs code of six digits")
	cli.Require(cmd, "from", "to")
	action.Add(cmd)
	return action.AddRequestFlags(a, cmd)
}
