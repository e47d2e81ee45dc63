package trade

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// receiverFlags name a member, or a business that is not one.
type receiverFlags struct {
	nonMember bool
	shipping.NonMember
}

func (f *receiverFlags) add(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVar(&f.Name, "to", "", "the `party` that receives: its name, card or id")
	flags.BoolVar(&f.nonMember, "non-member", false, "the receiver is not on the ledger; its name stays in your book")
	flags.StringVar(&f.Address, "address", "", "a non-member's `address`, for the invoice")
	cli.Parsed(cmd, &f.Country, typedgoods.CountryCode, "country", "a non-member's `country`; default: yours")
}

// resolve returns the member, which is zero if none is named, or else the non-member. It takes an unknown name for a
// non-member only if a person says so.
func (f *receiverFlags) resolve(a *cli.App, mayAsk bool) (member ledger.PartyID, _ *shipping.NonMember, err error) {
	if s, err := a.Shop(); f.nonMember || err == nil && s.Retail.NoMembers() {
		return member, &f.NonMember, nil
	}
	if f.Name != "" {
		member, err = a.Party(f.Name)
	}
	if err == nil && f.Address+f.Country != "" {
		return member, nil, fault.New(fault.Invalid, "", "--address and --country go with --non-member")
	}
	if fault.CodeOf(err) != business.UnknownPartner || !errors.Is(err, business.ErrUnknown) {
		return member, nil, err
	}
	if mayAsk && a.Interactive() {
		question := telling.Capital(err.Error()) + "\nRecord it for a business that is not a member?"
		if yes, err := a.Agrees(a.Context(), question); yes || err != nil {
			return member, &f.NonMember, err
		}
	}
	return member, nil, fmt.Errorf("%w\nIf that business is not a member, add --non-member", err)
}

// sendToNonMember is 'custody send' as releases.
func sendToNonMember(a *cli.App, items []string, flags sendFlags, to *shipping.NonMember) (err error) {
	terms := flags.terms
	if flags.agent != "" || terms.MayMemoOn || !terms.ExpiresAt.IsZero() {
		return fault.New(fault.Invalid, "", "--agent, --expires and --may-memo-on are for members; leave them out")
	}
	sale := retail.Sale{
		Purpose: book.Purpose(words.Of(flags.mode)), Customer: to.Name, Address: to.Address, Country: to.Country,
		Invoice: terms.Invoice, Due: terms.Until, Part: terms.Part,
	}
	if sale.Price, err = a.ParsePrice(flags.price); err != nil {
		return err
	}
	flags.TakesPart = sale.Part != nil
	if flags.mode != custodyv1.Mode_MODE_MEMO_TO_SALE && retail.Reasons[sale.Purpose] == 0 {
		return fault.New(fault.Invalid, "mode", "for a non-member, expected sale, memo, memo-to-sale, service or return; 'custody release' has the others")
	}
	return flags.Run(a, request.Of(request.Outgoing(sale)), items...)
}
