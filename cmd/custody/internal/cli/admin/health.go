package admin

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/office"
)

// Health is 'custody health'.
func Health(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "health --key GOVERNANCE_KEY",
		Short: "Association: say whether nodes, finality, backups and public links are in order",
		Long: `Say in plain words whether the nodes answer, entries become final, your node has a good
backup, printed QR codes work and e-mail is sent. A key of your node's readers works too.

This is what a node reports. The exit code is 0 whatever it reports; scripts read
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
			checks := s.Health(cmd.Context())
			return a.Print(&health{checks, len(office.HealthProblems(checks))})
		},
	}
}

type health struct {
	Checks   []office.HealthCheck `json:"checks"`
	Problems int                  `json:"problems"`
}

func (r *health) Text(w io.Writer) {
	for _, c := range r.Checks {
		fmt.Fprintf(w, "%s: %s\n  %s\n", c.Topic, c.State.Verdict(), c.Text)
	}
}
