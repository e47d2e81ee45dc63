package dealer

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/backup"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/mail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Codes of warnings about the private book.
const (
	BackupOverdue  fault.Code = "backup-overdue"
	BackupStandIn  fault.Code = "backup-stand-in"
	BookIncomplete fault.Code = "book-incomplete"
	RecoverAgain   fault.Code = "recover-again"
	SheetOutdated  fault.Code = "sheet-outdated"
	Renumbered     fault.Code = "renumbered"
)

// BookSyncer returns what syncs and backs up the private book, or nil without a key or a book, or with OwnBackup.
func (s *Service) BookSyncer() *backup.Syncer {
	s.syncerOnce.Do(func() {
		if s.Mail != nil && s.OwnBackup == nil && !s.Book.Absent() {
			s.syncer = &backup.Syncer{Book: s.Book, Store: backup.NodeStore(s.Mail, s.Book), Now: s.Now}
		}
	})
	return s.syncer
}

// MergeBook takes in what the business's other computers have changed in the book, and reports whether there was
// anything. BookStatus tells if the node that stores their changes fails.
func (s *Service) MergeBook(ctx context.Context) (merged bool) {
	syncer := s.BookSyncer()
	return syncer != nil && syncer.Refresh(ctx)
}

// CompleteBook does the bookkeeping that needs both the ledger's news and the other computers' changes.
func (s *Service) CompleteBook(ctx context.Context) error {
	if !s.Book.Absent() {
		noteSheetNodes(s.Book, s.Client.Members(), s.Now())
		if err := s.Book.SettleNumbers(); err != nil {
			return err
		}
	}
	return s.copyLateFilings(ctx)
}

// BackUp backs up the book's changes, if it has any. It takes a few seconds at most, and leaves failures to BookStatus.
func (s *Service) BackUp(ctx context.Context) {
	if s.OwnBackup != nil && !s.DryRun {
		_ = s.OwnBackup.Refresh(ctx) // its status has the failure
	}
	if syncer := s.BookSyncer(); syncer != nil {
		syncer.BackUp(ctx)
	}
}

// BookStatus says when the book was last synced and backed up. It asks no node.
func (s *Service) BookStatus() (backup.SyncStatus, error) {
	if syncer := s.BookSyncer(); syncer != nil {
		status, err := syncer.Status()
		status.OneNode = s.Mail.OneNode()
		return status, err
	}
	return backup.SyncStatus{Off: true}, nil
}

// bookWarnings says what is wrong with the private book.
func (s *Service) bookWarnings(own *custodyv1.PartyView, ofFeatures []Warning) ([]Warning, error) {
	warnings := append(s.LossCheck.findings(), ofFeatures...)
	renumbered, err := s.Book.Renumberings(time.Now().Add(-failureShown))
	if err != nil {
		return nil, err
	}
	for _, r := range renumbered {
		warnings = append(warnings, Warning{Code: Renumbered, Message: fmt.Sprintf(
			"Two computers gave the stock number %s to different goods. The later one is now %s. Print its label again.",
			words.OneLine(r.Was), words.OneLine(r.Now))})
	}
	if s.OwnBackup != nil {
		return append(warnings, s.OwnBackupWarnings()...), nil
	}
	status, err := s.BookStatus()
	if status.Missing > 0 {
		warnings = append(warnings, IncompleteWarning(status.Missing))
	}
	if status.RecoverAgain {
		warnings = append(warnings, Warning{Code: RecoverAgain,
			Message: "Your private book is not back from its backup yet. Recover with your sheet again when your association's node answers."})
	}
	if node, standIn := mail.Home(s.Client.Members(), own); standIn && len(own.GetMemberships()) > 0 && !status.Off {
		warnings = append(warnings, standInWarning(node.Association, status.Problem))
	}
	if sheetOutdated(s.Book, s.Client.Members(), s.Now()) {
		warnings = append(warnings, Warning{Code: SheetOutdated,
			Message: "The addresses on your recovery sheet have changed. Print it again, or write on it: nodes " +
				words.OneLine(strings.Join(NodeAddresses(s.Client.Members()), " "))})
	}
	if status.Overdue {
		warnings = append(warnings, Warning{Code: BackupOverdue, Message: "Changes to your private book have had no backup since " +
			s.Day(status.BehindSince) + words.After(": ", words.OneLine(status.Problem)) + "."})
	}
	return warnings, err
}

// IncompleteWarning returns the warning about parts of the backup that a recovery could not read.
func IncompleteWarning(parts int) Warning {
	return Warning{Code: BookIncomplete, Message: "Your private book may lack sales, payments, prices or names: " +
		telling.Count(parts, "part") + " of its backup could not be read when you recovered. " +
		"Ask your association to put back what is damaged, and then recover again."}
}

func standInWarning(keeper, problem string) Warning {
	text := fmt.Sprintf("Your association runs no node, so %s keeps the backup of your private book, and your mail. "+
		"If you got e-mail notices, ask for them again.", keeper)
	if problem != "" {
		text = fmt.Sprintf("Your association runs no node, and the backup of your private book at %s failed: %s. "+
			"Keep a copy of the book yourself.", keeper, words.OneLine(problem))
	}
	return Warning{Code: BackupStandIn, Message: text}
}
