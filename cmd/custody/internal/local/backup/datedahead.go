package backup

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/internal/ownnode"
)

// MarkDatedAhead sets DatedAhead in the lines whose ledgers have entries from the future, so that nobody is advised
// to restore them. Each ledger is decrypted into the folder scratch, and removed again.
func (s *Source) MarkDatedAhead(ctx context.Context, a *account.Account, scratch string, lines []Line) {
	for i, line := range lines {
		if line.DatedAhead {
			continue
		}
		outcome, known := s.timeChecks[line.File]
		if !known {
			outcome = s.checkLedgerTime(ctx, a, filepath.Join(scratch, "other"), line.File)
			s.timeChecks[line.File] = outcome
		}
		// Another failure must not stop the restore of a different backup. A restore of this one would report it.
		lines[i].DatedAhead = fault.CodeOf(outcome) == account.DatedAhead
	}
}

// checkLedgerTime unpacks a backup's ledger into dir, and has custodyd compare the ledger's time with the clock.
func (s *Source) checkLedgerTime(ctx context.Context, a *account.Account, dir, path string) error {
	defer ownnode.RemoveTree(dir)
	_, err := readFile(path, s.recovery, func(name string, content io.Reader) error {
		if !strings.HasPrefix(name, account.NodeFolder+"/"+ownnode.SnapshotFolder+"/") {
			return nil
		}
		to := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(to), 0o700); err != nil {
			return err
		}
		return writeNew(to, content)
	})
	if err != nil {
		return err
	}
	return a.NodeIn(dir).Do(ctx, "check-time")
}
