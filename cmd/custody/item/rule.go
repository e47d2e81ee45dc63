package item

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/describe"
	"github.com/custodyledger/custodyledger/cmd/custody/signing"
	"github.com/custodyledger/custodyledger/cmd/custody/words"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Rule is 'custody rule'.
func Rule(a *cli.App) *cobra.Command {
	var outcome custodyv1.RulingOutcome
	var dispute, outside string
	var two signing.Countersigning
	cmd := &cobra.Command{
		Use:   "rule ITEM --dispute EVENT --outcome upheld --second ASSOCIATION --draft FILE",
		Short: "End a dispute, or say whether an outside id is the item's",
		Long: `End a dispute: who opened it settles it alone; else two associations rule. With
--outside-id say whether a number that several items claim is this one's: a
laboratory does so alone, or two associations.`,
		RunE: cli.On(a.Item, func(cmd *cobra.Command, item ledger.ItemID, _ []string) error {
			body := &custodyv1.Ruling{Item: item[:], Outcome: outcome}
			switch {
			case (dispute == "") == (outside == ""):
				return cli.Usage(cmd, "expected --dispute or --outside-id")
			case dispute != "":
				id, err := ledger.ParseEventID(dispute)
				if err != nil {
					return err
				}
				body.Dispute = id[:]
			default:
				goods, err := describe.Parse(outside)
				if err != nil || len(goods.OutsideIDs) != 1 {
					return cli.Usage(cmd, "--outside-id %q: expected one such as report=GIA:2141438167 (%v)", outside, err)
				}
				body.OutsideId = goods.OutsideIDs[0]
			}
			return signing.Decide(cmd.Context(), a, item, two, "It is ruled on item %s ("+words.Of(outcome)+").", func(second []byte) *custodyv1.Event {
				body.Second = second
				return &custodyv1.Event{Body: &custodyv1.Event_Ruling{Ruling: body}}
			})
		}),
	}
	cmd.Flags().StringVar(&dispute, "dispute", "", "`event` id of the dispute")
	cmd.Flags().StringVar(&outside, "outside-id", "", "such as report=GIA:2141438167")
	cli.Choice(cmd, &outcome, "outcome", "how it ends")
	cli.Require(cmd, "outcome")
	two.Add(cmd)
	a.RecordsOne(cmd)
	return cmd
}
