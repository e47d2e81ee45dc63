package admin

import (
	"fmt"
	"io"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/office"
)

// Health is 'custody health'.
func Health(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "health --key GOVERNANCE_KEY",
		Short: "Association: say whether nodes, finality, backups and public links are in order",
		Long: `Say in plain words whether members can trade, and which association to call. Then say whether
each node serves, entries become final, your node has a good backup, printed QR codes work and
e-mail is sent. A key of your node's readers works too.

This is what the nodes report. The exit code is 0 whatever they report; scripts read
"problems" with -o json.`,
		Args: cli.Arguments(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			s, err := office.Open(cmd.Context(), &a.Account)
			if err != nil {
				return err
			}
			defer s.Close()
			if _, err := a.CurrentLogin(s.Client.LedgerID()); err != nil {
				return err
			}
			found := s.Health(cmd.Context())
			return a.Print(&health{found, len(office.HealthProblems(found.Checks))})
		},
	}
}

type health struct {
	office.Health
	Problems int `json:"problems"`
}

func (r *health) Text(w io.Writer) {
	fmt.Fprintf(w, "%s\n\n", r.Trade)
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "NODE\tASSOCIATION\tSTATE\tRESTART\tFINAL ENTRIES")
	for _, n := range r.Nodes {
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%s\n", n.Name(), n.Association, n.Label(), n.RestartLabel(), n.FinalLabel())
	}
	table.Flush()
	fmt.Fprintln(w)
	for _, c := range r.Checks {
		fmt.Fprintf(w, "%s: %s\n  %s\n", c.Topic, c.State.Verdict(), c.Text)
	}
}
