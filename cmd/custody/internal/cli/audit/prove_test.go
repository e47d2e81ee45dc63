package audit

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
)

// commands are those that the tests of this package run.
func commands(a *cli.App) []*cobra.Command {
	return []*cobra.Command{Audit(a), Bundle(a), Policy(a), TwoRecoveries(a), Screen(a), Verify(a)}
}
