package syncing

import (
	"context"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/backup"
)

// BookSyncer returns the backup.Syncer that exchanges the private book's changes through a node. It returns nil if
// there is no key or no book, or if OwnBackup replaces the backup at a node.
func (s *Syncer) BookSyncer() *backup.Syncer {
	s.syncerOnce.Do(func() {
		if s.Mail != nil && s.OwnBackup == nil && !s.Book.Absent() {
			s.syncer = &backup.Syncer{Book: s.Book, Store: backup.NodeStore(s.Mail, s.Book), Now: s.Now}
		}
	})
	return s.syncer
}

// MergeBook merges the changes that the business's other computers have made to the book, and reports whether there
// were any. If the node that stores the changes fails, BookStatus reports the failure.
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
