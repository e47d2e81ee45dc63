package trade

import (
	"github.com/spf13/cobra"
	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Border is 'custody border'.
func Border(a *cli.App) *cobra.Command {
	body := &custodyv1.BorderCross{}
	var on cli.BuildOn
	cmd := &cobra.Command{
		Use:   "border ITEM --from BW --to BE [--certificate EVENT]",
		Short: "Say that an item crosses a border; rough diamonds with their Kimberley certificate",
		RunE: func(cmd *cobra.Command, args []string) error {
			return cli.Say(cmd.Context(), a, args[0], on, "Item %s crosses from "+body.From+" to "+body.To+".", func(ref *custodyv1.ItemRef) proto.Message {
				body.Item = ref
				return body
			})
		},
	}
	f := cmd.Flags()
	f.StringVar(&body.From, "from", "", "country that it leaves")
	f.StringVar(&body.To, "to", "", "country that it enters")
	cli.Parsed(cmd, &body.Certificate, cli.EventBytes, "certificate", "`event` id of the attestation of its Kimberley certificate")
	f.StringVar(&body.HsCode, "hs", "", "customs code of six digits")
	cli.Require(cmd, "from", "to")
	on.Add(cmd)
	a.RecordsOne(cmd)
	return cmd
}
