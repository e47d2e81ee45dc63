package trade

import (
	"cmp"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// Label is 'custody label'.
func Label(a *cli.App) *cobra.Command {
	var flags cli.LabelFlags
	var cost money.Price
	var invoice string
	cmd := &cobra.Command{
		Use:     "label ITEM",
		Short:   "Give an item your own number, name, price or picture; nothing is signed",
		Example: `  custody label R-1 --name "solitaire ring" --size 54 --photo ring.jpg`,
		RunE: func(cmd *cobra.Command, args []string) error {
			label, err := flags.Read(a)
			if err != nil || label.Empty() && cost.IsZero() && invoice == "" {
				return cmp.Or(err, cli.Usage(cmd, "nothing is said to change: expected --stock, --name, --price, --photo, --size, --model, --cost, --invoice or --note"))
			}
			s, err := a.OwnShop()
			if err != nil {
				return err
			}
			item, err := a.Item(args[0])
			if err != nil {
				return err
			}
			if err := s.CheckLabel(item, label); err != nil {
				return err
			}
			if !cost.IsZero() || invoice != "" {
				if err := s.Trades.SetCost(retail.CostRequest{Item: item, Cost: cost, Invoice: invoice}); err != nil {
					return err
				}
			}
			if err := s.SetLabel(item, label); err != nil {
				return err
			}
			if _, err := s.Payments.FindSale(item, ""); err == nil && !label.Price.IsZero() {
				if l, _ := s.Item(item); l != nil && l.State == stock.Gone {
					a.Warn(fmt.Errorf("this changes the asking price only; for the sale: custody sales --edit %s --price AMOUNT",
						words.Quote(args[0])))
				}
			}
			return a.Say("Noted for %s in your private book.", item)
		},
	}
	flags.Add(cmd)
	addPurchaseFlags(a, cmd, &cost, &invoice)
	return cmd
}
