package core

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/backup"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"slices"
)

// SalesMissing is the code of the warning about sales that only the ledger has.
const SalesMissing fault.Code = "sales-missing"

// OwnBackupWarnings returns what is wrong with the book or the backup of a shop on its own.
func (s *Core) OwnBackupWarnings() []business.Warning {
	status := s.OwnBackup.Inspect()
	if status.Stop == nil { // nothing writes to a stopped book
		s.trackBackup(problemWarnings(status) != nil)
	}
	if status.Stop == nil && !status.Resumed || s.Book.Absent() {
		return BackupWarnings(status)
	}
	missing, _ := s.Stock.MissingSales() // on an error, status.Stop already reports a damaged book
	return append(BackupWarnings(status), MissingSalesWarnings(stock.Labels(missing))...)
}

// BackupWarnings returns the warnings for the backup status of a shop on its own.
func BackupWarnings(status backup.Status) []business.Warning {
	return slices.Concat(problemWarnings(status), DriveWarnings(status), sheetWarnings(status.SheetChange), DeletionWarnings(status.Deleted))
}

// DriveWarnings asks for another drive while the backups are in the settings folder. A stop must be settled first.
func DriveWarnings(status backup.Status) []business.Warning {
	if !status.NeedsDrive || status.Stop != nil {
		return nil
	}
	return []business.Warning{{Code: backup.None, Message: "Your backups are only on this computer, so they would be lost with it."}}
}

// sheetWarnings says whether the sheet of an interrupted change opens the backups.
func sheetWarnings(change *backup.SheetNotice) []business.Warning {
	if change == nil {
		return nil
	}
	sheet := "The recovery sheet that was made on " + change.Made.Local().Format(business.MomentLayout)
	if change.File != "" {
		sheet += ", as " + words.OneLine(change.File) + ","
	}
	var message string
	switch change.Stage {
	case backup.SheetFinished:
		message = "An interrupted change of recovery sheets is finished. " + sheet + " is in force, and only that sheet opens new backups."
	case backup.SheetUndone:
		message = sheet + " was not put in force, and opens no backup. The sheet from before it stays in force."
	default:
		message = sheet + " opens no backup yet, because the change of sheets was interrupted and could not be finished."
	}
	return []business.Warning{{Code: change.Stage, Message: message}}
}

// DeletionWarnings returns a warning if older backups were deleted to make room on a full drive.
func DeletionWarnings(deleted backup.Deletion) []business.Warning {
	if deleted.Count == 0 {
		return nil
	}
	dates := deleted.Earliest.Local().Format(business.MomentLayout)
	when := "on "
	if deleted.Count > 1 {
		dates += " to " + deleted.Latest.Local().Format(business.MomentLayout)
		when = "most recently on "
	}
	message := "Your backup drive was full earlier, " + when + deleted.At.Local().Format(business.MomentLayout) +
		". Deleted to make room so far: " + telling.Count(deleted.Count, "older backup") + ", from " + dates + "."
	return []business.Warning{{Code: backup.Deleted, Message: message}}
}

func problemWarnings(status backup.Status) []business.Warning {
	var w business.Warning
	last := "The last backup is from " + format.ISODay(status.BackedUp)
	switch {
	case status.Sample:
		return nil
	case status.Stop != nil:
		w = business.Warning{Code: status.Stop.Code, Values: status.Stop.Values,
			Message: telling.Capital(words.OneLine(status.Problem)) + ". Until that is settled, nothing is signed or backed up."}
	case status.Problem != "":
		w = business.Warning{Code: status.ProblemCode, Message: "Your backup failed: " + words.OneLine(status.Problem) + "."}
		if !status.BackedUp.IsZero() {
			w.Message += " " + last + "."
		}
	case status.Overdue:
		w = business.Warning{Code: backup.Stale, Message: last + ", and lacks later changes."}
	default:
		return nil
	}
	return []business.Warning{w}
}

// MissingSalesWarnings returns a warning about the named goods, whose sales the ledger has and the book lacks.
func MissingSalesWarnings(names []string) []business.Warning {
	if len(names) == 0 {
		return nil
	}
	const shownMax = 10
	return []business.Warning{{Code: SalesMissing, Message: "Your records show " + telling.Count(len(names), "sale") +
		" without customer, price or payments in your private book: " + words.OneLine(words.Some(names, shownMax, "and")) +
		"."}}
}
