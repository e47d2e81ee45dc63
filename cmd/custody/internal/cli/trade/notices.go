package trade

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/mail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
)

// Notices is 'custody notices'.
func Notices(a *cli.App) *cobra.Command {
	var address string
	var off bool
	cmd := &cobra.Command{
		Use:   "notices [--address ADDRESS | --off]",
		Short: "Get an e-mail when an offer, a warning or a request waits for you",
		Long: `Have your association's node send an e-mail when an offer, a recall, a warning or
a customer's request waits for you, at most one an hour and eight a day. It names no
goods and no business. The node keeps the address.
Without a flag, this shows the present address.`,
		Example: "  custody notices --address shop@example.org",
		Args:    cobra.NoArgs,
		RunE: cli.With(a.OwnShop, func(cmd *cobra.Command, s *shop.Service, _ []string) error {
			if off || address != "" {
				if err := s.Mail.SetNoticeAddress(cmd.Context(), address); err != nil {
					return err
				}
			}
			state, err := s.Mail.Notices(cmd.Context())
			if err != nil {
				return err
			}
			return a.Print(notices(state))
		}),
	}
	cmd.Flags().StringVar(&address, "address", "", "the e-mail `address`; a first message goes there at once")
	cmd.Flags().BoolVar(&off, "off", false, "end the notices, and have every node forget the address")
	cmd.MarkFlagsMutuallyExclusive("address", "off")
	return cmd
}

type notices mail.Notices

func (n notices) Text(w io.Writer) {
	switch {
	case n.Address == "" && n.Elsewhere != nil: // the remarks say it all
	case !n.Offered:
		fmt.Fprintln(w, "Your association's node sends no e-mail.")
	case n.Address == "":
		fmt.Fprintf(w, "You get no e-mail notices from %s. Ask for them with --address.\n", n.Association)
	default:
		fmt.Fprintf(w, "When something waits for you, an e-mail goes to %s.\n", n.Address)
	}
	for _, remark := range mail.Notices(n).Remarks() {
		fmt.Fprintln(w, remark)
	}
}
