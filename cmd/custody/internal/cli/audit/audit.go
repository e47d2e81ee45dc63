package audit

import (
	"cmp"
	"slices"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor"
)

// Audit is 'custody audit'.
func Audit(a *cli.App) *cobra.Command {
	var options auditor.Options
	var log cli.LogFlags
	cmd := &cobra.Command{
		Use:   "audit [--data DIR] [--dir DIR] [--tiles URL] [--state FILE] [--summaries FILE] [--evidence DIR] [--watch]",
		Short: "Verify the whole ledger: signatures, rules, chain, tree and final checkpoints",
		Long: `Verify a ledger from its entries alone: decode every entry again, verify every
signature, run every rule, and demand the same bytes, the same chain and the same
root; then that root under the final checkpoint of each source, which as many
associations must have cosigned as the policy of that time asks for, and under the
head that each node signed by itself. Nothing a node says is trusted.

Without --node, --data, --dir and --tiles the nodes of today's members are audited.
One node that admits you is enough; of the others, the checkpoints are compared.
Several sources must hold the same ledger. --data reads the data folder of a node,
or a copy of it, while no node runs on it; --dir a folder with tiles, as
'custody export' writes it; --tiles the same from a server.

An audit that reads no folder keeps the newest final checkpoint of each ledger below
audits in your settings folder. The next audit refuses a ledger that contradicts that
checkpoint. A source that is only shorter is behind, and not at fault.

With --state the audit instead goes on from a file that an earlier audit wrote, and
writes it again if nothing was found. A ledger or a checkpoint that does not continue
what was verified then, or is older, is refused. Folders are read in full even so; nodes
and servers only from there on. Each final checkpoint is saved in FILE.checkpoint
before it is printed. Keep both files where nobody else can change them. If a recovery
declares verified entries lost, the audit says so, goes on with the recovered ledger,
and keeps the old files beside the new ones. Any other loss is a finding.

With --policy the ledger must also be the one of that policy file, its first or today's, and
have the outside witnesses that the file demands. --dir then needs no genesis file.

Every finding that signatures prove is kept as a file, which
'custody verify' checks offline.

With --summaries the signed summaries in a file or a declaration are computed again
from the audited entries. One that differs is evidence against its signers. This
needs custodyd, and holds the ledger in memory.

With --watch the audit goes on: it looks every second, prints a line for every new
final checkpoint, and ends with exit code 5 at the first finding. With --state it
repeats that finding at every start, until FILE.finding is moved away. It prints an
alarm, and goes on, if a node cannot be read or keeps failing, no new checkpoint comes,
a recovery has lost final entries, or it cannot save. An idle ledger may go 15 minutes
without a new checkpoint, or --max-age if that is longer.

Exit code 5: something does not hold; the index and what it is are named.
Exit code 3: a source could not be read to its end; the others were audited.`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if !options.Watch && slices.ContainsFunc([]string{"max-age", "max-silence", "metrics-listen"}, cmd.Flags().Changed) {
				return cli.Usage(cmd, "--max-age, --max-silence and --metrics-listen need --watch")
			}
			if err := options.Alarms.Check(); err != nil {
				return cli.Usage(cmd, "%v", err)
			}
			options.Where = log.Where(a)
			a.GenesisPath = cmp.Or(a.GenesisPath, options.GenesisUnderPolicy())
			return auditor.Run(cmd.Context(), a.Auditor(), options)
		},
	}
	log.Add(cmd)
	options.Alarms.AddFlags(cmd, "with --watch: ")
	cmd.Flags().StringVar(&options.State, "state", "", "`file` with the state that an earlier audit verified")
	cmd.Flags().StringVar(&options.Evidence, "evidence", "", "`folder` for evidence of what is found; default: audits/evidence in the settings folder")
	cmd.Flags().BoolVar(&options.Watch, "watch", false, "go on until something does not hold")
	cmd.Flags().StringVar(&options.PolicyPath, "policy", "", "policy `file` that the ledger is checked against")
	cmd.Flags().StringArrayVar(&options.Summaries, "summaries", nil, "`file` or declaration with signed summaries to check; may be repeated")
	cmd.MarkFlagsMutuallyExclusive("policy", "watch")
	cmd.MarkFlagsMutuallyExclusive("summaries", "watch")
	cmd.MarkFlagsMutuallyExclusive("summaries", "state")
	return cmd
}
