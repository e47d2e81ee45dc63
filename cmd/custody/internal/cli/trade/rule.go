package trade

import (
	"errors"

	"github.com/spf13/cobra"
	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Rule is 'custody rule'.
func Rule(a *cli.App) *cobra.Command {
	body := &custodyv1.Ruling{}
	var two cli.Countersigning
	cmd := &cobra.Command{
		Use:   "rule ITEM --dispute EVENT --outcome upheld --second ASSOCIATION --draft FILE",
		Short: "End a dispute, or say whether an outside id is the item's",
		Long: `End a dispute: whoever opened it can settle it alone; otherwise two associations rule. With
--outside-id say whether a number that several items claim is this one's: a
laboratory does so alone, or two associations.`,
		RunE: cli.On(a.Item, func(cmd *cobra.Command, item ledger.ItemID, _ []string) error {
			if (body.Dispute == nil) == (body.OutsideId == nil) {
				return cli.Usage(cmd, "expected --dispute or --outside-id")
			}
			body.Item = item[:]
			return cli.Decide(a, item, two, "The ruling on item %s is recorded ("+words.Of(body.Outcome)+").", func(second []byte) proto.Message {
				body.Second = second
				return body
			})
		}),
	}
	cli.Parsed(cmd, &body.Dispute, cli.EventBytes, "dispute", "`event` id of the dispute")
	cli.Parsed(cmd, &body.OutsideId, outsideID, "outside-id", "such as report=GIA:2141438167")
	cli.Choice(cmd, &body.Outcome, "outcome", "how it ends")
	cli.Require(cmd, "outcome")
	two.Add(cmd)
	a.RecordsOne(cmd)
	return cmd
}

func outsideID(text string) (*custodyv1.OutsideId, error) {
	goods, err := stocklist.ParseGoods(text)
	if err != nil || len(goods.OutsideIDs) != 1 {
		return nil, errors.Join(errors.New("expected one such as report=GIA:2141438167"), err)
	}
	return goods.OutsideIDs[0], nil
}
