package proof

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
)

// Log audits sources, and meanwhile gives every event with what the rules wrote for it and the
// state after it. It ends with the audited state; nothing that was given before an error counts.
func Log(ctx context.Context, a *cli.App, flags LogFlags, use func(provenance.Applied, rules.View) error) (*audit.State, error) {
	file, genesis, err := a.Genesis()
	if err != nil {
		return nil, err
	}
	state, err := audit.Start(file)
	if err != nil {
		return nil, err
	}
	sources, closeAll, err := Sources(ctx, a, flags, state)
	if err != nil {
		return nil, err
	}
	defer closeAll()
	progress := Progress{App: a}
	events := &eventReader{genesis: genesis, state: state, use: use}
	report, err := (&audit.Auditor{State: state, Sources: sources, Progress: progress.Show, Apply: events.apply}).Run(ctx)
	progress.Bar.Done()
	if err != nil {
		return nil, err
	}
	if findings := report.Findings(); len(findings) > 0 {
		return nil, &cli.ExitError{Code: cli.ExitTampered, Err: findings[0], Hint: "'custody audit' finds out more."}
	}
	for _, source := range report.Sources {
		if source.Err == nil && source.Head.Size == state.Head().Size {
			return state, events.err
		}
	}
	unread := errors.New("no source could be read to its end")
	for _, source := range report.Sources {
		if source.Err != nil { // of several, the first tells enough
			unread = fmt.Errorf("%w: %w", unread, source.Err)
			break
		}
	}
	return nil, cmp.Or[error](NewerRules(unread), &cli.ExitError{Code: cli.ExitUnreachable, Err: unread})
}

// eventReader applies verified blocks one entry at a time, since a block has only the sum of their changes.
type eventReader struct {
	genesis      *ledger.Genesis
	state        *audit.State
	use          func(provenance.Applied, rules.View) error
	associations []rules.Party // changed by entries without an event, and given with the next event
	err          error         // the first one
}

func (r *eventReader) apply(block rules.Block) {
	for i, e := range block.Entries {
		sequencer := rules.NewSequencer(r.state.LedgerID(), r.genesis.RulesVersion, r.state, r.state.Head())
		if e.Candidate.Event == nil {
			sequencer.Redo(r.genesis, e.Entry, new(r.state.TreeHead().Root))
		} else {
			sequencer.Append(ledger.Submission{e.Candidate}, e.Entry.RecordedAt)
		}
		changes := sequencer.Changes()
		if sequencer.Head().LastLeaf != e.Leaf {
			r.err = cmp.Or(r.err, errors.New("the rules give another entry for its event"))
		}
		r.state.Apply(rules.Block{Entries: block.Entries[i : i+1], Changes: changes})
		r.associations = append(r.associations, changes.Parties...)
		if e.Candidate.Event != nil && r.err == nil {
			changes.Parties, r.associations = r.associations, nil
			r.err = r.use(provenance.Applied{Event: e.Candidate.Event, Index: e.Entry.Index, RecordedAt: e.Entry.RecordedAt, Changes: changes}, r.state)
		}
	}
}

// LogGraph makes the graph of a whole log, audited.
func LogGraph(ctx context.Context, a *cli.App, flags LogFlags) (*provenance.Graph, error) {
	file, genesis, err := a.Genesis()
	if err != nil {
		return nil, err
	}
	builder := provenance.NewBuilder(ledger.GenesisID(file), genesis)
	state, err := Log(ctx, a, flags, func(applied provenance.Applied, _ rules.View) error { return builder.Apply(applied) })
	if err != nil {
		return nil, err
	}
	return builder.Graph(provenance.Reading{Size: state.Head().Size, Time: state.Head().RecordedAt, Whole: true})
}
