package backup

import (
	"cmp"
	"encoding/json"
	"errors"
	"os"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/internal/ownnode"
)

const (
	stateFile = "backup.json"
	// staleAfter is how old a backup that lacks changes may be before a person is told.
	staleAfter = 24 * time.Hour
	// deletionShown is how long a person is told of backups that were deleted to make room, at least.
	deletionShown = 3 * 24 * time.Hour
)

// state is what this computer knows of its backups. It is in none of them.
type state struct {
	series
	Made time.Time `json:"made,omitzero"` // of the last backup in the folder
	// Begun is the time in the last file that an earlier release attempted.
	Begun time.Time `json:"begun,omitzero"`
	// Base and Kept silence backups that the book does not descend from: all up to a time, and single ones.
	Base time.Time   `json:"base,omitzero"`
	Kept []time.Time `json:"kept,omitempty"`
	// Resumed says that the book was restored or gone on with, so that it may lack sales.
	Resumed bool `json:"resumed,omitzero"`
	// Restored is the date of the backup that the book was restored from.
	Restored time.Time `json:"restored,omitzero"`
	Deleted  Deletion  `json:"deleted,omitzero"`

	Stamp   time.Time `json:"stamp,omitzero"`    // the book's last
	Stamped string    `json:"stamped,omitempty"` // the book's revision at that time
	Serial  uint64    `json:"serial,omitempty"`  // of the book's changes; earlier releases noted this instead of a stamp
	Damaged bool      `json:"damaged,omitzero"`  // the book was, when it was last read in full
	// Checked is when it was last found sound, and CheckedFile is its Keeper.fileVersion after the last command since.
	Checked     time.Time `json:"checked,omitzero"`
	CheckedFile string    `json:"checked_file,omitempty"`

	Book    string `json:"book,omitempty"` // the revision in the last backup
	Entries uint64 `json:"entries,omitempty"`
	Bytes   int64  `json:"bytes,omitempty"`

	// The last attempt.
	Ended       time.Time     `json:"ended,omitzero"`
	Took        time.Duration `json:"took,omitempty"`
	Problem     string        `json:"problem,omitempty"`
	ProblemCode fault.Code    `json:"problem_code,omitempty"`
}

// loadState takes an unreadable file for none, so that the shop is asked for a folder again.
func loadState(d ownnode.Dir) (s state) {
	if text, err := os.ReadFile(d.Path(stateFile)); err != nil || json.Unmarshal(text, &s) != nil {
		return state{}
	}
	return s
}

func (s state) save(d ownnode.Dir) error {
	text, err := json.Marshal(s)
	if err != nil {
		return err
	}
	return account.SaveFile(d.Path(stateFile), text)
}

// knows reports whether a backup is this computer's own or was accepted, whatever the book says.
func (s state) knows(made time.Time) bool {
	same := func(t time.Time) bool { return t.UnixMilli() == made.UnixMilli() }
	return same(s.Made) || same(s.Begun) || slices.ContainsFunc(s.Kept, same)
}

// intact reports whether the last backup is still in its place. It reads only the first line.
func (s state) intact() bool {
	info, statErr := os.Stat(s.path())
	h, err := headerOf(s.path())
	return statErr == nil && err == nil && info.Size() == s.Bytes && h.Made.Equal(s.Made)
}

// isPaused reports whether the last attempt was a large backup or a slow failure, and has only just ended.
func (s state) isPaused(now time.Time) bool {
	costly := s.Bytes > smallBytesMax || s.Problem != "" && s.Took > quickFailureMax
	return costly && now.Sub(s.Ended).Abs() < pauseFactor*s.Took
}

// Status says how far the backup is.
type Status struct {
	Sample bool   `json:"sample,omitzero"` // the made-up shop has none
	Folder string `json:"folder"`
	// NeedsDrive says that Folder is in the settings folder, so that the backups are lost together with the records.
	NeedsDrive  bool       `json:"needs_drive,omitzero"`
	File        string     `json:"file,omitempty"`
	BackedUp    time.Time  `json:"backed_up,omitzero"`
	Unsent      bool       `json:"unsent"` // the book has changed since
	Overdue     bool       `json:"overdue"`
	Problem     string     `json:"problem,omitempty"` // why the last attempt failed
	ProblemCode fault.Code `json:"problem_code,omitempty"`
	// Deleted is what a full drive has cost lately.
	Deleted Deletion `json:"deleted,omitzero"`
	// SheetChange tells of a change of recovery sheets that did not run to its end.
	SheetChange *SheetNotice `json:"sheet_change,omitempty"`
	// Resumed says that the book was restored or gone on with, and nobody has dismissed the sales that it lacks.
	Resumed bool `json:"-"`

	// Only Inspect sets the rest.

	// Stop is the error of Keeper.Check. Problem then repeats it.
	Stop *fault.Error `json:"-"`
	// Newer is a backup that may have records which this computer lacks.
	Newer string `json:"newer,omitempty"`
	// Older are the shop's other backups in the folder, newest first.
	Older []Generation `json:"older,omitempty"`
}

// NeedsRestore reports whether bringing back a backup would end the Stop.
func (s Status) NeedsRestore() bool {
	return s.Stop != nil && slices.Contains([]fault.Code{book.Missing, BookDamaged, BookOlder, Newer}, s.Stop.Code)
}

// Status reads neither the ledger nor the backups.
func (k *Keeper) Status() Status { return k.status(k.load()) }

func (k *Keeper) status(s state) Status {
	revision, _ := k.book.Revision() // a book that cannot be read counts as changed
	status := Status{Sample: k.sample, BackedUp: s.Made, Unsent: s.Book != revision, Problem: s.Problem}
	if !k.sample {
		status.Folder = s.Folder
		status.NeedsDrive = k.isInSettings(s.Folder)
	}
	status.Resumed = s.Resumed
	status.Deleted = s.Deleted
	status.SheetChange = k.sheetNotice()
	if s.Problem != "" {
		status.ProblemCode = cmp.Or(s.ProblemCode, Failed)
	}
	if !s.Made.IsZero() && s.Name != "" {
		status.File = s.path()
		status.Overdue = status.Unsent && k.now().Sub(s.Made).Abs() > staleAfter
	}
	return status
}

// Inspect is like Status, but also compares the book with the folder.
func (k *Keeper) Inspect() Status {
	s := k.load()
	status := k.status(s)
	status.Older = slices.DeleteFunc(k.generations(s), func(g Generation) bool { return g.Path == status.File })
	if stop, ok := errors.AsType[*fault.Error](k.check(s, false)); ok {
		status.Stop = stop
		status.Problem = stop.Error()
		status.ProblemCode = stop.Code
		if stop.Code == Newer {
			status.Newer = stop.Values["backup"]
		}
	}
	return status
}
