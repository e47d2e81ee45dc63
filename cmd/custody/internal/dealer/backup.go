package dealer

import (
	"context"
	"fmt"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/booksync"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
)

// Codes of warnings about the private book.
const (
	BackupOverdue fault.Code = "backup-overdue"
	Renumbered    fault.Code = "renumbered"
)

// BookSyncer returns what syncs and backs up the private book, or nil without a key or a book.
func (s *Service) BookSyncer() *booksync.Syncer {
	s.syncerOnce.Do(func() {
		if s.Mail != nil && !s.Book.Absent() {
			s.syncer = &booksync.Syncer{Book: s.Book, Store: booksync.NodeStore(s.Mail), Now: s.Now}
		}
	})
	return s.syncer
}

// SyncBook syncs and backs up the private book, however long that takes, and then calls Sync. A front end that stays
// open calls it every half minute or so, and after each change. While syncing is off it only calls Sync.
func (s *Service) SyncBook(ctx context.Context) error {
	if syncer := s.BookSyncer(); syncer != nil {
		if err := syncer.Background(ctx); err != nil {
			return err
		}
	}
	return s.Sync(ctx)
}

// refreshBook takes in other computers' changes. It leaves a failure of the store to BookStatus.
func (s *Service) refreshBook(ctx context.Context) error {
	if s.Book.Absent() {
		return nil
	}
	if syncer := s.BookSyncer(); syncer != nil && syncer.Refresh(ctx) {
		if err := s.syncLedger(ctx); err != nil { // for the goods that the merge has named
			return err
		}
	}
	if err := s.Book.SettleNumbers(); err != nil || s.Mail.CheckWrite() != nil {
		return err
	}
	return s.settleLosses()
}

// BackUp backs up the book's changes, if it has any. It takes a few seconds at most, and leaves failures to BookStatus.
func (s *Service) BackUp(ctx context.Context) {
	if syncer := s.BookSyncer(); syncer != nil {
		syncer.BackUp(ctx)
	}
}

// BookStatus says when the book was last synced and backed up. It asks no node.
func (s *Service) BookStatus() (booksync.Status, error) {
	if syncer := s.BookSyncer(); syncer != nil {
		return syncer.Status()
	}
	return booksync.Status{Off: true}, nil
}

// bookWarnings says what is wrong with the private book.
func (s *Service) bookWarnings() ([]Warning, error) {
	warnings, err := s.lossWarnings()
	if err != nil {
		return nil, err
	}
	var renumbered []book.Renumbering
	if renumbered, err = s.Book.Renumberings(time.Now().Add(-failureShown)); err != nil {
		return nil, err
	}
	for _, r := range renumbered {
		warnings = append(warnings, Warning{Code: Renumbered, Message: fmt.Sprintf(
			"Two computers gave the stock number %s to different goods. The later one is now %s. Print its label again.",
			words.OneLine(r.Was), words.OneLine(r.Now))})
	}
	status, err := s.BookStatus()
	if status.Overdue {
		warnings = append(warnings, Warning{Code: BackupOverdue, Message: "Changes to your private book have had no backup since " +
			day(status.BehindSince) + words.After(": ", words.OneLine(status.Problem)) + "."})
	}
	return warnings, err
}
