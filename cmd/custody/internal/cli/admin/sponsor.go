package admin

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/office"
	"github.com/custodyledger/custodyledger/ledger"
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
	s, err := a.Office()
	if err != nil {
		return err
	}
	plan, err := s.PlanSponsorship(a.Context(), party, name)
	if err != nil {
		return err
	}
	if err := a.ConfirmRole(plan.Role); err != nil {
		return err
	}
	if plan.Member.Name == "" {
		a.Warn(fmt.Errorf("this computer has no name for that member, and the ledger keeps none; "+
			"add it with 'custody contact add NAME %s'", party))
	}
	written, err := decide(a, s, plan.Plan, sponsoredText(party))
	if err != nil {
		return err
	}
	keepNames(a, s, plan.Member)
	return a.Print(written)
}

// decide prints the warnings of a plan that the association signs alone, and records the plan.
func decide(a *cli.App, s *office.Service, plan *planning.Plan, done string) (*cli.Written, error) {
	for _, w := range plan.Warnings {
		fmt.Fprintln(a.Err, w.Message)
	}
	outcome, err := s.Submit(a.Context(), outbox.AcceptAll, plan)
	if err != nil {
		return nil, err
	}
	return a.Written(outcome.Recorded.Receipt, done), nil
}

func sponsoredText(party ledger.PartyID) string {
	return fmt.Sprintf("Party %s is sponsored by your association.", party)
}

// keepNames only warns of a failure, because the sponsorships are recorded.
func keepNames(a *cli.App, s *office.Service, members ...office.Member) {
	if err := s.KeepNames(a.Context(), members...); err != nil {
		a.Warn(err)
	}
}
