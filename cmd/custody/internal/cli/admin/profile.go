package admin

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
)

type profileResult struct {
	Name        string `json:"name"`
	Party       string `json:"party,omitempty"`
	Association string `json:"association,omitempty"`
	Folder      string `json:"folder"`
	Chosen      bool   `json:"chosen"`
	Replaced    bool   `json:"replaced,omitzero"` // by a restore, so it can only be read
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
		remark := p.Association
		if p.Replaced {
			remark = "(replaced; for reading only)"
		}
		fmt.Fprintf(w, "%s %s  %s  %s\n", mark, p.Name, p.Party, remark)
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
					r.Replaced = a.NodeIn(p.Dir).CheckInUse() != nil
					result = append(result, r)
				}
				return a.Print(result)
			}),
		},
		useProfileCommand(a),
	)
	return cmd
}

type wentBack struct {
	cli.Said
	*enroll.WentBack
}

func useProfileCommand(a *cli.App) *cobra.Command {
	var instead bool
	cmd := &cobra.Command{
		Use: "use NAME", Short: "Choose the business that commands act for where they name none",
		RunE: cli.With(a.Home, func(cmd *cobra.Command, folder string, args []string) error {
			if !instead {
				return account.UseProfile(folder, args[0])
			}
			profile, err := account.ChooseProfile(folder, args[0])
			if err != nil {
				return err
			}
			if profile == nil {
				return fault.New(fault.Missing, "", "name the profile to go back to; 'custody profile list' shows them")
			}
			a.Use(profile)
			result, err := enroll.GoBack(cmd.Context(), &a.Account)
			if err != nil {
				return err
			}
			lines := []string{"You work with " + profile.Name + " again. It lacks what you entered in other copies of your records, which can now only be read."}
			lines = append(lines, result.Notes()...)
			if result.NewerBackup {
				lines = append(lines, "To confirm that, run 'custody book status --dismiss'.")
			}
			return a.Print(wentBack{cli.Said{Done: strings.Join(lines, "\n")}, result})
		}),
	}
	cmd.Flags().BoolVar(&instead, "instead", false, "for a shop on its own: go back to records that a restore replaced, and close the restored ones")
	return cmd
}
