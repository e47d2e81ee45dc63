package trade

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// Purchases is 'custody purchases'.
func Purchases(a *cli.App) *cobra.Command {
	var q retail.SalesQuery
	cmd := &cobra.Command{
		Use:   "purchases [SUPPLIER]",
		Short: "List what you bought, with supplier, cost and invoice",
		Long: `List the purchases in your private book: from members, other suppliers and customers.
Cost and invoice are those that you gave to 'custody receive', 'register' or 'take-in'.
Goods from an imported list are among them if it names their purchase.`,
		Args: cobra.ArbitraryArgs,
		RunE: cli.With(a.CopiedShop, func(_ *cobra.Command, s *shop.Service, args []string) error {
			q.Text = strings.Join(args, " ")
			records, err := s.Trades.Purchases(q)
			return a.Show(purchaseList{records}, err)
		}),
	}
	cmd.Flags().StringVar(&q.From, "from", "", "first `day`, such as 2027-07-10")
	cmd.Flags().StringVar(&q.To, "until", "", "last `day`")
	return cmd
}

type purchaseList struct {
	Purchases []retail.PurchaseRecord `json:"purchases"`
}

func (l purchaseList) Text(w io.Writer) {
	if len(l.Purchases) == 0 {
		fmt.Fprintln(w, "No such purchase is in your book.")
	}
	for _, p := range l.Purchases {
		fmt.Fprintln(w, words.OneLine(words.Join(", ", p.Day, p.Goods, words.After("from ", p.Supplier), p.Cost, words.After("invoice ", p.Invoice), p.Credited)))
	}
}

func addPurchaseFlags(a *cli.App, cmd *cobra.Command, cost *money.Price, invoice *string) {
	cli.Parsed(cmd, cost, a.ParsePrice, "cost", "the `amount` that you paid, such as 3100USD; stays in your book")
	cmd.Flags().StringVar(invoice, "invoice", "", "`number` of the supplier's invoice; stays in your book")
}
