package trade

import (
	"os"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func reviewCommand(a *cli.App, verb, short string, outcome custodyv1.ReviewOutcome) *cobra.Command {
	typed := origin.Review{Outcome: outcome}
	var action cli.Action
	cmd := &cobra.Command{
		Use:   verb + " ITEM|BUNDLE [--number 1000105]",
		Short: short,
		Long: short + `.
Name goods that are with you or, for any others, the file that
their owner writes with 'custody bundle'. You are shown the filing before you sign.`,
		RunE: func(_ *cobra.Command, args []string) (err error) {
			var target stock.Target
			if info, statErr := os.Stat(args[0]); statErr == nil && info.Mode().IsRegular() {
				typed.Bundle, err = keyfile.ReadLimited(args[0], bundle.BytesMax)
			} else {
				target, err = a.Target(args[0])
			}
			if err != nil {
				return err
			}
			return action.Record(a, request.Of(typed, target))
		},
	}
	cmd.Flags().StringVar(&typed.Number, "number", "", "the document's `number`, if several were filed")
	cli.Parsed(cmd, &typed.Event, ledger.ParseEventID, "event", "`event` id of the filing, if several have that number")
	cli.Parsed(cmd, &typed.OriginalSHA256, a.HashFile, "file", "your own `file`, to compare with the copy")
	cmd.Flags().BoolVarP(&action.Yes, "yes", "y", false, "do not ask, not even if the copy names another issuer")
	return action.AddRequestFlags(a, cmd)
}
