package trade

import (
	"errors"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/oversight"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Rule is 'custody rule'.
func Rule(a *cli.App) *cobra.Command {
	var request oversight.Ruling
	var action cli.Action
	cmd := &cobra.Command{
		Use:   "rule ITEM --dispute EVENT --outcome upheld --second ASSOCIATION",
		Short: "End a dispute, or say whether an outside id is the item's",
		Long: `End a dispute: whoever opened it can settle it alone; otherwise two associations rule. With
--outside-id say whether a number that several items claim is this one's: a
laboratory does so alone, or two associations. From rules version 3 on, the
laboratory must be accredited for grading or origin reports.`,
		RunE: func(cmd *cobra.Command, args []string) error {
			if (request.Dispute == nil) == (request.Number == nil) {
				return cli.Usage(cmd, "expected --dispute or --outside-id")
			}
			planner := func(s *shop.Service) cli.Planner[oversight.Ruling] { return s.Oversight.PlanRuling }
			return cli.Perform(a, &action, args[0], planner, request,
				"The ruling on item %s is recorded ("+words.Of(request.Outcome)+").")
		},
	}
	cli.Parsed(cmd, &request.Dispute, cli.EventBytes, "dispute", "`event` id of the dispute")
	cli.Parsed(cmd, &request.Number, outsideID, "outside-id", "such as report=GIA:2141438167")
	cli.Choice(cmd, &request.Outcome, "outcome", "how it ends")
	cli.Require(cmd, "outcome")
	addSecondFlag(a, cmd, &action, &request.Second)
	return addYesFlag(a, cmd, &action)
}

func outsideID(text string) (*custodyv1.OutsideId, error) {
	goods, err := typedgoods.ParseGoods(text)
	if err != nil || len(goods.OutsideIDs) != 1 {
		return nil, errors.Join(errors.New("expected one such as report=GIA:2141438167"), err)
	}
	return goods.OutsideIDs[0], nil
}
