package syncing

import (
	"context"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
)

// reportTimeout is how long a sync waits for nodes that do not answer a report of a loss.
const reportTimeout = 2 * time.Second

// keepFinal fetches the ledger's final checkpoint, unless the book has one that covers a mark. A sale that did not
// wait to become final has no receipt, so this checkpoint is all that could later prove its loss.
// A failure is ignored, because the next sync tries again.
func (s *LossCheck) keepFinal(ctx context.Context, covering book.Mark) {
	_, keptSize, err := s.core.Book.NewestFinal()
	if err != nil || keptSize >= covering.Size {
		return
	}
	final, note, err := s.core.Client.Final(ctx)
	if err != nil || final == nil || final.Checkpoint.Size <= keptSize {
		return
	}
	_ = s.core.Book.UpdateCopy(func(t *book.Tx) error {
		t.KeepFinal(note)
		return nil
	})
}

// reportLoss hands the nodes the newest final checkpoint from before a loss, so that they raise an alarm.
// It tries again at each sync, until a node has raised the alarm or all nodes have answered.
func (s *LossCheck) reportLoss(ctx context.Context) error {
	note, err := s.core.Book.Setting(book.UnreportedFinal)
	if err != nil || note == "" {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, reportTimeout)
	defer cancel()
	if alarms, err := s.core.Client.ReportLoss(ctx, []byte(note)); alarms == 0 && err != nil {
		return nil
	}
	return s.core.Book.UpdateCopy(func(t *book.Tx) error {
		t.ClearSetting(book.UnreportedFinal, note)
		return nil
	})
}
