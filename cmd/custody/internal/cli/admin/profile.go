package admin

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/ledger"
)

type profileResult struct {
	Name        string `json:"name"`
	Party       string `json:"party,omitempty"`
	Association string `json:"association,omitempty"`
	Folder      string `json:"folder"`
	Chosen      bool   `json:"chosen"`
}

type profilesResult []profileResult

func (r profilesResult) Text(w io.Writer) {
	if len(r) == 0 {
		fmt.Fprintln(w, "No business uses this computer yet. 'custody join' with an association's invitation makes a profile.")
	}
	for _, p := range r {
		mark := " "
		if p.Chosen {
			mark = "*"
		}
		fmt.Fprintf(w, "%s %s  %s  %s\n", mark, p.Name, p.Party, p.Association)
	}
}

// Profile is 'custody profile'.
func Profile(a *cli.App) *cobra.Command {
	cmd := cli.Group("profile", "The businesses that use this computer",
		&cobra.Command{
			Use: "list", Short: "List the businesses that use this computer",
			RunE: cli.With(a.Home, func(_ *cobra.Command, folder string, _ []string) error {
				all, err := account.ListProfiles(folder)
				if err != nil {
					return err
				}
				result := profilesResult{}
				for _, p := range all {
					r := profileResult{Name: p.Name, Association: p.Association, Folder: p.Dir, Chosen: a.Profile != nil && a.Profile.Name == p.Name}
					if p.Party != (ledger.PartyID{}) {
						r.Party = p.Party.String()
					}
					result = append(result, r)
				}
				return a.Print(result)
			}),
		},
		&cobra.Command{
			Use: "use NAME", Short: "Choose the business that commands act for where they name none",
			RunE: cli.With(a.Home, func(_ *cobra.Command, folder string, args []string) error {
				return account.UseProfile(folder, args[0])
			}),
		},
	)
	return cmd
}
