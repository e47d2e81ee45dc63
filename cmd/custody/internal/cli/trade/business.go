package trade

import (
	"cmp"
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// Business is 'custody business'.
func Business(a *cli.App) *cobra.Command {
	var change book.Business
	cmd := &cobra.Command{
		Use:   "business [--name NAME] [--address ADDRESS] [--telephone NUMBER]",
		Short: "Show or change your own name and address, for printouts and your card",
		RunE: cli.With(a.Book, func(_ *cobra.Command, b *book.Book, _ []string) error {
			defer b.Close()
			if err := b.SetBusiness(change); err != nil {
				return err
			}
			own, err := b.Business()
			if err != nil {
				return err
			}
			return a.Print(letterhead(own))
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
		RunE: cli.With(a.Book, func(_ *cobra.Command, b *book.Book, args []string) error {
			defer b.Close()
			own, err := b.Business()
			if own.Name == "" {
				return cmp.Or(err, errors.New("your private book does not have your name yet; say it with 'custody business --name NAME'"))
			}
			r := card{dealer.Card{Party: b.Party, Name: own.Name, Telephone: own.Telephone}.String(), b.Party.String(), enroll.PartyWords(b.Party)}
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
