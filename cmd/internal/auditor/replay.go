package auditor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor/auditstore"
	"github.com/custodyledger/custodyledger/cmd/internal/exit"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
)

// Replay audits sources from the genesis on, and meanwhile gives every event to use, with what the rules wrote for the
// event and the state after it. Replay returns the audited state, and the error of the audit's Verdict.
//
// If the state is nil, nothing that was given to use counts. An error comes with a state only if a source could not be
// read, while another source has given all the verified entries.
func Replay(ctx context.Context, p Program, where Where, use func(provenance.Applied, rules.View) error) (*audit.State, error) {
	return ReplayAgainst(ctx, p, where, "", use)
}

// ReplayAgainst is Replay, and also demands the checkpoint that was saved with a state file, unless the name is empty.
// It changes no file.
func ReplayAgainst(ctx context.Context, p Program, where Where, stateFile string, use func(provenance.Applied, rules.View) error) (*audit.State, error) {
	file, genesis, err := p.Access.Genesis()
	if err != nil {
		return nil, err
	}
	state, err := audit.Start(file)
	if err != nil {
		return nil, err
	}
	if stateFile != "" {
		if err := expectSaved(p, state, stateFile); err != nil {
			return nil, fmt.Errorf("--state: %w", err)
		}
	}
	sources, closeAll, err := where.Open(ctx, p.Access, state.LedgerID())
	if err != nil {
		return nil, err
	}
	defer closeAll()
	bars := progress{program: p}
	auditor := &audit.Auditor{State: state, Sources: sources, Progress: bars.show}
	events := newEventReader(genesis, auditor, use)
	auditor.Apply = events.Apply
	report, err := auditor.Run(ctx)
	bars.done()
	if err != nil {
		return nil, err
	}
	verdict := Judge(report)
	err = verdict.Err(p.auditHint(), p.RetryHint)
	hasAllEntries := func(s SourceVerdict) bool { return s.IsSound() && s.Head.Size == state.Head().Size }
	switch {
	case verdict.Has(Faulty), err != nil && !slices.ContainsFunc(verdict.Sources, hasAllEntries):
		return nil, err
	case state.Expected() != nil:
		return nil, cmp.Or[error](err, &exit.Error{Code: exit.Unreachable, Err: errors.New("audit: no source reaches the saved checkpoint"), Hint: p.RetryHint})
	case events.Err() != nil:
		return nil, events.Err()
	}
	return state, err
}

// expectSaved makes a new state demand the saved checkpoint. Like a single audit, it warns of a watch's open finding.
func expectSaved(p Program, state *audit.State, stateFile string) error {
	store := auditstore.New(stateFile)
	saved, err := store.LoadCheckpoint(state.GenesisFile())
	if err != nil {
		return err
	}
	if saved == nil {
		return fmt.Errorf("no audit has saved a checkpoint under %s; name the state file of your audit or watch", stateFile)
	}
	state.Expect(saved)
	return repeatFinding(p, store, false)
}
