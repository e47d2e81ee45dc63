package trade

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/tradeform"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// Business is 'custody business'.
func Business(a *cli.App) *cobra.Command {
	var change book.Business
	var invoiceText, role, form, wording string
	cmd := &cobra.Command{
		Use:   "business [--name NAME] [--address ADDRESS] [--telephone NUMBER]",
		Short: "Show or change your own name and address, for printouts and your card",
		Long: `Show or change your name and address, and your own texts on papers.

--invoice-text is printed at the foot of your invoices and memos from today on, such as a
warranty. --form with --wording replaces the statement of a form, for example with the
text that your customs broker asks for. An empty text ("") removes either.`,
		RunE: cli.With(a.OwnShop, func(cmd *cobra.Command, s *shop.Service, _ []string) error {
			var texts papers.SettingsChange
			if cmd.Flags().Changed("invoice-text") {
				texts.InvoiceText = &invoiceText
			}
			if cmd.Flags().Changed("role") {
				texts.Role = &role
			}
			if cmd.Flags().Changed("wording") {
				texts.Wordings = map[tradeform.Kind]string{tradeform.Kind(form): wording}
			}
			if err := s.Papers.ChangeSettings(texts); err != nil {
				return err
			}
			own, err := s.Settings.SetLetterhead(change)
			if err != nil {
				return err
			}
			settings, err := s.Papers.Settings()
			return a.Show(letterhead{own, settings}, err)
		}),
	}
	cmd.Flags().StringVar(&change.Name, "name", "", "your name on printouts")
	cmd.Flags().StringVar(&change.Address, "address", "", "street and town")
	cmd.Flags().StringVar(&change.Telephone, "telephone", "", "your telephone `number`")
	cmd.Flags().StringVar(&invoiceText, "invoice-text", "", "`text` for the foot of invoices and memos")
	cmd.Flags().StringVar(&role, "role", "", "on your own, your `role` on declarations: "+telling.List(declaration.Roles, "or"))
	cmd.Flags().StringVar(&form, "form", "", "the `form` that --wording is for, such as us-jewelry; see 'custody paper --help'")
	cmd.Flags().StringVar(&wording, "wording", "", "your own `text` for the statement of that form")
	cmd.MarkFlagsRequiredTogether("form", "wording")
	return cmd
}

type letterhead struct {
	book.Business
	papers.Settings
}

func (l letterhead) Text(w io.Writer) {
	fmt.Fprintf(w, "name       %s\naddress    %s\ntelephone  %s\ncountry    %s\n", l.Name, l.Address, l.Telephone, telling.Country(l.Country))
	if l.Role != "" {
		fmt.Fprintf(w, "role       %s, by your own statement\n", l.Role)
	}
	if l.InvoiceText != "" {
		fmt.Fprintf(w, "\nAt the foot of invoices and memos:\n%s\n", l.InvoiceText)
	}
	for _, kind := range tradeform.Kinds {
		if text := l.Wordings[kind]; text != "" {
			fmt.Fprintf(w, "\nYour wording of %s:\n%s\n", kind, text)
		}
	}
}

// Card is 'custody card'.
func Card(a *cli.App) *cobra.Command {
	return cli.KeepsIDs(&cobra.Command{
		Use:   "card [FILE]",
		Short: "Print your business card: one line that lets a partner call you by name",
		Long: `Print your business card, or write it to FILE. It has your name, telephone number and
party id. Send it to partners, or put it under your e-mails. A partner gives it once in
place of your name, or to 'custody contact add'.`,
		RunE: cli.With(a.OwnShop, func(_ *cobra.Command, s *shop.Service, args []string) error {
			own, err := s.AddressBook.Card()
			if err != nil {
				return err
			}
			r := card{own.String(), own.Party.String(), enroll.PartyWords(own.Party)}
			if len(args) == 1 {
				if err := cli.WriteNew(args[0], []byte(r.Card+"\n")); err != nil {
					return err
				}
			}
			return a.Print(r)
		}),
	})
}

type card struct {
	Card  string `json:"card"`
	Party string `json:"party"`
	Words string `json:"words"`
}

func (c card) Text(w io.Writer) { fmt.Fprintf(w, "%s\nTo compare by telephone: %s\n", c.Card, c.Words) }
