package enroll

import (
	"errors"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/backup"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/internal/ownnode"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// A shop on its own that has replaced its recovery sheet has backups for several sheets. A restore puts the sheet of
// the restored backup in force again. This file finds out when that happens, and explains it.

// checkSheetInForce compares the unpacked backup with the shop's records on this computer. It reports whether the
// restore makes the sheet of those records void. Only a restore of a named file may do so.
func (r *RecoveryPlan) checkSheetInForce(unpacked *account.OwnNode) (void bool, err error) {
	present := r.profileOf(r.backup.Fingerprint)
	if present == nil {
		return false, nil
	}
	// A damaged record of a sheet proves nothing, and must not block the restore that cures it.
	inForce, _ := backup.ReadSheet(r.account.NodeIn(present.Dir).Dir)
	restored, _ := checkSheet(unpacked, r.key)
	isInForce := inForce.Has(r.key.Public().Bytes())
	if isInForce || restored.Follows(inForce) {
		return false, nil
	}
	if !r.backup.IsFolder() {
		return true, nil
	}
	return false, fault.New(SheetReplaced, "", "this recovery sheet was replaced, so nothing was restored; use the sheet that was made on %s. "+
		"To go back to this older sheet and make the newer one void, name a backup file instead of the folder; the latest that this sheet opens is %s",
		inForce.Made.Format(sheetDateLayout), r.backup.Path).With("file", r.backup.Path)
}

// splitUnread separates the backups that were written for another sheet from the damaged ones.
func (r *RecoveryPlan) splitUnread(unread []backup.Generation) (needOtherSheet, damaged []backup.Generation) {
	for _, g := range unread {
		if r.backup.NeedsOtherSheet(g) {
			g.Damaged = false
			needOtherSheet = append(needOtherSheet, g)
		} else {
			damaged = append(damaged, g)
		}
	}
	return needOtherSheet, damaged
}

// explainWrongSheet leaves the fingerprint out of the error for a backup that does not open, if the sheet has the same.
func (r *RecoveryPlan) explainWrongSheet(err error) error {
	wrong, ok := errors.AsType[*fault.Error](err)
	if !ok || wrong.Code != backup.WrongSheet {
		return err
	}
	own, parseErr := parseFingerprint(r.request.Sheet.Fingerprint)
	if parseErr != nil || own != wrong.Values["fingerprint"] {
		return err
	}
	return fault.New(backup.WrongSheet, wrong.Field, "this backup is of your shop, but needs another of its sheets, or is damaged; "+
		"use the sheet that you had when the backup was written. Each sheet after the first shows the date on which it was made")
}

// isFromTheFuture reports whether a sheet is the recovery's own, and was made under a date that stops the ledger.
func (r *RecoveryPlan) isFromTheFuture(sheet *backup.Sheet) bool {
	return sheet.Has(r.key.Public().Bytes()) && sheet.Made.After(r.account.Now().Add(ownnode.NotAfter))
}

// explainDatedAhead gives the cause when the folder's only backups that may not be dated ahead need another sheet.
func (r *RecoveryPlan) explainDatedAhead(ahead error) error {
	if slices.ContainsFunc(r.backup.Generations(), r.backup.NeedsOtherSheet) {
		return r.errSheetDatedAhead(ahead)
	}
	return ahead
}

// errSheetDatedAhead is the error for a sheet that opens no backup from before a wrong date. The value "file" names
// the latest backup for another sheet that is not itself dated ahead, if the folder has one.
func (r *RecoveryPlan) errSheetDatedAhead(ahead error) error {
	const cause = "%v. The backups from before that date need the sheet that you had before this one"
	limit := r.account.Now().Add(ownnode.NotAfter)
	for _, g := range r.backup.Generations() {
		if g.Made.Before(limit) && r.backup.NeedsOtherSheet(g) {
			return fault.New(SheetDatedAhead, "", cause+"; the latest is %s", ahead, g.Path).With("file", g.Path)
		}
	}
	return fault.New(SheetDatedAhead, "", cause, ahead)
}

// sheetNotes says which sheet opens the backups after a restore, if the shop has or may have another.
func (r *Recovered) sheetNotes(layout string) (notes []string) {
	if r.NewerSheetVoid {
		notes = append(notes, "You have gone back to an older recovery sheet. From now on, only this older sheet opens new backups. "+
			"The newer sheet is void: it opens only the backups that it opened before. If others may have this older sheet, make a new sheet now.")
	}
	if len(r.NeedOtherSheet) == 0 {
		return notes
	}
	latest := r.NeedOtherSheet[0]
	notes = append(notes, fmt.Sprintf("Later records may be in %s that only another sheet of this shop opens, such as %s, from %s.",
		telling.Count(len(r.NeedOtherSheet), "undamaged backup"), words.OneLine(latest.Path), latest.Made.Local().Format(layout)))
	if !r.NewerSheetVoid {
		notes = append(notes, "You may have made a newer sheet. If you have it, bring your backup back again with that sheet before you enter anything. "+
			"Otherwise, only the sheet that you have just used opens new backups from now on, and any newer sheet is void.")
	}
	return notes
}
