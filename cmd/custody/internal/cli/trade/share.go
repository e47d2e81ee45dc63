package trade

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
)

// Share is 'custody share'.
func Share(a *cli.App) *cobra.Command {
	var action cli.Action
	cmd := &cobra.Command{
		Use:   "share ITEM PARTY=PARTS... --draft FILE",
		Short: "Agree with partners who owns how much of an item",
		Long: `Agree with partners who owns how much of an item: all owners that there will be,
each with its parts of the sum, the managing owner, who signs sales, first. Everybody
who owns or will own signs: 'custody countersign' on the draft, one after the other.`,
		RunE: func(_ *cobra.Command, args []string) error {
			stakes, err := parseStakes(a, args[1:])
			if err != nil {
				return err
			}
			return action.Perform(a, request.Of(stakes), args[0], "The owners of item %s are changed.")
		},
	}
	action.AddDraftFlags(cmd)
	return action.AddRequestFlags(a, cmd)
}

func parseStakes(a *cli.App, owners []string) (stakes []registry.Stake, err error) {
	for _, text := range owners {
		partyText, partsText, _ := strings.Cut(text, "=")
		party, err := a.Party(partyText)
		if err != nil {
			return nil, err
		}
		parts, err := strconv.ParseUint(partsText, 10, 32)
		if err != nil || parts == 0 {
			return nil, fmt.Errorf("%s: expected PARTY=PARTS with a number of parts", text)
		}
		stakes = append(stakes, registry.Stake{Owner: party, Parts: uint32(parts)})
	}
	return stakes, nil
}
