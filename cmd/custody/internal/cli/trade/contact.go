package trade

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/ledger/selfkept"
)

// Contact is 'custody contact'.
func Contact(a *cli.App) *cobra.Command {
	cmd := cli.Group("contact", "Your address book; it never leaves your business",
		a.ShopCommand("list", "List the businesses that you know", listContacts),
		a.ShopCommand("add [NAME] CARD|FILE|PARTY", "Add the cards in a file or e-mail, or give a business a new name", addContact),
		a.ShopCommand("remove PARTY", "Forget a business's name", removeContact),
	)
	cmd.Aliases = []string{"contacts"}
	return cmd
}

type contacts struct {
	Contacts []business.Contact `json:"contacts"`
	ids      bool
}

func (r contacts) Text(w io.Writer) {
	for _, c := range r.Contacts {
		if !selfkept.Is(c.Name) {
			fmt.Fprintln(w, c.Line(r.ids))
		}
	}
}

func listContacts(_ context.Context, a *cli.App, s *shop.Service, _ []string) error {
	return a.Print(contacts{s.AddressBook.FindContacts(""), a.IDs})
}

func addContact(_ context.Context, a *cli.App, s *shop.Service, args []string) (err error) {
	cards := cli.ReadCards(args[len(args)-1])
	if len(args) == 2 {
		if len(cards) != 1 {
			cards = []business.Card{{}}
			cards[0].Party, err = a.Party(args[1])
		}
		if err = cmp.Or(err, s.AddressBook.CheckCard(cards[0])); err == nil {
			err = s.AddressBook.AddContact(cards[0].Party, args[0])
		}
	}
	if err != nil || len(cards) == 0 {
		return cmp.Or(err, fmt.Errorf("%.60q has no card: expected a line that begins with custody-card:, a file with one, or a name and a party id", args[0]))
	}
	var added []string
	for _, c := range cards {
		if err := s.AddressBook.AddCard(c); err != nil {
			return err
		}
		added = append(added, fmt.Sprintf("%s is in your address book. To compare by telephone: %s", s.PartyName(c.Party), enroll.PartyWords(c.Party)))
	}
	return a.Say("%s", strings.Join(added, "\n"))
}

func removeContact(_ context.Context, a *cli.App, s *shop.Service, args []string) error {
	party, err := a.Party(args[0])
	if err != nil {
		return err
	}
	name := s.PartyName(party)
	if err := s.AddressBook.RemoveContact(party); err != nil {
		return err
	}
	return a.Say("%s is no longer in your address book.", name)
}
