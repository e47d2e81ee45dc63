package trade

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/office"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// Advisories is 'custody advisories'.
func Advisories(a *cli.App) *cobra.Command {
	var party ledger.PartyID
	cmd := &cobra.Command{
		Use:   "advisories [ITEM]",
		Short: "List recalls, withdrawn documents and findings that concern your goods",
		Long: `List what speaks against the goods that you own, hold, are offered or have sold to a
customer: recalls, withdrawn or reused documents, contrary findings and stolen numbers.
With ITEM it also gives the item's other stops and warnings, as buyers see them.

An association or auditor gets those of the whole ledger, or --of one party, each with the
event that 'custody dismiss' takes. With ITEM it also gets the late documents and
corrections on the lots that the item came from.`,
		Args: cobra.MaximumNArgs(1),
		RunE: cli.With(a.SyncedIfOwnShop, func(cmd *cobra.Command, s *shop.Service, args []string) (err error) {
			var item ledger.ItemID
			if len(args) > 0 {
				if item, err = a.Item(args[0]); err != nil {
					return err
				}
			}
			var r advisoryList
			r.named = len(args) > 0
			r.Items, err = s.Advisories(cmd.Context(), item, party)
			return a.Show(r, err)
		}),
	}
	cli.Parsed(cmd, &party, a.Party, "of", "association: only the goods of this `party`")
	cmd.AddCommand(a.ShopCommand("done ITEM...", "Take the concerns of items out of your inbox once you have dealt with them", markHandled))
	cmd.AddCommand(caseListCommand(a, "unconfirmed", office.Findings, "unconfirmed finding",
		"Association: list the findings that no accredited issuer has confirmed"))
	return cmd
}

func markHandled(_ context.Context, a *cli.App, _ *shop.Service, args []string) error {
	s, err := a.SyncedShop()
	if err != nil {
		return err
	}
	items, err := cli.ParseItems(a, args)
	if err != nil {
		return err
	}
	return a.Show(handled{len(items)}, s.MarkHandled(items...))
}

type handled struct {
	Count int `json:"items"`
}

func (h handled) Text(w io.Writer) {
	fmt.Fprintf(w, "The concerns of %s have left your inbox. They stay on the goods, and a new one is shown again.\n",
		telling.Count(h.Count, "item"))
}

type advisoryList struct {
	Items []stock.Advised `json:"items"`
	named bool
}

func (l advisoryList) Text(w io.Writer) {
	if len(l.Items) == 0 {
		fmt.Fprintf(w, "No advisory%s. 'custody list --contested' shows other stops and warnings.\n", words.AsOneNodeSays(w))
	}
	for _, item := range l.Items {
		fmt.Fprintln(w, item.Title)
		for _, a := range item.Advisories {
			fmt.Fprintf(w, "  %s: %s\n", a.Rank, a.Text)
			if a.Event != "" {
				fmt.Fprintf(w, "    event %s%s\n", a.Event, words.After(" about item ", a.EventItem))
			}
		}
		if !l.named {
			continue
		}
		for _, c := range item.Others() {
			fmt.Fprintf(w, "  %s: %s\n", c.Rank, c.Text)
		}
		for _, late := range item.Late {
			fmt.Fprintf(w, "  reported after the sale: %s\n    event %s about item %s\n", late.Text, late.Event, late.EventItem)
		}
	}
}
