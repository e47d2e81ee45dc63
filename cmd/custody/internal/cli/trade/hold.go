package trade

import (
	"github.com/spf13/cobra"
	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Hold is 'custody hold'.
func Hold(a *cli.App) *cobra.Command {
	var authority custodyv1.HoldAuthority
	var order []byte
	var two cli.Countersigning
	cmd := &cobra.Command{
		Use:   "hold ITEM --authority court --order FILE --second ASSOCIATION --draft FILE",
		Short: "Association: stop an item, together with a second association",
		RunE: cli.On(a.Item, func(_ *cobra.Command, item ledger.ItemID, _ []string) error {
			return cli.Decide(a, item, two, "Item %s is held.", func(second []byte) proto.Message {
				return &custodyv1.Hold{Item: item[:], Authority: authority, OrderSha256: order, Second: second}
			})
		}),
	}
	cli.Choice(cmd, &authority, "authority", "who orders it")
	cli.Parsed(cmd, &order, cli.HashFile, "order", "the order as a `file`; its SHA-256 is recorded")
	cli.Require(cmd, "authority", "order")
	two.Add(cmd)
	cmd.AddCommand(holdReleaseCommand(a))
	a.RecordsOne(cmd)
	return cmd
}

func holdReleaseCommand(a *cli.App) *cobra.Command {
	var two cli.Countersigning
	cmd := &cobra.Command{
		Use:   "release ITEM EVENT --second ASSOCIATION --draft FILE",
		Short: "Association: end a hold, together with a second association",
		RunE: cli.On(a.Item, func(_ *cobra.Command, item ledger.ItemID, args []string) error {
			hold, err := ledger.ParseEventID(args[1])
			if err != nil {
				return err
			}
			return cli.Decide(a, item, two, "A hold on item %s is released.", func(second []byte) proto.Message {
				return &custodyv1.HoldRelease{Item: item[:], Hold: hold[:], Second: second}
			})
		}),
	}
	two.Add(cmd)
	a.RecordsOne(cmd)
	return cmd
}
