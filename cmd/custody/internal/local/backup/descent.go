package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/internal/ownnode"
	"github.com/custodyledger/custodyledger/ledger"
)

// pageCheckInterval is how long a reading of the whole book counts, unless the file changes between two commands.
const pageCheckInterval = time.Hour

// Check returns the reason why nothing may be signed or backed up, or nil. That reason has the code book.Missing,
// BookDamaged, BookOlder or Newer, and the value "backup" names the file or folder to recover with. Without any,
// the value "variant" is "none". Replaced records give book.Replaced instead, and a book that does not open for
// another cause gives that cause. It accepts a nil Keeper.
func (k *Keeper) Check() error {
	if k == nil {
		return nil
	}
	last := k.pagesChecked.Load()
	return k.check(k.load(), last == nil || k.now().Sub(*last).Abs() > pageCheckInterval)
}

// check is Check, but reads all pages only if asked to, or if they were damaged the last time.
func (k *Keeper) check(s state, allPages bool) error {
	if err := k.checkBook(s, allPages); err != nil {
		return err
	}
	newer := k.newer(s)
	if len(newer) == 0 {
		return nil
	}
	g, _ := firstWhole(newer)
	g = cmp.Or(g, newer[0])
	return fault.New(Newer, "", "the backup %s, from %s, may have sales and other records that this computer lacks%s",
		g.Path, moment(g.Made), words.After(". It may itself lack this computer's sales of ", words.Some(k.unsavedSales(s), 10, "and"))).
		With("backup", g.Path)
}

// unsavedSales names the sales since this computer's last backup, or since the one that it was restored from.
func (k *Keeper) unsavedSales(s state) []string {
	sales, _ := SalesOf(k.book) // the restore names them too
	maps.DeleteFunc(sales, func(_ ledger.EventID, sold sale) bool { return !sold.at.After(cmp.Or(s.Made, s.Restored, s.Base)) })
	return sales.names(k.book)
}

func (k *Keeper) checkBook(s state, allPages bool) error {
	if k.sample {
		return nil
	}
	if err := k.node.CheckInUse(); err != nil {
		return err
	}
	err := k.book.Unusable()
	if _, statErr := os.Stat(k.book.Path); err == nil && errors.Is(statErr, fs.ErrNotExist) {
		err = book.ErrMissing
	}
	if err == nil && (allPages || s.Damaged || k.damaged.Load()) {
		err = k.checkPages()
	}
	if err == nil {
		err = k.checkAge(s)
	}
	return k.withCure(s, err)
}

func (k *Keeper) checkPages() error {
	err := k.book.Check()
	k.damaged.Store(fault.CodeOf(err) == book.BadBook)
	if err == nil {
		k.pagesChecked.Store(new(k.now()))
	}
	return err
}

// fileVersion changes with each write to the book's file. Opening that to read its counter would drop SQLite's locks.
func (k *Keeper) fileVersion() string {
	info, err := os.Stat(k.book.Path)
	if err != nil {
		return "none"
	}
	return fmt.Sprint(info.Size(), info.ModTime().UnixNano())
}

// checkAge fails unless the book descends from the one that this computer used last.
func (k *Keeper) checkAge(s state) error {
	older := fault.New(BookOlder, "", "your private book is older than the one that this computer used last, and may lack sales, prices and names")
	if s.Stamp.IsZero() {
		serial, err := k.book.Serial()
		if err == nil && serial < s.Serial {
			return older
		}
		return err
	}
	descends, err := k.book.HasStamp(s.Stamp)
	if err == nil && !descends {
		return older
	}
	return err
}

// withCure adds the backup to bring back to an error about a missing, damaged or older book.
func (k *Keeper) withCure(s state, err error) error {
	code := fault.CodeOf(err)
	if code == book.BadBook {
		code = BookDamaged
	}
	if code != book.Missing && code != BookDamaged && code != BookOlder {
		return err
	}
	if s.intact() && verify(s.path()) == nil {
		return fault.New(code, "", "%v. Your last backup is %s, from %s", err, s.path(), moment(s.Made)).With("backup", s.path())
	}
	// Without a sound book, only a restore can tell which of the other files is the latest.
	if _, ok := firstWhole(k.generations(s)); ok {
		return fault.New(code, "", "%v. The folder %s has a good backup", err, s.Folder).With("backup", s.Folder)
	}
	if s.Folder != k.defaultFolder() {
		return fault.New(code, "", "%v. Your last backup went to %s on %s, but no good one is there now; plug in its drive",
			err, s.Folder, moment(s.Made)).With("backup", s.Folder)
	}
	return fault.New(code, "", "%v. There is no good backup in %s", err, s.Folder).With("variant", "none")
}

func firstWhole(all []Generation) (Generation, bool) {
	for _, g := range all {
		if verify(g.Path) == nil {
			return g, true
		}
	}
	return Generation{}, false
}

func moment(t time.Time) string { return t.Local().Format("2006-01-02 15:04") }

