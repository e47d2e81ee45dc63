package trade

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/ledger"
)

// Pay is 'custody pay'.
func Pay(a *cli.App) *cobra.Command {
	var note, sale, requestID string
	var day uint64
	var undo, yes, invoice bool
	cmd := &cobra.Command{
		Use:   "pay ITEM MEANS [AMOUNT]",
		Short: "Note a customer's payment for an item that you sold",
		Long: "Note a payment in your private book, linked to the last sale of an item. Without an amount\nit is the rest of the price. An amount without a currency is in that of the sale.\n" +
			"The means: " + strings.Join(retail.Means, ", ") + ".",
		Example: "  custody pay R-1 cash 500EUR\n  custody pay R-1 cash 500EUR --undo\n  custody pay --invoice INV-0001 transfer",
		Args: func(cmd *cobra.Command, args []string) error {
			if undo {
				return cli.Arguments("ITEM", "[MEANS...]")(cmd, args)
			}
			return cli.Arguments("ITEM", "MEANS...")(cmd, args)
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			payment, err := a.ParsePayment(strings.Join(args[1:], " "))
			if err != nil && len(args) > 1 {
				return err
			}
			payment.Note = note
			if day != 0 {
				payment.At = time.UnixMilli(int64(day)).UTC().Add(12 * time.Hour) // noon is the same day in most time zones
			}
			if invoice {
				return payInvoice(a, requestID, retail.PaymentRequest{Sale: args[0], Payment: payment})
			}
			change := confirmedPayment(a, yes)
			if undo {
				change = func(s *shop.Service, ctx context.Context, r retail.PaymentRequest) (*outbox.Result, error) {
					return s.Payments.RemovePayment(ctx, r)
				}
			}
			return pay(a, requestID, args[0], retail.PaymentRequest{Sale: sale, Payment: payment}, change)
		},
	}
	cmd.Flags().StringVar(&note, "note", "", "a remark on the payment")
	cli.Parsed(cmd, &day, parse.DayStart, "on", "the `day` of the payment; default: today")
	cmd.Flags().StringVar(&sale, "sale", "", "the buyer or the `invoice`, if parts of a parcel or lot went to several buyers")
	cmd.Flags().BoolVar(&undo, "undo", false, "remove this payment; the item is enough if it has only one")
	cmd.Flags().BoolVarP(&yes, "yes", "y", false, "do not ask about too much, or another currency")
	cmd.Flags().BoolVar(&invoice, "invoice", false, "ITEM is the number of an invoice; the payment goes to its open lines in order")
	cmd.MarkFlagsMutuallyExclusive("invoice", "undo")
	cmd.MarkFlagsMutuallyExclusive("invoice", "sale")
	cli.RequestIDFlag(cmd, &requestID)
	a.AcceptFlag(cmd)
	return cmd
}

type paymentChange func(*shop.Service, context.Context, retail.PaymentRequest) (*outbox.Result, error)

// confirmedPayment asks a person about a payment that does not fit its sale, and warns a script.
func confirmedPayment(a *cli.App, yes bool) paymentChange {
	return func(s *shop.Service, ctx context.Context, r retail.PaymentRequest) (*outbox.Result, error) {
		result, err := s.Payments.Pay(ctx, r)
		if fault.CodeOf(err) != planning.PaymentMismatch {
			return result, err
		}
		if yes || !a.Interactive() {
			if err := a.CheckUnasked([]business.Warning{{Code: planning.PaymentMismatch, Message: err.Error()}}, yes); err != nil {
				return nil, err
			}
			a.Warn(err)
		} else if agreed, err := a.Agrees(ctx, err.Error()+"\nNote this payment?"); !agreed {
			return nil, cmp.Or(err, errors.New("the payment was not noted; run the command again with the right amount"))
		}
		r.Accepted = []fault.Code{planning.PaymentMismatch}
		return s.Payments.Pay(ctx, r)
	}
}

func pay(a *cli.App, requestID, item string, r retail.PaymentRequest, change paymentChange) error {
	s, err := a.OwnShop()
	if err != nil {
		return err
	}
	if r.Item, err = soldItem(a, s, item); err != nil {
		return err
	}
	r.Name = item
	if r.Key, err = a.RequestKey(requestID); err != nil {
		return err
	}
	result, err := change(s, a.Context(), r)
	if several, ok := errors.AsType[*fault.Error](err); ok && several.Code == retail.SeveralSales && several.Field == "invoice" {
		hint := fmt.Sprintf("Give the invoice in place of the item: custody pay --invoice %q %s", several.Values["invoice"], r.Means)
		return &cli.ExitError{Code: cli.ExitCode(err), Err: err, Hint: hint}
	}
	if err != nil {
		return err
	}
	return a.Print(paid{result.Text, result.Receipt.Duplicate})
}

// soldItem finds the item of a sale. It returns zero for a stock number that fits several items, if the number alone
// leads to their sales.
func soldItem(a *cli.App, s *shop.Service, name string) (none ledger.ItemID, _ error) {
	t, lookupErr := a.TargetInLot(name, stock.Gone)
	if !errors.Is(lookupErr, stock.ErrChoose) {
		return t.Item, lookupErr
	}
	hasSales, err := s.Holdings.IsSoldInParts(name)
	if err != nil || hasSales {
		return none, err
	}
	return none, lookupErr
}

func payInvoice(a *cli.App, requestID string, r retail.PaymentRequest) error {
	s, err := a.CopiedShop()
	if err != nil {
		return err
	}
	a.AfterOutput = nil // a payment takes no node
	if r.Key, err = a.RequestKey(requestID); err != nil {
		return err
	}
	result, err := s.Payments.PayInvoice(a.Context(), r)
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
