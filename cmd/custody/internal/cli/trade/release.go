package trade

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Release is 'custody release'.
func Release(a *cli.App) *cobra.Command {
	var reason custodyv1.OutsideReason
	var flags saleFlags
	flags.Scripted = func(*dealer.Result) string {
		return "Item %s is released (" + words.Of(reason) + ") to somebody outside the ledger, in " + flags.Country + "."
	}
	cmd := &cobra.Command{
		Use:   "release ITEM --to NAME --country FR --reason sold",
		Short: "Say that an item went to a business that is not on the ledger; for a customer, see sell",
		Long: `Say that an item went to somebody who is not on the ledger: sold, to a consumer, on
memo, for service, to a carrier or on loan. The ledger gets a salted hash of the name;
of a consumer it gets nothing, and --to is left out: 'custody sell' keeps such a name.
Only you can bring the item back with 'custody take-in'; the gap stays visible.`,
		RunE: func(cmd *cobra.Command, args []string) error {
			if consumer := reason == custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER; consumer != (flags.Customer == "") {
				return cli.Usage(cmd, "expected --to with the name of whoever has the goods now; of a consumer it is left out, or use 'custody sell'")
			}
			if !flags.Due.IsZero() && (reason == custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER || reason == custodyv1.OutsideReason_OUTSIDE_REASON_SOLD) {
				return cli.Usage(cmd, "--until is for goods that come back; leave it out for a sale")
			}
			return flags.run(a, cmd, args, reason)
		},
	}
	flags.add(a, cmd)
	cli.Parsed(cmd, &flags.Due, retail.ParseDue, "until", "the `day` on which goods that are not sold are due back, for your book")
	cli.Choice(cmd, &reason, "reason", "why")
	cli.OpeningsFlag(cmd, &flags.Openings)
	cli.Require(cmd, "country", "reason")
	return flags.AddFlags(a, cmd)
}
