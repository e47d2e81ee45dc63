package audit

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/verify/proof"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/merkle/tile"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// Audit is 'custody audit'.
func Audit(a *cli.App) *cobra.Command {
	var flags auditFlags
	cmd := &cobra.Command{
		Use:   "audit [--data DIR] [--dir DIR] [--tiles URL] [--state FILE] [--summaries FILE] [--evidence DIR] [--watch]",
		Short: "Verify the whole ledger: signatures, rules, chain, tree and final checkpoints",
		Long: `Verify a ledger from its entries alone: decode every entry again, verify every
signature, run every rule, and demand the same bytes, the same chain and the same
root; then that root under the final checkpoint of each source, which as many
associations must have cosigned as the policy of that time asks for, and under the
head that each node signed by itself. Nothing a node says is trusted.

Without --node, --data, --dir and --tiles the nodes of today's members are audited.
Several sources must hold the same ledger. --data reads the data folder of a node,
or a copy of it, while no node runs on it; --dir a folder with tiles, as
'custody export' writes it; --tiles the same from a server.

With --state the audit goes on from a file that an earlier audit wrote, and writes
it again if nothing was found. A ledger or a checkpoint that does not continue what
was verified then, or is older, is refused. Folders are read in full even so; nodes
and servers only from there on. Keep the file where nobody else can
change it. If a recovery has lost entries of it, the audit says so, begins at entry 0
again, and keeps the old file beside the new one.

With --policy the ledger must also be the one of that policy file, its first or today's, and
have the outside witnesses that the file demands. --dir then needs no genesis file.

With --evidence every finding that signatures prove is kept as a file, which
'custody verify' checks offline.

With --summaries the signed summaries in a file or a declaration are computed again
from the audited entries. One that differs is evidence against its signers. This
needs custodyd, and holds the ledger in memory.

With --watch the audit goes on: it looks every second, prints a line for every new
final checkpoint, and ends with exit code 5 at the first finding. It prints an alarm,
and goes on, if a node cannot be read or no new checkpoint comes. An idle ledger may
go 15 minutes without a new checkpoint, or --max-age if that is longer.

Exit code 5: something does not hold; the index and what it is are named.
Exit code 3: a source could not be read to its end; the others were audited.`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := flags.alarms.check(cmd, flags.watch); err != nil {
				return err
			}
			return runAudit(cmd.Context(), a, flags)
		},
	}
	flags.log.Add(cmd)
	flags.alarms.add(cmd)
	cmd.Flags().StringVar(&flags.state, "state", "", "`file` with the state that an earlier audit verified")
	cmd.Flags().StringVar(&flags.evidence, "evidence", "", "`folder` for evidence of what is found")
	cmd.Flags().BoolVar(&flags.watch, "watch", false, "go on until something does not hold")
	cmd.Flags().StringVar(&flags.policyPath, "policy", "", "policy `file` that the ledger is checked against")
	cmd.Flags().StringArrayVar(&flags.summaryPaths, "summaries", nil, "`file` or declaration with signed summaries to check; may be repeated")
	cmd.MarkFlagsMutuallyExclusive("policy", "watch")
	cmd.MarkFlagsMutuallyExclusive("summaries", "watch")
	cmd.MarkFlagsMutuallyExclusive("summaries", "state")
	return cmd
}

type auditFlags struct {
	log      cli.LogFlags
	state    string
	evidence string
	watch    bool
	alarms   alarmFlags

	policyPath string
	policy     *checkpoint.Policy // read from it

	summaryPaths []string
	summaries    *summaryCheck // of those files
}

func runAudit(ctx context.Context, a *cli.App, flags auditFlags) (err error) {
	if flags.policyPath != "" {
		if flags.policy, err = proof.ReadPolicy(flags.policyPath); err != nil {
			return err
		}
		if a.GenesisPath == "" && len(flags.log.Dirs) > 0 {
			a.GenesisPath = filepath.Join(flags.log.Dirs[0], tile.GenesisPath) // proven by the policy in the end
		}
	}
	state, err := startState(a, flags.state)
	if err != nil {
		return err
	}
	sources, closeAll, err := cli.Sources(ctx, a, flags.log, state)
	if err != nil {
		return err
	}
	defer closeAll()
	progress := cli.Progress{App: a}
	auditor := &audit.Auditor{State: state, Sources: sources, Progress: progress.Show}
	if flags.watch {
		nodes := newTodaysNodes(a, flags.log, state)
		defer func() { nodes.close() }()
		return watchAudit(ctx, a, flags, auditor, nodes, &progress)
	}
	if len(flags.summaryPaths) > 0 {
		checking, stop := context.WithCancel(ctx)
		defer stop()
		if flags.summaries, err = startSummaryCheck(checking, flags.summaryPaths, auditor); err != nil {
			return err
		}
	}
	report, err := auditor.Run(ctx)
	if err == nil {
		report, _, err = acrossRecovery(ctx, a, flags, auditor, report)
	}
	progress.Bar.Done()
	if err != nil {
		return err
	}
	err = conclude(a, flags, report, auditor.State)
	for _, source := range sources {
		if folder, ok := source.(*cli.DataFolder); ok && err == nil {
			err = folder.CheckMail()
		}
	}
	return err
}

