package auditor

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/custodyledger/custodyledger/cmd/internal/exit"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
)

// Replay audits sources from the genesis on, and meanwhile gives every event to use, with what the rules wrote for the
// event and the state after it. Replay returns the audited state. Nothing that was given before an error counts.
func Replay(ctx context.Context, p Program, where Where, use func(provenance.Applied, rules.View) error) (*audit.State, error) {
	file, genesis, err := p.Access.Genesis()
	if err != nil {
		return nil, err
	}
	state, err := audit.Start(file)
	if err != nil {
		return nil, err
	}
	sources, closeAll, err := where.Open(ctx, p.Access, state.LedgerID())
	if err != nil {
		return nil, err
	}
	defer closeAll()
	bars := progress{program: p}
	events := newEventReader(genesis, state, use)
	report, err := (&audit.Auditor{State: state, Sources: sources, Progress: bars.show, Apply: events.Apply}).Run(ctx)
	bars.done()
	if err != nil {
		return nil, err
	}
	if findings := report.Findings(); len(findings) > 0 {
		return nil, &exit.Error{Code: exit.Tampered, Err: findings[0], Hint: p.auditHint()}
	}
	for _, source := range report.Sources {
		if source.Err == nil && source.Head.Size == state.Head().Size {
			return state, events.Err()
		}
	}
	unread := errors.New("no source could be read to its end")
	for _, source := range report.Sources {
		if source.Err != nil { // of several, the first tells enough
			unread = fmt.Errorf("%w: %w", unread, source.Err)
			break
		}
	}
	return nil, cmp.Or[error](exit.NewerRules(unread), &exit.Error{Code: exit.Unreachable, Err: unread, Hint: p.RetryHint})
}
