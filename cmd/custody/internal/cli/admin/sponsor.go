package admin

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func sponsorCommand(a *cli.App) *cobra.Command {
	var name string
	cmd := &cobra.Command{
		Use:   "sponsor PARTY",
		Short: "Association: sponsor a party, or lift your suspension of it",
		RunE: cli.On(a.Party, func(cmd *cobra.Command, party ledger.PartyID, _ []string) error {
			c, err := a.Client()
			if err != nil {
				return err
			}
			found, err := c.GetParty(cmd.Context(), party, client.Linearizable)
			if err == nil {
				err = a.ConfirmRole(found.Party.GetRole())
			}
			if err != nil && !errors.Is(err, client.ErrRefused) { // the ledger gives its own reason below
				return err
			}
			if err := nameMember(a, party, name); err != nil {
				return err
			}
			return a.Show(a.Submit(&custodyv1.PartySponsor{Party: party[:]}, fmt.Sprintf("Party %s is sponsored by your association.", party)))
		}),
	}
	cmd.Flags().StringVar(&name, "name", "", "its legal `name`, for your list of members; the ledger has none")
	a.RecordsOne(cmd)
	return cmd
}

// nameMember adds a name to the address book, or warns if there is none.
func nameMember(a *cli.App, party ledger.PartyID, name string) error {
	s, err := a.Shop()
	switch {
	case name != "" && err != nil:
		return err
	case name != "":
		return s.AddressBook.AddContact(party, name)
	case err == nil && s.Contacts()[party] == "":
		a.Warn(fmt.Errorf("this computer has no name for that member, and the ledger keeps none; "+
			"add it with 'custody contact add NAME %s'", party))
	}
	return nil
}
