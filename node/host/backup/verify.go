package backup

import (
	"context"
	"errors"
	"fmt"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/node/store"
)

// ErrDamaged: what a backup holds is not the ledger that its nodes agreed on.
var ErrDamaged = errors.New("the backup is damaged")

// Verify replays a backup from entry 0 as an auditor does: signatures, rules, chain,
// tree, and that the last final checkpoint was made final by the ledger's own policy.
// The error wraps ErrNotBackup or ErrDamaged, or is one of the file system or ctx.
func Verify(ctx context.Context, dir string, genesisFile []byte, progress Progress) (*Manifest, error) {
	m, err := Read(dir)
	if err != nil {
		return nil, err
	}
	if id := ledger.GenesisID(genesisFile); m.Ledger != id.String() {
		return nil, fmt.Errorf("%s is of ledger %.16s… (%s), the genesis file of %.16s…", dir, m.Ledger, m.LedgerName, id)
	}
	s, err := Open(dir)
	if err != nil {
		return nil, err
	}
	defer s.Close()
	if err := VerifyLedger(ctx, Source{"backup " + dir, s}, progress); errors.Is(err, store.ErrCorrupt) {
		return nil, fmt.Errorf("%w: %w", ErrDamaged, err)
	} else if err != nil {
		return nil, err
	}
	if err := CheckFiles(ctx, dir); err != nil {
		return nil, err
	}
	return m, nil
}

// VerifyLedger replays a stored ledger from its own genesis, and checks the checksums of
// what a replay does not read: state, indexes and openings. The error wraps
// store.ErrCorrupt, or is one of the file system or ctx.
func VerifyLedger(ctx context.Context, source Source, progress Progress) error {
	_, genesisFile := source.Store.Genesis()
	state, err := audit.Start(genesisFile)
	if err != nil {
		return err
	}
	auditor := &audit.Auditor{State: state, Sources: []audit.Source{source}}
	if progress != nil {
		auditor.Progress = func(p audit.Progress) { progress(int64(p.Done), int64(p.Total)) }
	}
	report, err := auditor.Run(ctx)
	if err != nil {
		return err
	}
	if findings := report.Findings(); len(findings) > 0 {
		return fmt.Errorf("%w: %w", store.ErrCorrupt, findings[0])
	}
	if err := report.Sources[0].Err; err != nil {
		return err
	}
	return source.Store.Scrub(ctx, 0)
}
