package trade

import (
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/parse"
)

// Pay is 'custody pay'.
func Pay(a *cli.App) *cobra.Command {
	var note, sale, requestID string
	var day uint64
	cmd := &cobra.Command{
		Use:     "pay ITEM MEANS [AMOUNT]",
		Short:   "Note a customer's payment for an item that you sold",
		Long:    "Note a payment in your private book, linked to the last sale of an item. Without an amount\nit is the rest of the price. The means: " + strings.Join(dealer.Means, ", ") + ".",
		Example: "  custody pay R-1 cash 500EUR",
		Args:    cli.Arguments("ITEM", "MEANS..."),
		RunE: func(cmd *cobra.Command, args []string) error {
			payment, err := dealer.ParsePayment(strings.Join(args[1:], " "))
			if err != nil {
				return err
			}
			payment.Note = note
			if day != 0 {
				payment.At = time.UnixMilli(int64(day)).UTC().Add(12 * time.Hour) // noon is the same day in most time zones
			}
			return pay(a, requestID, args[0], dealer.PaymentRequest{Sale: sale, Payment: payment})
		},
	}
	cmd.Flags().StringVar(&note, "note", "", "a remark on the payment")
	cli.Parsed(cmd, &day, parse.DayStart, "on", "the `day` of the payment; default: today")
	cmd.Flags().StringVar(&sale, "sale", "", "the buyer or the `invoice`, if parts of a parcel went to several buyers")
	cli.RequestIDFlag(cmd, &requestID)
	return cli.Everyday(cmd)
}

func pay(a *cli.App, requestID, item string, r dealer.PaymentRequest) error {
	s, err := a.OwnShop()
	if err != nil {
		return err
	}
	t, err := a.Target(item, dealer.Gone)
	if err != nil {
		return err
	}
	r.Item = t.Item
	if r.Key, err = a.RequestKey(requestID); err != nil {
		return err
	}
	result, err := s.Pay(a.Context(), r)
	if err != nil {
		return err
	}
	return a.Print(paid{result.Text, result.Receipt.Duplicate})
}

type paid struct {
	Done      string `json:"done"`
	Duplicate bool   `json:"duplicate,omitempty"`
}

func (p paid) Text(w io.Writer) {
	fmt.Fprintln(w, p.Done)
	if p.Duplicate {
		fmt.Fprintln(w, "This was noted before; nothing was added.")
	}
}
