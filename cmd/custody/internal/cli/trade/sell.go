package trade

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Sell is 'custody sell'.
func Sell(a *cli.App) *cobra.Command {
	var flags saleFlags
	cmd := &cobra.Command{
		Use:   "sell ITEM --to NAME --price 4500EUR",
		Short: "Sell to a customer; name, price and invoice stay in your book",
		Long: `Sell to a private customer. The ledger learns that a consumer has the item, and in
which country: yours, unless you say another. All else goes into your private book.

Of several equal pieces all go, unless --part says how many. The rest keeps its stock number.
--part 18in cuts a length off a spool, and sells that. A stock number with several deliveries
sells the oldest; the code on a tag sells its own.

Goods that you have on memo can be sold while their owner is offline. The sale waits in your
book, and reaches the ledger once the owner has invoiced them. A terminal asks; a script says --from-memo.

With --queue, a sale waits in your book if no node answers, and a later command signs it.
One that needs your decision is in the inbox; --record-waiting records it.

To sell to a business, use 'custody send ITEM --to NAME --mode sale'.`,
		Example: `  custody sell R-1 --to "A Customer" --price 4500EUR --invoice 2027-014 --paid "cash 500EUR" --paid card`,
		RunE: func(cmd *cobra.Command, args []string) error {
			if flags.recordWaiting {
				return flags.record(a, cmd, args[0])
			}
			return flags.run(a, cmd, args, custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER)
		},
	}
	flags.add(a, cmd)
	parsePart := func(text string) (count uint32, err error) {
		count, flags.Cut, err = workshop.ParsePart(text)
		return count, err
	}
	cli.Parsed(cmd, &flags.Count, parsePart, "part", "the `amount` sold, if not all: a number of equal pieces, or 18in, 3.2g or 18in/3.2g of chain")
	cli.Parsed(cmd, &flags.spool, workshop.ParseLength, "spool", "the `length` on the spool before the cut, for a length that is not weighed")
	cmd.Flags().BoolVar(&flags.fromMemo, "from-memo", false, "the goods are with you on memo: buy them, and let the sale wait for the owner's invoice")
	cmd.Flags().BoolVar(&flags.queue, "queue", false, "if no node answers, let the sale wait in your book")
	cmd.Flags().BoolVar(&flags.recordWaiting, "record-waiting", false, "record the item's queued sale; --to or --invoice chooses among several")
	cli.FlagAliases(cmd, "to", "customer", "name")
	return flags.AddFlags(a, cmd)
}

type saleFlags struct {
	cli.Action
	retail.Sale
	price    string
	paid     []string
	fromMemo bool
	spool    workshop.Length

	queue, recordWaiting bool
}

func (f *saleFlags) add(a *cli.App, cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVar(&f.Customer, "to", "", "`name` of whoever has the goods now")
	flags.StringVar(&f.Address, "address", "", "the buyer's address")
	flags.StringVar(&f.Country, "country", "", "where the goods go, such as France or FR")
	flags.StringVar(&f.price, "price", "", "amount and currency, such as 4500EUR")
	flags.StringVar(&f.Invoice, "invoice", "", "`number` of your invoice")
	flags.StringVar(&f.Note, "note", "", "a remark on the sale")
	flags.StringArrayVar(&f.paid, "paid", nil,
		"`means` of payment ("+strings.Join(retail.Means, ", ")+"), with an amount for a part; may be repeated")
	cli.Parsed(cmd, &f.Day, a.ParseDay, "date", "the `day` of the sale, for your book; default: today. The ledger keeps the time of recording")
	f.Add(cmd)
	f.AddStrict(cmd)
}

func (f *saleFlags) run(a *cli.App, cmd *cobra.Command, items []string, reason custodyv1.OutsideReason) (err error) {
	if cmd.Flags().Changed("country") {
		code, ok := parse.Country(f.Country)
		if !ok {
			return cli.Usage(cmd, "--country %q: expected a country, such as France or FR", f.Country)
		}
		f.Country = code
	}
	if f.Price, err = a.ParsePrice(f.price); err != nil {
		return err
	}
	for _, text := range f.paid {
		payment, err := a.ParsePayment(text)
		if err != nil {
			return fmt.Errorf("--paid: %w", err)
		}
		f.Payments = append(f.Payments, payment)
	}
	if f.Cut != nil {
		f.Cut.Spool = f.spool
	} else if f.spool != (workshop.Length{}) {
		return cli.Usage(cmd, "--spool goes with a length, such as --part 18in")
	}
	if f.fromMemo && len(items) != 1 {
		return cli.Usage(cmd, "--from-memo is about one item; sell the items one by one")
	}
	sale := request.Sale{Sale: f.Sale, Names: items, IsExact: f.HasPrev(), DefaultCount: request.WholeLot, Reason: reason}
	// Selling memo goods also buys them, so it takes --from-memo or a person who is asked.
	isAsked := a.Interactive() && !f.Yes
	if f.fromMemo {
		sale.Memo = request.MemoGoods
	} else if isAsked && len(items) == 1 && reason == custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER {
		sale.Memo = request.OwnOrMemoGoods
	}
	if f.queue {
		sale.QueueAfter = retail.ProbeTimeout
	}
	f.TakesPart = f.Count > 0 || f.Cut != nil || f.Part != nil
	return f.Sell(a, sale)
}

// record signs a sale that waits in the book.
func (f *saleFlags) record(a *cli.App, cmd *cobra.Command, name string) error {
	for _, flag := range []string{"price", "paid", "part", "spool", "date", "country", "address", "note", "queue", "from-memo"} {
		if cmd.Flags().Changed(flag) {
			return cli.Usage(cmd, "--record-waiting records the sale as it was entered; leave out --%s", flag)
		}
	}
	return f.Commit(a, func(s *shop.Service) (request.Request, error) {
		item, err := s.Retail.ResolveWaiting(a.Context(), name)
		return request.Of(request.WaitingSale(cmp.Or(f.Invoice, f.Customer)), stock.Target{Item: item}), err
	})
}
