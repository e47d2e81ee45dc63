package auditor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor/anchor"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/auditstore"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/journal"
	"github.com/custodyledger/custodyledger/cmd/internal/exit"
	"github.com/custodyledger/custodyledger/cmd/internal/nodeprogram"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/merkle/tile"
)

// Options say what is audited, and how.
type Options struct {
	Where    Where
	State    string // file with what earlier audits verified; "" to begin at the genesis and keep only a checkpoint
	Evidence string // folder for the evidence of findings; "" for the one in the user's settings folder

	// Watch goes on until a finding or an interrupt.
	Watch   bool
	Alarms  AlarmOptions
	Witness WitnessOptions // needs State

	// PolicyPath and Summaries are for a single audit. The ledger must also hold under that policy file.
	PolicyPath string
	Summaries  []string // files and declarations with signed summaries, which are computed again; needs an empty State
}

// GenesisUnderPolicy returns the path of the genesis file in the first export, if the audit has a policy file, and
// otherwise "". Such an audit needs no genesis from elsewhere, because the policy proves the export's genesis in the end.
func (o Options) GenesisUnderPolicy() string {
	if o.PolicyPath == "" || len(o.Where.Dirs) == 0 {
		return ""
	}
	return filepath.Join(o.Where.Dirs[0], tile.GenesisPath)
}

// Run audits or watches a ledger, and prints the result. Its error decides the exit code.
func Run(ctx context.Context, p Program, options Options) (err error) {
	// 1. Read what earlier audits left.
	var policy *checkpoint.Policy
	if options.PolicyPath != "" {
		if policy, err = anchor.ReadPolicy(options.PolicyPath); err != nil {
			return err
		}
	}
	store := auditstore.New(options.State)
	if err := repeatFinding(p, store, options.Watch); err != nil {
		return err
	}
	state, err := loadState(p, store)
	if err != nil {
		return err
	}

	// 2. Open the sources.
	sources, closeAll, err := options.Where.Open(ctx, p.Access, state.LedgerID())
	if err != nil {
		return err
	}
	defer closeAll()

	// 3. Audit them.
	bars := &progress{program: p}
	s := newSession(p, options, store, &audit.Auditor{State: state, Sources: sources, Progress: bars.show})
	s.policy = policy
	if err := s.useSettingsFolder(); err != nil {
		return err
	}
	if options.Watch {
		nodes := newTodaysNodes(p, options.Where, state)
		defer func() { nodes.close() }()
		return watchAudit(ctx, s, nodes, bars)
	}
	return s.auditOnce(ctx, bars)
}

func loadState(p Program, store *auditstore.Store) (*audit.State, error) {
	genesis, _, err := p.Access.Genesis()
	if err != nil {
		return nil, err
	}
	state, err := store.Load(genesis)
	if _, ok := errors.AsType[*auditstore.OtherLedgerError](err); ok {
		return nil, fmt.Errorf("%w; name the genesis file of that ledger with --genesis, or another state file with --state", err)
	}
	return state, err
}

// session is one call of Run.
type session struct {
	program Program
	options Options
	policy  *checkpoint.Policy // of options.PolicyPath, or nil
	store   *auditstore.Store
	auditor *audit.Auditor
	journal *journal.Writer // nil except in a watch with a state file

	summaries *summaryCheck // nil unless options.Summaries names files

	memory         *auditstore.Memory // nil if the audit has a state file, or is to remember nothing
	recalledFrom   string             // the memory's file, if it had a checkpoint
	cannotRemember bool               // the last write to the memory failed

	loadedSize uint64                 // of the state that the session began with
	expected   *audit.SavedCheckpoint // the saved checkpoint, until warnOfLoss has seen what became of it
	superseded *audit.State           // the state that a recovery has replaced, until warnOfLoss has reported that
	remark     string                 // about a recovery that does not explain the findings
}

func newSession(p Program, options Options, store *auditstore.Store, auditor *audit.Auditor) *session {
	state := auditor.State
	return &session{program: p, options: options, store: store, auditor: auditor, loadedSize: state.Head().Size, expected: state.Expected()}
}

func (s *session) auditOnce(ctx context.Context, bars *progress) error {
	if len(s.options.Summaries) > 0 {
		checking, stop := context.WithCancel(ctx)
		defer stop()
		s.summaries = &summaryCheck{paths: s.options.Summaries}
		if err := s.summaries.start(checking, s.auditor); err != nil {
			return err
		}
	}
	policyBefore := s.auditor.State.Policy().InForce
	report, err := s.auditor.Run(ctx)
	if err == nil {
		report, err = s.acrossRecovery(ctx, report)
	}
	bars.done()
	if err != nil {
		return err
	}
	s.warnOfLoss()
	err = s.conclude(report)
	s.noteFork(ctx, report, policyBefore)
	for _, source := range s.auditor.Sources {
		if folder, ok := source.(*nodeprogram.DataFolder); ok && err == nil {
			err = folder.CheckMail()
		}
	}
	return err
}

// conclude saves what was verified, prints the result and gives the verdict.
func (s *session) conclude(report *audit.Report) error {
	state, options := s.auditor.State, s.options
	r := newResult(s.program.Name, report, state)
	if r.verdict.Has(Faulty) {
		return s.concludeWithFinding(r)
	}
	wasRead := r.verdict.HasSoundSource()
	if wasRead && s.policy != nil {
		if err := state.Under(s.policy); err != nil {
			return &exit.Error{
				Code: exit.Tampered, Err: fmt.Errorf("audit: the ledger does not hold under %s: %w", options.PolicyPath, err),
				Hint: "Check that the file is the first or the present policy of this ledger, and that the nodes use the witnesses that it demands.",
			}
		}
	}
	if options.State != "" && state.Expected() != nil { // the sources that have the saved checkpoint could not be read
		r.withholdFinal()
	} else if wasRead {
		s.remember()
		if err := s.store.SaveState(state); err != nil {
			return err
		}
		r.State = options.State
	}
	var summariesVerdict error
	if wasRead && s.summaries != nil {
		var err error
		unsaved := func(err error) { s.warnUnsaved("the evidence", err) }
		if r.Summaries, err = s.summaries.finish(state, options.Evidence, unsaved); err != nil {
			return err
		}
		summariesVerdict = r.Summaries.verdict()
		r.OK = r.OK && summariesVerdict == nil
	}
	if err := s.program.Print(r); err != nil {
		return err
	}
	return cmp.Or(summariesVerdict, r.err())
}
