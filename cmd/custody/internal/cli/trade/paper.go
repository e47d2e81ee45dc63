package trade

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/proof"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/tradeform"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// Paper is 'custody paper'.
func Paper(a *cli.App) *cobra.Command {
	var bundlePath, html, to string
	cmd := &cobra.Command{
		Use:   "paper FORM ITEM | paper FORM --bundle FILE",
		Short: "Print a certificate, labels, or a form of the trade",
		Long: `Fill a form of the trade from the record of goods:

  transfer          transfer document of a chain of custody
  warranty          text of a warranty for natural diamonds on an invoice or memo
  us-loose          self-certification for the United States, loose diamonds
  us-jewelry        the same for jewelry and unsorted diamonds
  us-grandfathered  the same for stones that were outside Russia before the ban
  eu-origin         due diligence statement on diamond origin for the EU
  uk-origin         origin of natural diamonds, for the United Kingdom
  uk-grown          the same for laboratory-grown diamonds

Names, address and invoice come from your private book; what nobody has recorded
stays a blank line. Stops, warnings and facts against the statement stand above the
signature. So does the weight of diamonds of unknown origin. Other notes are not printed.
Whoever signs answers for it; a wording that is marked DRAFT is our own, in place of
the official text. 'custody business --form FORM --wording TEXT' puts in your broker's.

The goods are an item, fetched and verified, or all items of a bundle.`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 || !slices.Contains(tradeform.Kinds, tradeform.Kind(args[0])) {
				return cli.Usage(cmd, "name a form: transfer, warranty, us-loose or us-jewelry; "+
					"or us-grandfathered, eu-origin, uk-origin, uk-grown, certificate or labels")
			}
			if (len(args) == 2) == (bundlePath != "") || len(args) > 2 {
				return cli.Usage(cmd, "name an ITEM or a --bundle: one of them")
			}
			form, err := receiver(a, to)
			if err != nil {
				return err
			}
			form.Kind = tradeform.Kind(args[0])
			form.Date = a.Now()
			goods, err := cli.ReadItem(a, cmd, args[1:], bundlePath)
			if len(goods.Confidential) > 0 {
				return printSummaryForm(a, args[1], form, html)
			}
			if err != nil {
				return err
			}
			proof.DropMaterials(goods.Graph)
			p, private, err := printoutOf(a, cmd, goods)
			if err != nil {
				return err
			}
			return printForm(a, p, private, form, html)
		},
		ValidArgs: []string{"transfer", "warranty", "us-loose", "us-jewelry", "us-grandfathered", "eu-origin", "uk-origin", "uk-grown"},
	}
	cmd.Flags().StringVar(&bundlePath, "bundle", "", "bundle `file` to take the items from")
	cmd.Flags().StringVar(&html, "html", "", "`file` for a page that prints; it must not exist yet")
	cmd.Flags().StringVar(&to, "to", "", "`party` or private customer that receives the goods; default: the one they were sent to")
	cmd.AddCommand(certificateCommand(a), labelsCommand(a), tagsCommand(a))
	return cmd
}

// receiver reads --to. What is not an id, a card or the whole name of a partner is a customer's name.
func receiver(a *cli.App, to string) (d papers.FormRequest, err error) {
	_, notID := cli.ParseParty(to)
	isPartner := slices.ContainsFunc(slices.Collect(maps.Values(a.Contacts())), func(name string) bool { return strings.EqualFold(name, to) })
	if notID == nil || isPartner || business.DamagedID(to) || len(cli.ReadCards(to)) > 0 {
		d.To, err = a.Party(to)
	} else {
		d.Customer = to
	}
	return d, err
}

// formResult has private concerns only if a page was written. Otherwise it may itself go to the buyer.
type formResult struct {
	*tradeform.Document
	Private []papers.Unprinted `json:"private_concerns,omitempty"`
}

func printSummaryForm(a *cli.App, item string, form papers.FormRequest, html string) error {
	ids, err := cli.ParseItems(a, []string{item})
	if err != nil {
		return err
	}
	s, err := a.Shop()
	if err != nil {
		return err
	}
	filler, err := s.Papers.SummaryFormFiller(a.Context(), ids[0])
	if err != nil {
		return err
	}
	private, err := s.Papers.PrivateConcerns(a.Context(), papers.PrivateQuery{Items: ids})
	if err != nil {
		a.Warn(fmt.Errorf("your screening and your suppliers could not be checked: %w", err))
	}
	warnOf(a, private)
	return printForm(a, filler, private, form, html)
}

func printForm(a *cli.App, p papers.FormFiller, private []papers.Unprinted, form papers.FormRequest, html string) error {
	document, err := p.Form(form)
	if err != nil {
		return err
	}
	result := formResult{Document: document}
	if html != "" {
		result.Private = private
		form.InWords = true
		page, err := p.Form(form)
		if err != nil {
			return err
		}
		if err := keyfile.StreamNew(html, 0o644, page.HTML); err != nil {
			return err
		}
	}
	return a.Print(result)
}