// generations returns the shop's backups in its folder, in the order of list. It opens no file whose name says
// enough, since a cloud service may have to fetch it.
func (k *Keeper) generations(s state) []Generation {
	own := k.client.LedgerID().Fingerprint()
	all, _ := list(s.Folder, func(g *Generation) { // checkDrive reports the error
		if made, dated := s.dateOf(g.Path); dated {
			g.Made = made
			g.fingerprint = own
		} else {
			g.readHeader()
		}
		g.position, _ = k.book.StampPosition(g.Made) // in doubt, the file stays
	})
	return slices.DeleteFunc(all, func(g Generation) bool { return g.fingerprint != own })
}

// newer returns the backups that another copy of the records wrote after the two parted.
func (k *Keeper) newer(s state) []Generation {
	base := k.baseOf(s)
	return slices.DeleteFunc(k.generations(s), func(g Generation) bool { return g.isAncestor() || k.isAccepted(s, base, g) })
}

// isAccepted reports whether a backup is no reason to stop, although the book does not descend from it.
func (k *Keeper) isAccepted(s state, base time.Time, g Generation) bool {
	if s.knows(g.Made) || !g.Made.After(base) {
		return true
	}
	// In the default folder, another series comes from a copy on this computer, and a restore has settled which copy is in use.
	if s.Folder == k.defaultFolder() && seriesOf(g.Path).Name != s.Name {
		return true
	}
	seen, _ := k.book.HasSeenBackup(g.Made) // in doubt, a person decides
	return seen
}

// baseOf returns the date up to which all backups are accepted. A date from the future accepts none, since it would
// hide all that another computer writes until then.
func (k *Keeper) baseOf(s state) time.Time {
	base, now := cmp.Or(s.Base, s.Made), k.now()
	if base.After(now.Add(ownnode.BehindMax)) && k.checkClock(now) == nil {
		return time.Time{}
	}
	return base
}

// noteOthers records in the book which accepted backups of other lines exist already. A restore then knows that the
// book's next backup is later than those, whatever their dates.
func (k *Keeper) noteOthers(s state, all []Generation) error {
	base := k.baseOf(s)
	var unseen []time.Time
	for _, g := range all {
		if g.isAncestor() {
			continue
		}
		if seen, _ := k.book.HasSeenBackup(g.Made); !seen && k.isAccepted(s, base, g) {
			unseen = append(unseen, g.Made)
		}
	}
	if notes, _ := k.book.NotesOtherBackups(); notes && len(unseen) == 0 {
		return nil
	}
	return k.book.NoteOtherBackups(unseen)
}

// checkClock fails while the date waits for a person to confirm it.
func (k *Keeper) checkClock(now time.Time) error {
	if jump, ok := errors.AsType[*ownnode.ClockJump](k.node.CheckClock(now)); ok {
		return &fault.Error{Code: account.ClockJumped, Err: jump}
	}
	return nil
}

// stamp marks the book's present state, and notes the mark outside the book. It returns the time of the mark, which
// is the clock's even if an earlier stamp has a later time: the book keeps the order of its stamps by itself.
func (k *Keeper) stamp(s *state) (time.Time, error) {
	at := k.now().Truncate(time.Millisecond)
	if err := k.checkClock(at); err != nil {
		return at, err
	}
	for {
		taken, err := k.book.HasStamp(at)
		if err != nil {
			return at, err
		}
		if !taken {
			break
		}
		at = at.Add(time.Millisecond)
	}
	revision, err := k.book.Revision()
	if err == nil {
		err = k.book.Stamp(at)
	}
	if err != nil {
		return at, err
	}
	s.Stamp = at
	s.Stamped = revision
	s.Serial = 0
	return at, nil
}

// GoOn accepts a missing or older book, and newer backups, so that Check passes again. It reports whether there was
// anything to accept. A missing book is replaced by an empty one, which the caller must open. The backups that the
// book does not descend from stay for good. A damaged book is an error. With nothing to accept, it ends Status.Resumed,
// Status.Deleted and Status.SheetChange.
func (k *Keeper) GoOn(ctx context.Context) (accepted bool, err error) {
	err = k.locked(ctx, func(s *state) error {
		err := k.check(*s, true)
		switch fault.CodeOf(err) {
		case book.Missing:
			b, err := k.account.NewBook()
			if err != nil {
				return err
			}
			defer b.Close()
		case BookOlder, Newer:
		default:
			if err != nil {
				return err
			}
			s.Resumed = false
			s.Deleted = Deletion{}
			return k.removeSheetChange()
		}
		accepted = true
		for _, g := range k.newer(*s) {
			s.Kept = append(s.Kept, g.Made)
		}
		if fault.CodeOf(err) != Newer {
			*s = state{series: series{Folder: s.Folder}, Base: cmp.Or(s.Made, s.Restored, s.Base), Kept: s.Kept}
		}
		s.Problem = ""
		s.Resumed = true
		return nil
	})
	return accepted, err
}

// CheckLedgerTime returns an error with the code account.DatedAhead if the ledger takes no events, because one was
// recorded under a wrong date. It accepts a nil Keeper.
func (k *Keeper) CheckLedgerTime(ledgerMs uint64) *fault.Error {
	if k == nil {
		return nil
	}
	err := ownnode.CheckLedgerTime(ledgerMs, k.now())
	if err == nil {
		return nil
	}
	ahead := &fault.Error{Code: account.DatedAhead, Err: err}
	if s := k.load(); !k.neverBackedUp(s) {
		return ahead.With("backup", s.Folder)
	}
	return ahead.With("variant", "none")
}
