package trade

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// Business is 'custody business'.
func Business(a *cli.App) *cobra.Command {
	var change book.Business
	cmd := &cobra.Command{
		Use:   "business [--name NAME] [--address ADDRESS] [--telephone NUMBER]",
		Short: "Show or change your own name and address, for printouts and your card",
		RunE: cli.With(a.OwnShop, func(_ *cobra.Command, s *shop.Service, _ []string) error {
			own, err := s.Settings.SetLetterhead(change)
			return a.Show(letterhead(own), err)
		}),
	}
	cmd.Flags().StringVar(&change.Name, "name", "", "your name on printouts")
	cmd.Flags().StringVar(&change.Address, "address", "", "street and town")
	cmd.Flags().StringVar(&change.Telephone, "telephone", "", "your telephone `number`")
	return cli.Everyday(cmd)
}

type letterhead book.Business

func (l letterhead) Text(w io.Writer) {
	fmt.Fprintf(w, "name       %s\naddress    %s\ntelephone  %s\ncountry    %s\n", l.Name, l.Address, l.Telephone, telling.Country(l.Country))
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