// acrossRecovery audits from the genesis again where findings may come of an earlier state.
// If a recovery explains them, the auditor goes on from the new state, and its result is given.
// recovered reports whether the sources have a new recovery, even one that does not explain the findings.
func acrossRecovery(
	ctx context.Context, a *cli.App, flags auditFlags, auditor *audit.Auditor, report *audit.Report,
) (_ *audit.Report, recovered bool, _ error) {
	earlier, anew := auditor.State, *auditor
	if len(report.Findings()) == 0 || report.From == 1 || earlier.Policy().Council == nil {
		return report, false, nil
	}
	anew.State, _ = audit.Start(earlier.GenesisFile()) // it was started from before
	again, err := anew.Run(ctx)
	recovery, ok := anew.State.Supersedes(earlier)
	if err != nil || !ok || len(again.Findings()) > 0 {
		if later := anew.State.Recoveries(); len(later) > len(earlier.Recoveries()) {
			recovered = true
			fmt.Fprintf(a.Err, "%sIts record does not account for all that was verified before. Keep the saved state, and ask the associations.\n", format.Recoveries(later[len(earlier.Recoveries()):]))
		}
		return report, recovered, err
	}
	fmt.Fprintf(a.Err, "warning: a recovery lost entries %d to %d, which an earlier audit verified\n", recovery.Index, earlier.Head().Size-1)
	auditor.State = anew.State
	if flags.state != "" {
		err = keyfile.Stream(fmt.Sprintf("%s.cluster-%d", flags.state, recovery.Cluster-1), 0o600, earlier.Save)
	}
	return again, true, err
}

// conclude keeps state and evidence, prints the result and gives the verdict.
func conclude(a *cli.App, flags auditFlags, report *audit.Report, state *audit.State) error {
	r, err := newAuditResult(report, state, flags.evidence)
	if err != nil {
		return err
	}
	if r.findings == 0 && r.read > 0 && flags.policy != nil {
		if err := state.Under(flags.policy); err != nil {
			return &cli.ExitError{
				Code: cli.ExitTampered, Err: fmt.Errorf("audit: the ledger does not hold under %s: %w", flags.policyPath, err),
				Hint: "Check that the file is the first or the present policy of this ledger, and that the nodes use the witnesses that it demands.",
			}
		}
	}
	if r.findings == 0 && r.read > 0 && flags.state != "" {
		if err := keyfile.Stream(flags.state, 0o600, state.Save); err != nil {
			return err
		}
		r.State = flags.state
	}
	if r.findings == 0 && r.read > 0 && flags.summaries != nil {
		if r.Summaries, err = flags.summaries.finish(state, flags.evidence); err != nil {
			return err
		}
		r.OK = r.OK && r.Summaries.verdict() == nil
	}
	if err := a.Print(r); err != nil {
		return err
	}
	return cmp.Or(r.Summaries.verdict(), r.verdict())
}

// startState loads the saved state, or starts at the genesis.
func startState(a *cli.App, path string) (*audit.State, error) {
	file, _, err := a.Genesis()
	if err != nil {
		return nil, err
	}
	if path == "" {
		return audit.Start(file)
	}
	f, err := os.Open(path)
	if errors.Is(err, os.ErrNotExist) {
		return audit.Start(file)
	}
	if err != nil {
		return nil, err
	}
	defer f.Close()
	state, err := audit.Load(bufio.NewReaderSize(f, 1<<20))
	if err != nil {
		return nil, fmt.Errorf("saved state %s: %w; delete it to begin at index 0 again", path, err)
	}
	if id := ledger.GenesisID(file); state.LedgerID() != id {
		return nil, fmt.Errorf("saved state %s is of ledger %s, the genesis file is of ledger %s; name the genesis file of that ledger with --genesis",
			path, state.LedgerID(), id)
	}
	return state, nil
}
