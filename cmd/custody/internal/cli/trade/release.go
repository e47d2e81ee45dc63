package trade

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var releasePurposes = map[string]book.Purpose{"sold": book.ForSale, "memo": book.ForMemo, "return": book.ForReturn, "scrap": book.ForScrap}

// Release is 'custody release'.
func Release(a *cli.App) *cobra.Command {
	var reason custodyv1.OutsideReason
	var flags saleFlags
	cmd := &cobra.Command{
		Use:   "release ITEM --to NAME --country FR --reason sold",
		Short: "Say that an item went to a business that is not on the ledger; for a customer, see sell",
		Long: `Say that an item went to somebody who is not on the ledger: sold, to a consumer, on
memo, for service, to a carrier or on loan. The ledger gets a salted hash of the name;
of a consumer it gets nothing, and --to is left out: 'custody sell' keeps such a name.
Only you can bring the item back with 'custody take-in'; the gap stays visible.

--reason return sends bought goods back to their vendor. --price is the credit, by default
the cost; it reduces the purchase, and is no sale. --reason scrap sends goods to a refiner.
The ledger records only that a non-member owns the goods. 'custody undo' reverses a mistake.

For a whole invoice or memo, use 'custody shipment send --non-member'.`,
		Example: `  custody release AL-101 --to "Harbor Gems" --country US --reason return
  custody release G-1 --part 20g --to "A Refinery" --country US --reason scrap`,
		RunE: func(cmd *cobra.Command, args []string) error {
			if consumer := reason == custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER; consumer != (flags.Customer == "") {
				return cli.Usage(cmd, "expected --to with the name of whoever has the goods now; of a consumer it is left out, or use 'custody sell'")
			}
			if !flags.Due.IsZero() && (reason == custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER || reason == custodyv1.OutsideReason_OUTSIDE_REASON_SOLD) {
				return cli.Usage(cmd, "--until is for goods that come back; leave it out for a sale")
			}
			if flags.Part.GetMicrograms() == 0 {
				flags.Count = flags.Part.GetCount()
				flags.Part = nil
			} else if reason == custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER {
				return cli.Usage(cmd, "for a part that goes to a consumer, use 'custody sell'")
			}
			return flags.run(a, cmd, args, reason)
		},
	}
	flags.add(a, cmd)
	cli.Parsed(cmd, &flags.Due, retail.ParseDue, "until", "the `day` on which goods that are not sold are due back, for your book")
	parseReason := func(text string) (custodyv1.OutsideReason, error) {
		flags.Purpose = releasePurposes[strings.ToLower(text)]
		if flags.Purpose != "" {
			return retail.Reasons[flags.Purpose], nil
		}
		reason, err := words.Parse[custodyv1.OutsideReason](text)
		if err != nil {
			err = fmt.Errorf("%w, or else return or scrap", err)
		}
		return reason, err
	}
	reasons := append(words.All[custodyv1.OutsideReason](), "return", "scrap")
	cli.Parsed(cmd, &reason, parseReason, "reason", "why, as a `word`: "+telling.List(reasons, "or"))
	_ = cmd.RegisterFlagCompletionFunc("reason", cobra.FixedCompletions(reasons, cobra.ShellCompDirectiveNoFileComp)) // the flag exists
	cli.Parsed(cmd, &flags.Part, typedgoods.PortionOrCount, "part", "the `amount` that goes, if not all: 20g, 2.5ct/10, or a number of equal pieces. Weigh the part: its weight is signed as weighed")
	cli.OpeningsFlag(cmd, &flags.Openings)
	cli.Require(cmd, "country", "reason")
	return flags.AddFlags(a, cmd)
}
