package admin

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/office"
)

func partyListCommand(a *cli.App) *cobra.Command {
	var q office.MemberQuery
	var csv bool
	var rules uint32
	cmd := &cobra.Command{
		Use:   "list",
		Short: "Association: list the members of all associations, with role, state and sponsors",
		Long: `List the members of all associations. For the members that you sponsor, your node adds
the releases that they use, their last contact and their last backup.

It needs a governance key, or the key of one of the node's readers.`,
		RunE: cli.With(a.Office, func(cmd *cobra.Command, s *office.Service, _ []string) error {
			if csv && a.Output == "json" {
				return cli.Usage(cmd, "choose either --csv or -o json")
			}
			members, err := office.All(cmd.Context(), s.Members, q)
			if err != nil {
				return err
			}
			if err := s.AddActivity(cmd.Context(), members); err != nil {
				if rules > 0 {
					return err
				}
				if s.IsClerk() {
					a.Warn(fmt.Errorf("releases, last contacts and backups are not known: %w", err))
				}
			}
			if rules > 0 {
				readiness := office.ReadinessFor(rules, members)
				members = append([]office.Member{}, slices.Concat(readiness.Behind, readiness.Unknown)...)
			}
			if csv {
				return office.WriteMembers(a.Out, members)
			}
			return a.Print(cli.Members{Parties: members})
		}),
	}
	cli.Parsed(cmd, &q.Association, a.AssociationID, "association", "only those of the association with this `name`")
	cmd.Flags().BoolVar(&q.Auditors, "auditors", false, "only auditors, who read everybody's trade")
	cmd.Flags().Uint32Var(&rules, "not-ready-for", 0, "only your members that this rules `version` would or may lock out")
	cmd.Flags().BoolVar(&csv, "csv", false, "write CSV")
	return cli.KeepsIDs(a.WithOutFlag(cmd))
}
