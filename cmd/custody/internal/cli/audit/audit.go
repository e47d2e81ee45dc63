package audit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/verify/auditstore"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/verify/proof"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/merkle/tile"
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
and servers only from there on. Each final checkpoint is saved in FILE.checkpoint
before it is printed. Keep both files where nobody else can change them. If a recovery
declares verified entries lost, the audit says so, goes on with the recovered ledger,
and keeps the old files beside the new ones. Any other loss is a finding.

With --policy the ledger must also be the one of that policy file, its first or today's, and
have the outside witnesses that the file demands. --dir then needs no genesis file.

With --evidence every finding that signatures prove is kept as a file, which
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
	store := auditstore.New(flags.state)
	if err := repeatFinding(a, store, flags.watch); err != nil {
		return err
	}
	genesis, _, err := a.Genesis()
	if err != nil {
		return err
	}
	state, err := store.Load(genesis)
	if _, ok := errors.AsType[*auditstore.OtherLedgerError](err); ok {
		return fmt.Errorf("%w; name the genesis file of that ledger with --genesis, or another state file with --state", err)
	}
	if err != nil {
		return err
	}
	sources, closeAll, err := cli.Sources(ctx, a, flags.log, state)
	if err != nil {
		return err
	}
	defer closeAll()
	progress := cli.Progress{App: a}
	s := newSession(a, flags, store, &audit.Auditor{State: state, Sources: sources, Progress: progress.Show})
	if flags.watch {
		nodes := newTodaysNodes(a, flags.log, state)
		defer func() { nodes.close() }()
		return watchAudit(ctx, s, nodes, &progress)
	}
	if len(flags.summaryPaths) > 0 {
		checking, stop := context.WithCancel(ctx)
		defer stop()
		if s.flags.summaries, err = startSummaryCheck(checking, flags.summaryPaths, s.auditor); err != nil {
			return err
		}
	}
	report, err := s.auditor.Run(ctx)
	if err == nil {
		report, _, err = s.acrossRecovery(ctx, report)
	}
	progress.Bar.Done()
	if err != nil {
		return err
	}
	s.warnOfLoss()
	err = s.conclude(report)
	for _, source := range sources {
		if folder, ok := source.(*cli.DataFolder); ok && err == nil {
			err = folder.CheckMail()
		}
	}
	return err
}

// session is one call of 'custody audit', with or without --watch.
type session struct {
	app     *cli.App
	flags   auditFlags
	store   *auditstore.Store
	auditor *audit.Auditor

	loadedSize uint64                 // of the state that the session began with
	expected   *audit.SavedCheckpoint // the saved checkpoint, until warnOfLoss has seen what became of it
	superseded *audit.State           // the state that a recovery has replaced, until warnOfLoss has reported that
	remark     string                 // about a recovery that does not explain the findings
}

func newSession(a *cli.App, flags auditFlags, store *auditstore.Store, auditor *audit.Auditor) *session {
	state := auditor.State
	return &session{app: a, flags: flags, store: store, auditor: auditor, loadedSize: state.Head().Size, expected: state.Expected()}
}

// conclude saves what was verified, prints the result and gives the verdict.
func (s *session) conclude(report *audit.Report) error {
	state, flags := s.auditor.State, s.flags
	r := newAuditResult(report, state)
	if r.findings > 0 {
		return s.concludeWithFinding(r)
	}
	if r.read > 0 && flags.policy != nil {
		if err := state.Under(flags.policy); err != nil {
			return &cli.ExitError{
				Code: cli.ExitTampered, Err: fmt.Errorf("audit: the ledger does not hold under %s: %w", flags.policyPath, err),
				Hint: "Check that the file is the first or the present policy of this ledger, and that the nodes use the witnesses that it demands.",
			}
		}
	}
	if state.Expected() != nil { // the sources that have the saved checkpoint could not be read
		r.withholdFinal()
	} else if r.read > 0 {
		if err := s.store.SaveState(state); err != nil {
			return err
		}
		r.State = flags.state
	}
	if r.read > 0 && flags.summaries != nil {
		var err error
		if r.Summaries, err = flags.summaries.finish(state, flags.evidence); err != nil {
			return err
		}
		r.OK = r.OK && r.Summaries.verdict() == nil
	}
	if err := s.app.Print(r); err != nil {
		return err
	}
	return cmp.Or(r.Summaries.verdict(), r.verdict())
}
