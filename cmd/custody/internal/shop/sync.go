package shop

import (
	"context"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/finality"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/mail"
)

const (
	// CopyWrites leaves more events than copiedWritesMax, and work that takes longer than copyTimeout, to the next sync.
	copiedWritesMax = 500
	copyTimeout     = 5 * time.Second
)

// SyncCopy brings the book up to date, and then sends what has waited for a node. It does not refresh summaries;
// Sync does both.
func (s *Service) SyncCopy(ctx context.Context) error {
	ctx = finality.Detach(ctx) // what a sync records is not the work of the request that needs the sync
	// 1. Send unconfirmed requests again, and copy what the ledger says of the business's goods.
	if err := s.core.SyncLedger(ctx); err != nil {
		return err
	}

	// 2. Merge the changes of the business's other computers. They may name goods that step 1 has not copied.
	if merged := s.core.Syncer.MergeBook(ctx); merged {
		if err := s.core.SyncLedger(ctx); err != nil {
			return err
		}
	}
	if err := s.core.Syncer.CompleteBook(ctx); err != nil {
		return err
	}
	if isWritable := !s.core.Book.Absent() && s.Mail.CheckWrite() == nil; isWritable {
		if err := s.Recovery.SettleLosses(); err != nil {
			return err
		}
	}

	// 3. Fetch and send mail. This step and the next run even if nothing has changed, because neither a letter nor a
	// queued sale is on the ledger.
	if err := s.ShipmentSync.Exchange(ctx); err != nil {
		return err
	}
	if err := s.Proposals.Exchange(ctx); err != nil && !book.IsFull(err) {
		return err
	}
	s.Relay.Exchange(ctx)

	// 4. Sign the sales that this computer has queued while no node answered.
	return s.Retail.RecordQueued(ctx)
}

// takeLetter stores a letter that is not about a shipment, and reports whether it is one.
func (s *Service) takeLetter(m *mail.Message) (bool, error) {
	if isProposal, err := s.Proposals.Take(m); isProposal {
		return true, err
	}
	return s.Relay.Take(m)
}

// CopyWrites brings what this process has recorded into the book's copy, if the book has one, so that reads without a
// node show it. It leaves large changes and failures to the next sync; Storage.Uncopied names them until then.
func (s *Service) CopyWrites(ctx context.Context) {
	written := s.core.TakeWritten()
	if written == 0 || written > copiedWritesMax {
		return
	}
	if synced, err := s.core.Book.Synced(); err != nil || synced == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, copyTimeout)
	defer cancel()
	if s.core.SyncLedger(ctx) == nil {
		_ = s.Memos.KeepAgain(ctx) // the next sync tries again
	}
}

// afterCommit completes a recorded request: received goods get the names and prices of their manifest, and the other
// side gets its mail.
func (s *Service) afterCommit(ctx context.Context, hasMail bool) {
	if s.DryRun {
		return
	}
	_ = s.ShipmentMail.FillAccepted() // the next sync tries again
	if hasMail {
		s.ShipmentMail.Post(ctx)
	}
	_ = s.Proposals.Post(ctx) // likewise
}
