package trade

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
)

// saleEditFlags are those of 'custody sales --edit'.
type saleEditFlags struct {
	retail.SaleEdit
	item, price string
	paid        []string
}

func (f *saleEditFlags) add(cmd *cobra.Command) {
	s := cmd.Flags()
	s.StringVar(&f.item, "edit", "", "correct the last sale of this `item`, or its sale to CUSTOMER; nothing is signed")
	s.StringVar(&f.price, "price", "", "with --edit: the right `amount`")
	s.StringVar(&f.Customer, "to", "", "with --edit: the customer's `name`")
	s.StringVar(&f.Address, "address", "", "with --edit: the customer's `address`")
	s.StringVar(&f.Invoice, "invoice", "", "with --edit: the invoice `number`")
	s.StringArrayVar(&f.paid, "paid", nil, "with --edit: a `payment` such as 'cash 500USD', in place of all; may be repeated")
	cmd.MarkFlagsMutuallyExclusive("edit", "csv", "xlsx")
}

func (f *saleEditFlags) hasValues() bool {
	return f.price+f.Customer+f.Address+f.Invoice != "" || len(f.paid) > 0
}

func (f *saleEditFlags) run(a *cli.App, cmd *cobra.Command, sale string) (err error) {
	if f.item == "" || !f.hasValues() {
		return cli.Usage(cmd, "to correct a sale, give --edit ITEM with --price, --to, --address, --invoice or --paid")
	}
	if f.Price = money.Stored(f.price); f.price != "" && !money.IsBare(f.price) {
		if f.Price, err = a.ParsePrice(f.price); err != nil {
			return fault.At("price", err)
		}
	}
	for _, text := range f.paid {
		payment, err := a.ParsePayment(text)
		if err != nil {
			return fault.At("paid", err)
		}
		f.Payments = append(f.Payments, payment)
	}
	s, err := a.OwnShop()
	if err != nil {
		return err
	}
	if f.Item, err = soldItem(a, s, f.item); err != nil {
		return err
	}
	f.Name = f.item
	f.Sale = sale
	text, err := s.Payments.EditSale(cmd.Context(), f.SaleEdit, func(w business.Warning) error {
		if a.Interactive() {
			return a.Confirm(w.Message + " --paid corrects the payments too. Save it all the same?")
		}
		a.Warn(w.Err())
		return nil
	})
	return a.Show(paid{Done: text}, err)
}
