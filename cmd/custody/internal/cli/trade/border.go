package trade

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	"github.com/custodyledger/custodyledger/ledger"
)

// Border is 'custody border'.
func Border(a *cli.App) *cobra.Command {
	var typed registry.Crossing
	var shipment, kimberley string
	var action cli.Action
	cmd := &cobra.Command{
		Use:   "border [ITEM...] --from BW --to BE [--shipment NUMBER]",
		Short: "Say that goods cross a border; rough diamonds with their Kimberley certificate",
		Long: `Record a crossing for items or for a whole shipment, all or none. The holder signs: the sender
of a shipment until it is accepted, and then its receiver. Open offers stay open.`,
		RunE: func(cmd *cobra.Command, args []string) error {
			switch isSingle := len(args) == 1 && kimberley == ""; {
			case (len(args) == 0) == (shipment == ""):
				return cli.Usage(cmd, "expected either items or --shipment")
			case !isSingle && cmd.Flags().Changed("prev"):
				return cli.Usage(cmd, "--prev is about one item")
			case !isSingle:
				action.Print = func(r *outbox.Result) error { return a.Print(crossed{a.Executed(r, r.Text), r.Products}) }
				return action.Commit(a, func(s *shop.Service) (request.Request, error) {
					goods, err := consignment(a, s, args, shipment)
					goods.Kimberley = origin.DocumentNumber(kimberley)
					return request.Of(request.Borders{Goods: goods, Crossing: typed}), err
				})
			}
			return action.Perform(a, request.Of(typed), args[0], "Item %s crosses from "+typed.From+" to "+typed.To+".")
		},
	}
	f := cmd.Flags()
	f.StringVar(&typed.From, "from", "", "country that it leaves")
	f.StringVar(&typed.To, "to", "", "country that it enters")
	cli.Parsed(cmd, &typed.Certificate, cli.EventBytes, "certificate", "`event` id of the attestation of its Kimberley certificate")
	f.StringVar(&typed.HSCode, "hs", "", "customs code of six digits")
	f.StringVar(&shipment, "shipment", "", "the `number` of a shipment whose goods cross")
	f.StringVar(&kimberley, "kimberley", "", "the `number` of the Kimberley certificate that is filed on the rough diamonds")
	cli.Require(cmd, "from", "to")
	action.Add(cmd)
	return addYesFlag(a, cmd, &action)
}

// crossed is the result of a crossing of several items.
type crossed struct {
	*cli.Written
	Items []ledger.ItemID `json:"items"`
}

func consignment(a *cli.App, s *shop.Service, items []string, shipment string) (goods registry.Consignment, err error) {
	if err := s.SyncCopy(a.Context()); err != nil {
		return goods, err
	}
	if shipment == "" {
		goods.Items, err = resolveItems(a, items)
		return goods, err
	}
	sh, err := s.Shipments.FindShipment(shipment, nil)
	if err != nil {
		return goods, err
	}
	goods.Title = "shipment " + sh.Handle()
	goods.Items, goods.LeftOut, err = s.Shipments.HeldGoods(sh)
	return goods, err
}
