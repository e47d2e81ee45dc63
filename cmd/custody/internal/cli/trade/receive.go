package trade

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

type receiveFlags struct {
	cli.Action
	label      cli.LabelFlags
	screen     cli.ScreenFlags
	received   *custodyv1.Portion
	disclosure string
	cost       money.Price
	invoice    string
}

// Receive is 'custody receive'.
func Receive(a *cli.App) *cobra.Command {
	var flags receiveFlags
	cmd := &cobra.Command{
		Use:   "receive ITEM...",
		Short: "Receive an item that was sent to you, as a whole or what arrived of it",
		Long: `Receive an item that was sent to you. With --received you say that not all of it
arrived: what is missing becomes an item of its own that stays the sender's. What was
sent as part of a parcel becomes an item of its own, all of that part unless
--received says how much of it.

If you have chosen rules or loaded a list with 'custody sanctions', the goods are
screened first. A terminal asks before it receives goods that are not clear. A script
needs --yes for flagged goods, and gets a warning about undetermined ones.
'custody screen --incoming' only looks. If you have chosen no rules, a script needs
--yes for goods that the rules of your country flag.`,
		Example: "  custody receive 1 --stock AL-104",
		RunE:    func(cmd *cobra.Command, args []string) error { return receive(a, cmd, args, &flags) },
	}
	flags.Add(cmd)
	flags.AddStrict(cmd)
	flags.AddOffer(cmd)
	flags.label.Add(cmd)
	flags.screen.Add(cmd)
	addPurchaseFlags(a, cmd, &flags.cost, &flags.invoice)
	cmd.Flags().StringVar(&flags.From, "from", "", "the `party` that must be the sender; its card also goes into your address book")
	cli.Parsed(cmd, &flags.received, typedgoods.PortionOrCount, "received", "how much arrived, if not all: 2.5ct, or 2.5ct/10 with a count")
	cmd.Flags().StringVar(&flags.disclosure, "disclosure", "", "`file` from the sender that opens a sealed description")
	return flags.AddFlags(a, cmd)
}

func receive(a *cli.App, cmd *cobra.Command, items []string, flags *receiveFlags) (err error) {
	receipt := shipping.Receipt{Part: flags.received, Cost: flags.cost, Invoice: flags.invoice}
	if len(items) > 1 && (flags.received != nil || flags.label.Stock+flags.cost.String()+flags.disclosure != "") {
		return cli.Usage(cmd, "--received, --stock, --cost and --disclosure are about one item; receive the items one by one")
	}
	if receipt.Label, err = flags.label.Read(a); err != nil {
		return err
	}
	if receipt.Screen, err = flags.screen.Read(a, cmd); err != nil {
		return err
	}
	flags.Prefer = []stock.State{stock.Waiting}
	var last *planning.Plan
	flags.Planned = func(plans []*planning.Plan) error {
		last = plans[len(plans)-1]
		return nil
	}
	err = flags.Commit(a, func(*shop.Service) (request.Request, error) {
		targets, err := flags.Targets(a, items)
		if err == nil && flags.disclosure != "" {
			var content []byte
			content, err = keyfile.ReadText(flags.disclosure, shipping.DisclosureBytesMax)
			receipt.Disclosure = append([]byte{}, content...) // not nil for an empty file
		}
		return request.Of(receipt, targets...), err
	})
	if fault.CodeOf(err) == shipping.WrongDisclosure {
		return &cli.ExitError{Code: cli.ExitTampered, Err: err}
	}
	if err == nil && last != nil && !flags.Yes && !a.DryRun {
		askName(a, last.Goods.With)
	}
	return err
}

// askName fills the address book from trade. The goods have moved already, so nothing here fails.
func askName(a *cli.App, partner ledger.PartyID) {
	s, err := a.Shop()
	if err != nil || !a.Interactive() || a.ShowsIDs() || s.Contacts()[partner] != "" {
		return
	}
	if name, _ := a.Ask("What is the name of the business "+s.PartyName(partner)+"? Enter skips this", ""); name != "" {
		if err := s.AddressBook.AddContact(partner, name); err != nil {
			a.Warn(err)
		}
	}
}
