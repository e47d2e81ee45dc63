package backup

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

const (
	nameLayout = "2006-01-02T150405Z"
	// partialPrefix names a backup that is being written or removed.
	partialPrefix = ".partial-"
)

// Series is one node's scheduled backups: the folders NODE-TIME in Dir. It leaves all else there alone.
type Series struct {
	Dir, Node string
	Ledger    ledger.LedgerID
}

// Dated is a backup of a series.
type Dated struct {
	Dir  string
	Made time.Time
	Size uint64 // entries
}

// List returns the backups, newest first.
func (s Series) List() ([]Dated, error) { return s.list(false) }

// ListWithManual is List with the node's other backups in the folder, dated by their manifests. Copying can change
// that date, so one that has fewer entries than the newest scheduled backup is left out.
func (s Series) ListWithManual() ([]Dated, error) {
	scheduled, _ := s.List() // list fails in the same way
	all, err := s.list(true)
	return slices.DeleteFunc(all, func(b Dated) bool {
		return len(scheduled) > 0 && b.Size < scheduled[0].Size && !slices.Contains(scheduled, b)
	}), err
}

func (s Series) list(manual bool) (all []Dated, err error) {
	folders, err := os.ReadDir(s.Dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, folder := range folders {
		stamp, isOwn := strings.CutPrefix(folder.Name(), s.Node+"-")
		made, notTime := time.Parse(nameLayout, stamp)
		dir := filepath.Join(s.Dir, folder.Name())
		if !isOwn || notTime != nil {
			info, err := os.Stat(filepath.Join(dir, manifestFile))
			if !manual || err != nil || strings.HasPrefix(folder.Name(), partialPrefix) {
				continue
			}
			made = info.ModTime()
		}
		if m, err := Read(dir); err == nil && m.Node == s.Node && m.Ledger == s.Ledger.String() {
			all = append(all, Dated{dir, made, m.Size})
		}
	}
	slices.SortFunc(all, func(a, b Dated) int { return b.Made.Compare(a.Made) })
	return all, err
}

func (s Series) folder(made time.Time) string {
	return filepath.Join(s.Dir, s.Node+"-"+made.UTC().Format(nameLayout))
}

func (s Series) add(verified string, made time.Time) error {
	if err := os.Rename(verified, s.folder(made)); err != nil {
		return err
	}
	return keyfile.SyncDir(s.Dir)
}

// prune removes a backup under another name, so that a crash leaves no half of one in the series.
func (s Series) prune(keep, keepDays int, now time.Time) error {
	all, err := s.List()
	for _, old := range expired(all, keep, keepDays, now) {
		partial := filepath.Join(s.Dir, partialPrefix+s.Node)
		err = errors.Join(err, os.Rename(old.Dir, partial), os.RemoveAll(partial))
	}
	return err
}

// expired returns the backups that are neither among the newest nor the last of a recent day. Those dated after
// now, by a clock that was wrong, count as the oldest, so that they cannot push out the real newest.
func expired(all []Dated, keep, keepDays int, now time.Time) (old []Dated) {
	future := 0
	for future < len(all) && all[future].Made.After(now) {
		future++
	}
	days := map[string]bool{}
	for i, b := range slices.Concat(all[future:], all[:future]) {
		day := b.Made.Format(time.DateOnly)
		if i >= keep && (days[day] || b.Made.After(now) || !b.Made.After(now.AddDate(0, 0, -keepDays))) {
			old = append(old, b)
		}
		days[day] = true
	}
	return old
}
