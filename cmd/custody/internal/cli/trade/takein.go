package trade

import (
	"errors"
	"slices"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// TakeIn is 'custody take-in'.
func TakeIn(a *cli.App) *cobra.Command {
	tradeIn := &registerFlags{}
	var back TakeBackFlags
	cmd := &cobra.Command{
		Use:   `take-in ITEM | --carat 0.50 --nature natural | --is "gold 18k 4.2g"`,
		Short: "Take back a piece that you sold, or register anything else as a trade-in",
		Long: `Take goods in from a customer. A piece that you sold comes back with its history: name
it by its stock number or report number. 'custody find' looks for it by customer or invoice.
If it stays the customer's, use 'custody repair' instead. Of equal pieces that were sold
together, --part says how many come back; the others stay sold, with their share of the price.

Goods also come back from a setter who is no member. If a piece is lighter by --mass, you
are shown the loss of metal and asked to confirm it.

Anything else is a trade-in, whose record begins with you: leave ITEM out, and describe
it as for 'custody register'. If it has a certificate of this ledger, give the link behind
its QR code to --earlier. That is your own statement, and does not let you read the earlier record.`,
		Args: cli.Arguments("[ITEM]"),
		RunE: func(cmd *cobra.Command, args []string) error {
			fields := goodsFields(cmd)
			fields["acquired"] = words.Of(custodyv1.Acquisition_ACQUISITION_TRADE_IN)
			switch described := fields["carat"]+fields["is"] != ""; {
			case described == (len(args) == 1):
				return cli.Usage(cmd, "expected either an ITEM that you sold, or a trade-in described with --carat or --is")
			case described && len(back.with)+len(back.TakingIn.Add)+int(back.Metal) > 0:
				return cli.Usage(cmd, "--set-with, --setter-added and --lost-of are for an ITEM that comes back")
			case described && back.Part > 0:
				return cli.Usage(cmd, "--part is for an ITEM that comes back")
			case described:
				return register(cmd.Context(), a, fields, tradeIn)
			case fields["earlier"] != "":
				return cli.Usage(cmd, "--earlier is for a trade-in; leave it out for a piece that you sold")
			case tradeIn.purchase != registry.Purchase{}:
				return cli.Usage(cmd, "--cost, --invoice and --supplier are for a trade-in; leave them out for a piece that you sold")
			}
			back.Count = tradeIn.pieces
			return takeBack(a, cmd, args, &back, tradeIn)
		},
	}
	addRegisterFlags(a, cmd, tradeIn)
	back.Add(cmd)
	cli.Parsed(cmd, &back.Part, workshop.ParseCount, "part", "the `number` of equal pieces that come back, if not all")
	cmd.Flags().StringArrayVar(&back.with, "set-with", nil, "another `item` that the setter has made into one piece with ITEM; may be repeated")
	cmd.Flags().StringArrayVar(&back.TakingIn.Add, "setter-added", nil, "`metal` of the setter's own in that piece, such as 'gold 18k 4.2g'")
	cmd.Flags().Uint32Var(&back.Metal, "lost-of", 0, "of a lighter piece with several metals: the `number` of the one that was worked on")
	return cmd
}

func takeBack(a *cli.App, cmd *cobra.Command, item []string, back *TakeBackFlags, flags *registerFlags) (err error) {
	if back.Label, err = flags.label.Read(a); err != nil {
		return err
	}
	err = back.Run(a, cmd, item, &flags.action)
	if code := fault.CodeOf(err); code == business.ItemInRepair || code == business.RepairOut {
		return err
	}
	refused, _ := errors.AsType[*client.Refused](err)
	if errors.Is(err, business.ErrUnknown) || refused != nil && slices.Contains([]ledger.Reason{ledger.ItemNotOutside, ledger.NotReleaser, contract.ReasonNotFound}, refused.Reason) {
		return &cli.ExitError{Code: cli.ExitCode(err), Err: err, Hint: "Only what you sold to a customer can be taken back. Anything else is a trade-in: " +
			"custody take-in --carat 0.50 --nature natural, or custody take-in --is \"gold 18k 4.2g\""}
	}
	return err
}
