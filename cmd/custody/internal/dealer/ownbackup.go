package dealer

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/backup"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// SalesMissing is the code of the warning about sales that only the ledger has.
const SalesMissing fault.Code = "sales-missing"

// GoodsDatedAhead is the code of a refusal, in a shop on its own, for goods whose last entry is dated after the clock.
const GoodsDatedAhead fault.Code = "goods-dated-ahead"

const backupMomentLayout = "2006-01-02 15:04"

// OwnBackupWarnings returns what is wrong with the book or the backup of a shop on its own.
func (s *Service) OwnBackupWarnings() []Warning {
	status := s.OwnBackup.Inspect()
	if status.Stop == nil && !status.Resumed || s.Book.Absent() {
		return BackupWarnings(status)
	}
	missing, _ := s.MissingSales() // the stop says that the book is damaged
	return append(BackupWarnings(status), MissingSalesWarnings(Labels(missing))...)
}

// BackupWarnings words the status of a shop that backs up by itself.
func BackupWarnings(status backup.Status) []Warning {
	return append(problemWarnings(status), DeletionWarnings(status.Deleted)...)
}

// DeletionWarnings words what a full backup drive has cost.
func DeletionWarnings(deleted backup.Deletion) []Warning {
	if deleted.Count == 0 {
		return nil
	}
	dates := deleted.Earliest.Local().Format(backupMomentLayout)
	when := "on "
	if deleted.Count > 1 {
		dates += " to " + deleted.Latest.Local().Format(backupMomentLayout)
		when = "most recently on "
	}
	return []Warning{{Code: backup.Deleted, Message: "Your backup drive was full earlier, " + when + deleted.At.Local().Format(backupMomentLayout) +
		". Deleted to make room so far: " + telling.Count(deleted.Count, "older backup") + ", from " + dates + "."}}
}

// explainWrongDate returns a Refusal if a self-kept ledger refused an event because it has entries that are dated
// after the clock, where signing the event again cannot help. Otherwise it returns nil.
func (s *Service) explainWrongDate(ctx context.Context, err error) error {
	refused, ok := errors.AsType[*client.Refused](err)
	if !ok || s.OwnBackup == nil {
		return nil
	}
	if refused.Reason != ledger.EventExpired && refused.Reason != ledger.OccurredBehind {
		return nil
	}
	status, err := s.Client.Status(ctx)
	if err != nil {
		return nil
	}
	if ahead := s.OwnBackup.CheckLedgerTime(status.LedgerTimeMs); ahead != nil {
		ahead.Err = errors.New(telling.Capital(ahead.Error()) + ".")
		return &Refusal{Refused: refused, Fault: ahead}
	}
	latest, now := time.UnixMilli(int64(status.LedgerTimeMs)), s.Now()
	if refused.Reason != ledger.OccurredBehind || !latest.After(now) {
		return nil
	}
	return NewRefusal(refused, GoodsDatedAhead, "This computer's clock says "+now.Local().Format(backupMomentLayout)+
		", but these goods have a later entry, and dates in your records never go back. Your records go up to "+
		latest.Local().Format(backupMomentLayout)+".")
}

func problemWarnings(status backup.Status) []Warning {
	var w Warning
	last := "The last backup is from " + format.ISODay(status.BackedUp)
	switch {
	case status.Sample:
		return nil
	case status.Stop != nil:
		w = Warning{Code: status.Stop.Code, Values: status.Stop.Values,
			Message: telling.Capital(words.OneLine(status.Problem)) + ". Until that is settled, nothing is signed or backed up."}
	case status.Folder == "":
		w = Warning{Code: backup.None, Message: "Your records are not backed up by themselves yet. What has no backup is lost with this computer."}
	case status.Problem != "":
		w = Warning{Code: status.ProblemCode, Message: "Your backup failed: " + words.OneLine(status.Problem) + "."}
		if !status.BackedUp.IsZero() {
			w.Message += " " + last + "."
		}
	case status.Overdue:
		w = Warning{Code: backup.Stale, Message: last + ", and lacks later changes."}
	default:
		return nil
	}
	return []Warning{w}
}

// MissingSales returns the goods that the ledger shows as sold to a customer while
// the book has no such sale. It reads the book's copy of the ledger.
func (s *Service) MissingSales() ([]*Line, error) {
	repairs, err := s.readRepairParts()
	if err != nil {
		return nil, err
	}
	rows, err := s.Book.Rows(book.GoneUnsold())
	rows = slices.DeleteFunc(rows, func(row *book.Row) bool {
		if _, isRepairPart := repairs.byPart[row.ID]; isRepairPart {
			return true
		}
		outside := row.View.GetCustody().GetOutside()
		return outside.GetReason() != custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER || !s.IsMe(outside.GetReleasedBy()) || len(row.View.Within) > 0
	})
	lines := s.LinesOf(rows)
	slices.SortFunc(lines, func(a, b *Line) int { return cmp.Compare(a.Label, b.Label) })
	return lines, err
}

// Labels names goods. It describes those that have no stock number.
func Labels(lines []*Line) (labels []string) {
	for _, line := range lines {
		label := line.Label
		if line.Stock == "" {
			label += " (" + line.What() + ")"
		}
		labels = append(labels, label)
	}
	return labels
}

// MissingSalesWarnings words the Labels of MissingSales.
func MissingSalesWarnings(names []string) []Warning {
	if len(names) == 0 {
		return nil
	}
	const shownMax = 10
	return []Warning{{Code: SalesMissing, Message: "Your records show " + telling.Count(len(names), "sale") +
		" without customer, price or payments in your private book: " + words.OneLine(words.Some(names, shownMax, "and")) + "."}}
}
