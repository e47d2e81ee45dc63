package admin

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/office"
	"github.com/custodyledger/custodyledger/cmd/internal/readlist"
)

// Reads is 'custody reads'.
func Reads(a *cli.App) *cobra.Command {
	var q readlist.Query
	cmd := &cobra.Command{
		Use:   "reads --key GOVERNANCE_KEY",
		Short: "Association: show who read beyond their own trade at your node",
		Long: `Show which auditors, associations, followers and listed readers read beyond their own
trade at your association's node, when, and which entries or goods.

The node keeps this record itself, so it does not bind a dishonest operator.`,
		RunE: cli.With(a.Office, func(cmd *cobra.Command, s *office.Service, _ []string) error {
			list, err := s.Reads(cmd.Context(), q)
			if err != nil {
				return err
			}
			if cmd.Flags().Changed("node") {
				if status, err := s.Client.Status(cmd.Context()); err != nil || status.GetNodeId() != list.Node {
					a.Warn(fmt.Errorf("--node does not choose the record: your key sees only that of your own node, %s", list.Node))
				}
			}
			return a.Print(list)
		}),
	}
	cmd.Flags().IntVar(&q.Days, "days", readlist.DaysDefault, "`number` of days with reads to show")
	cmd.Flags().StringVar(&q.Until, "until", "", "last `day` to show, such as 2027-01-31")
	return cli.KeepsIDs(cmd)
}
