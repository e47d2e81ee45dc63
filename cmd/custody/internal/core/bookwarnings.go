package core

import (
	"fmt"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/mail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Codes of warnings about the private book.
const (
	BackupStandIn  fault.Code = "backup-stand-in"
	BookIncomplete fault.Code = "book-incomplete"
	RecoverAgain   fault.Code = "recover-again"
	SheetOutdated  fault.Code = "sheet-outdated"
	Renumbered     fault.Code = "renumbered"
)

// bookWarnings returns the warnings about the private book and its backup. The warnings are valid even with an error.
func (s *Core) bookWarnings(own *custodyv1.PartyView, ofFeatures []business.Warning) ([]business.Warning, error) {
	warnings := append(s.Syncer.LossCheck.Findings(), ofFeatures...)
	renumbered, err := s.Holdings.Renumberings(time.Now().Add(-outbox.FailureShown))
	if err != nil {
		return nil, err
	}
	for _, r := range renumbered {
		warnings = append(warnings, business.Warning{Code: Renumbered, Message: fmt.Sprintf(
			"Two computers gave the stock number %s to different goods. The later one is now %s. Print its label again.",
			words.OneLine(r.Was), words.OneLine(r.Now))})
	}
	if s.OwnBackup != nil {
		return append(warnings, s.OwnBackupWarnings()...), nil
	}
	status, err := s.Syncer.BookStatus()
	if status.Missing > 0 {
		warnings = append(warnings, IncompleteWarning(status.Missing))
	}
	if status.RecoverAgain {
		warnings = append(warnings, business.Warning{Code: RecoverAgain,
			Message: "Your private book is not back from its backup yet. " +
				"Recover with your sheet again when your association's node answers."})
	}
	if node, standIn := mail.Home(s.Client.Members(), own); standIn && len(own.GetMemberships()) > 0 && !status.Off {
		warnings = append(warnings, standInWarning(node.Association, status.Problem))
	}
	if business.IsSheetOutdated(s.Book, s.Client.Members(), s.Now()) {
		warnings = append(warnings, business.Warning{Code: SheetOutdated,
			Message: "The addresses on your recovery sheet have changed. Print it again, or write on it: nodes " +
				words.OneLine(strings.Join(business.NodeAddresses(s.Client.Members()), " "))})
	}
	isFailing := status.Overdue || status.WaitsForNode()
	if isBackedUp := err == nil && !status.Off && !status.Unsent; isFailing || isBackedUp {
		s.trackBackup(isFailing)
	}
	if isFailing {
		warnings = append(warnings, business.Warning{Code: business.BackupOverdue,
			Message: "Changes to your private book have had no backup since " +
				s.Day(status.BehindSince) + words.After(": ", words.OneLine(status.Problem)) + "."})
	}
	return warnings, err
}

// trackBackup notes that the shop is warned of its backup, so that the inbox can announce the end.
func (s *Core) trackBackup(isFailing bool) {
	if !s.DryRun && !s.Book.Absent() {
		// A full disk may be the very cause, and must not hide the warning.
		_ = s.Book.TrackCondition(book.Condition{Code: business.BackupOverdue}, isFailing, s.Now())
	}
}

// IncompleteWarning returns the warning about parts of the backup that a recovery could not read.
func IncompleteWarning(parts int) business.Warning {
	return business.Warning{Code: BookIncomplete, Message: "Your private book may lack sales, payments, prices or names: " +
		telling.Count(parts, "part") + " of its backup could not be read when you recovered. " +
		"Ask your association to put back what is damaged, and then recover again."}
}

func standInWarning(keeper, problem string) business.Warning {
	text := fmt.Sprintf("Your association runs no node, so %s keeps the backup of your private book, and your mail. "+
		"If you got e-mail notices, ask for them again.", keeper)
	if problem != "" {
		text = fmt.Sprintf("Your association runs no node, and the backup of your private book at %s failed: %s. "+
			"Keep a copy of the book yourself.", keeper, words.OneLine(problem))
	}
	return business.Warning{Code: BackupStandIn, Message: text}
}
