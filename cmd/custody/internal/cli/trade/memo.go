package trade

import (
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Memo is 'custody memo'.
func Memo(a *cli.App) *cobra.Command {
	flags := sendFlags{mode: custodyv1.Mode_MODE_MEMO}
	cmd := &cobra.Command{
		Use:   "memo ITEM... --to PARTY --until 5d",
		Short: "Send goods on memo to another business; they stay yours",
		Long: `Send goods on memo to another member. They stay yours, and your inbox shows who has
them until when. If the other buys them: 'custody send ITEM --mode memo-to-sale'.`,
		Example: `  custody memo AL-101 AL-102 --to "North Gems" --until 5d`,
		RunE:    func(cmd *cobra.Command, args []string) error { return send(a, args, flags) },
	}
	flags.add(a, cmd)
	flags.addTerms(cmd, func(text string) (time.Time, error) {
		if _, err := strconv.Atoi(text); err == nil { // --days 5
			text += "d"
		}
		return a.DueDate(text)
	})
	cli.FlagAliases(cmd, "until", "for", "days")
	cli.Require(cmd, "to", "until")
	return cmd
}

// Return is 'custody return'.
func Return(a *cli.App) *cobra.Command {
	flags := sendFlags{mode: custodyv1.Mode_MODE_RETURN}
	flags.Prefer = []stock.State{stock.Borrowed}
	cmd := &cobra.Command{
		Use:   "return ITEM...",
		Short: "Send memo goods back to their owner",
		Long:  "Send goods that you have on memo, for service or on loan back to their owner, or with\n--to to the business that you have them from.",
		RunE:  func(cmd *cobra.Command, args []string) error { return send(a, args, flags) },
	}
	flags.add(a, cmd)
	return cmd
}
