package syncing

import (
	"context"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/backup"
)

// BookSyncer returns what syncs and backs up the private book, or nil without a key or a book, or with OwnBackup.
func (s *Syncer) BookSyncer() *backup.Syncer {
	s.syncerOnce.Do(func() {
		if s.Mail != nil && s.OwnBackup == nil && !s.Book.Absent() {
			s.syncer = &backup.Syncer{Book: s.Book, Store: backup.NodeStore(s.Mail, s.Book), Now: s.Now}
		}
	})
	return s.syncer
}

// MergeBook takes in what the business's other computers have changed in the book, and reports whether there was
// anything. BookStatus tells if the node that stores their changes fails.
func (s *Syncer) MergeBook(ctx context.Context) (merged bool) {
	syncer := s.BookSyncer()
	return syncer != nil && syncer.Refresh(ctx)
}

// CompleteBook does the bookkeeping that needs both the ledger's news and the other computers' changes.
func (s *Syncer) CompleteBook(ctx context.Context) error {
	if !s.Book.Absent() {
		business.NoteSheetNodes(s.Book, s.Client.Members(), s.Now())
		if err := s.Book.SettleNumbers(); err != nil {
			return err
		}
	}
	return s.copyLateFilings(ctx)
}

// BackUp backs up the book's changes, if it has any. It takes a few seconds at most, and leaves failures to BookStatus.
func (s *Syncer) BackUp(ctx context.Context) {
	if s.OwnBackup != nil && !s.DryRun {
		_ = s.OwnBackup.Refresh(ctx) // its status has the failure
	}
	if syncer := s.BookSyncer(); syncer != nil {
		syncer.BackUp(ctx)
	}
}

// BookStatus says when the book was last synced and backed up. It asks no node.
func (s *Syncer) BookStatus() (backup.SyncStatus, error) {
	if syncer := s.BookSyncer(); syncer != nil {
		status, err := syncer.Status()
		status.OneNode = s.Mail.OneNode()
		return status, err
	}
	return backup.SyncStatus{Off: true}, nil
}
