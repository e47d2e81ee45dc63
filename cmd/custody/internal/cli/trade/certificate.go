package trade

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/certificate"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

func certificateCommand(a *cli.App) *cobra.Command {
	var flags linkFlags
	var html, buyer string
	cmd := &cobra.Command{
		Use:   "certificate ITEM --html FILE",
		Short: "One page for a customer, with the origins and a QR code that checks the piece",
		Long: `Write the certificate of a piece, before or after its sale. Open the file in a browser to
print it or save it as PDF. Its QR code is a link as 'custody share-link' makes it.

Your name and address come from 'custody business'. The photo, and a word for the
piece such as "ring", come from 'custody label'.

` + format.LinkReveals,
		RunE: func(cmd *cobra.Command, args []string) error {
			s, terms, err := flags.open(a)
			if err != nil {
				return err
			}
			target, err := a.TargetInLot(args[0])
			if err != nil {
				return err
			}
			item := target.Item
			left, err := s.Holdings.OneForCustomer(args[0], item)
			if err != nil {
				return err
			}
			a.WarnOfOtherPieces(left)
			c, warnings, err := s.Papers.Certificate(cmd.Context(), papers.CertificateRequest{
				Item: item, Buyer: buyer, Typed: args[0], LinkTerms: terms,
			})
			a.Advise(warnings)
			if err != nil {
				return err
			}
			private, err := s.Papers.PrivateConcerns(cmd.Context(), papers.PrivateQuery{Items: []ledger.ItemID{item}})
			warnOf(a, private)
			if err != nil || html == "" { // without a page, the result may itself go to the buyer
				return a.Show(c, err)
			}
			return a.Show(certificateResult{c, private}, keyfile.StreamNew(html, 0o644, c.HTML))
		},
	}
	flags.add(cmd, papers.CertificateDays)
	cmd.Flags().StringVar(&html, "html", "", "`file` for the page; it must not exist yet")
	cmd.Flags().StringVar(&buyer, "to", "", "the buyer's `name`, if it is to be on the certificate")
	cli.FlagAliases(cmd, "to", "buyer", "customer")
	return cli.KeepsIDs(cmd)
}

type certificateResult struct {
	*certificate.Certificate
	Private []papers.Unprinted `json:"private_concerns,omitempty"`
}
