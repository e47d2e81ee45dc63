package trade

import (
	"errors"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/oversight"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Rule is 'custody rule'.
func Rule(a *cli.App) *cobra.Command {
	var typed oversight.Ruling
	var action cli.Action
	cmd := &cobra.Command{
		Use:   "rule ITEM --dispute EVENT --outcome upheld --second ASSOCIATION",
		Short: "End a dispute, or say whether an outside id is the item's",
		Long: `End a dispute: whoever opened it can settle it alone; otherwise two associations rule. With
--outside-id say whether a number that several items claim is this one's: a
laboratory does so alone, or two associations. The laboratory must be accredited
for grading or origin reports.`,
		RunE: func(cmd *cobra.Command, args []string) error {
			if (typed.Dispute == nil) == (typed.Number == nil) {
				return cli.Usage(cmd, "expected --dispute or --outside-id")
			}
			return action.Perform(a, request.Of(typed), args[0], "The ruling on item %s is recorded ("+words.Of(typed.Outcome)+").")
		},
	}
	cli.Parsed(cmd, &typed.Dispute, cli.EventBytes, "dispute", "`event` id of the dispute")
	cli.Parsed(cmd, &typed.Number, outsideID, "outside-id", "such as report=GIA:2141438167")
	cli.Choice(cmd, &typed.Outcome, "outcome", "how it ends")
	cli.Require(cmd, "outcome")
	addSecondFlag(a, cmd, &action, &typed.Second)
	return addYesFlag(a, cmd, &action)
}

func outsideID(text string) (*custodyv1.OutsideId, error) {
	goods, err := typedgoods.ParseGoods(text)
	if err != nil || len(goods.OutsideIDs) != 1 {
		return nil, errors.Join(errors.New("expected one such as report=GIA:2141438167"), err)
	}
	return goods.OutsideIDs[0], nil
}
