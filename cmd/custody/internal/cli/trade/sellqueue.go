package trade

import (
	"cmp"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
)

// sellOrQueue calls sell, and queues the sale instead if no node answers and nothing was sent.
func (f *saleFlags) sellOrQueue(a *cli.App, name string, sell func() error) error {
	s, err := a.OwnShop()
	if err != nil {
		return err
	}
	return s.Retail.SellOrQueue(a.Context(), retail.ProbeTimeout, sell, func(error) error {
		a.AfterOutput = nil // the command has not failed for want of a node
		return f.CommitBatch(a, func(s *shop.Service) (*planning.Batch, error) {
			checkout := retail.Checkout{Sale: f.Sale, Queue: true}
			checkout.Number = name
			checkout.Target.Item, checkout.LookupErr = s.Holdings.ResolveItem(a.Context(), name, stock.InStock)
			return s.Retail.PlanCheckout(a.Context(), checkout)
		})
	})
}

// record signs a sale that waits in the book.
func (f *saleFlags) record(a *cli.App, cmd *cobra.Command, name string) error {
	for _, flag := range []string{"price", "paid", "part", "spool", "date", "country", "address", "note", "queue", "from-memo"} {
		if cmd.Flags().Changed(flag) {
			return cli.Usage(cmd, "--record-waiting records the sale as it was entered; leave out --%s", flag)
		}
	}
	return f.Commit(a.Context(), a, func(s *shop.Service) ([]*planning.Plan, error) {
		item, err := s.Retail.ResolveWaiting(a.Context(), name)
		if err != nil {
			return nil, err
		}
		p, err := s.Retail.PlanRecording(a.Context(), item, cmp.Or(f.Invoice, f.Customer))
		if err != nil {
			return nil, err
		}
		return []*planning.Plan{p}, p.Obstacle
	})
}
