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
	var name, table, encoding string
	var yes bool
	cmd := &cobra.Command{
		Use:   "sponsor [PARTY...]",
		Short: "Association: sponsor parties, or lift your suspension of one",
		Long: `Sponsor businesses that another association admitted, or lift your suspension of one.

To take over many members, name them all, or give the file that their association wrote
with 'custody party list --csv'. Auditors and suspended members are then left out, so that
you decide on each of them. After an interruption, run the same command again.`,
		Args: cli.Arguments("[PARTY...]"),
		RunE: func(cmd *cobra.Command, args []string) error {
			switch {
			case (len(args) == 0) == (table == ""):
				return cli.Usage(cmd, "name either the parties or a file with --csv")
			case len(args) == 1:
				return sponsorOne(a, args[0], name)
			case name != "":
				return cli.Usage(cmd, "--name is for one party; write NAME=ID for each, or use --csv")
			}
			wanted, err := wantedMembers(a, args, table, encoding)
			if err != nil {
				return err
			}
			return sponsorMany(a, wanted, yes)
		},
	}
	cmd.Flags().StringVar(&name, "name", "", "its legal `name`, for your list of members; the ledger has none")
	cmd.Flags().StringVar(&table, "csv", "", "`file` with the columns Party and Name: sponsor everybody in it")
	cmd.Flags().StringVar(&encoding, "encoding", "", "with --csv: its `encoding`, such as windows-1252; default: Unicode")
	cmd.Flags().BoolVar(&yes, "yes", false, "do not ask before sponsoring several parties")
	a.RecordsOne(cmd)
	return cmd
}

func sponsorOne(a *cli.App, text, name string) error {
	party, err := a.Party(text)
	if err != nil {
		return err
	}
	c, err := a.Client()
	if err != nil {
		return err
	}
	found, err := c.GetParty(a.Context(), party, client.Linearizable)
	if err == nil {
		err = a.ConfirmRole(found.Party.GetRole())
	}
	if err != nil && !errors.Is(err, client.ErrRefused) { // the ledger gives its own reason below
		return err
	}
	if err := nameMember(a, party, name); err != nil {
		return err
	}
	written, err := a.Submit(&custodyv1.PartySponsor{Party: party[:]}, sponsoredText(party))
	if err != nil {
		return err
	}
	if name != "" {
		shareNames(a, map[ledger.PartyID]string{party: name})
	}
	return a.Print(written)
}

func sponsoredText(party ledger.PartyID) string {
	return fmt.Sprintf("Party %s is sponsored by your association.", party)
}

// shareNames only warns of a failure, because the sponsorships are recorded.
func shareNames(a *cli.App, names map[ledger.PartyID]string) {
	s, err := a.Office()
	if err == nil {
		err = s.ShareNames(a.Context(), names)
	}
	if err != nil {
		a.Warn(err)
	}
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
