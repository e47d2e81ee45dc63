package enroll

import (
	"context"
	"errors"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/backup"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
)

// WentBack is the result of going back to records that a restore had replaced.
type WentBack struct {
	// NewerBackup says that another copy has written to the backup folder. Nothing is signed until a person accepts that.
	NewerBackup bool `json:"newer_backup,omitzero"`
	// SheetChanged says that these records have another recovery sheet than the ones that were in use.
	SheetChanged bool `json:"sheet_changed,omitzero"`

	sheet *backup.Sheet
}

// GoBack makes the account's records the ones in use again, and closes the other copies on this computer.
func GoBack(ctx context.Context, a *account.Account) (*WentBack, error) {
	result := &WentBack{}
	if replaced, ok := errors.AsType[*fault.Error](a.CheckInUse()); ok {
		folder, err := a.Home()
		if err != nil {
			return nil, err
		}
		// A damaged record of a sheet is reported by the next backup.
		left, _ := backup.ReadSheet(a.NodeIn(account.ProfileDir(folder, replaced.Values["profile"])).Dir)
		result.sheet, _ = replacementSheet(a)
		result.SheetChanged = !left.Follows(result.sheet) || !result.sheet.Follows(left)
	}
	if err := a.ReplaceOtherCopies(ctx); err != nil {
		return nil, err
	}
	// The records are in use now. If they do not open, the next command says why.
	if s, err := openShop(a); err == nil {
		defer s.Close()
		result.NewerBackup = fault.CodeOf(s.OwnBackup.Check()) == backup.Newer
	}
	return result, nil
}

// Notes says what has changed besides the records. The caller adds how to accept a NewerBackup, which comes last.
func (r *WentBack) Notes() (notes []string) {
	switch {
	case r.SheetChanged && r.sheet == nil:
		notes = append(notes, "From now on, only your first recovery sheet opens new backups.")
	case r.SheetChanged:
		notes = append(notes, "From now on, only the recovery sheet made on "+r.sheet.Made.Format(sheetDateLayout)+" opens new backups.")
	}
	if r.NewerBackup {
		notes = append(notes, "Another copy has written to your backup folder, so nothing is signed until you confirm that you go on without its changes.")
	}
	return notes
}
