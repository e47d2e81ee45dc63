package backup

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/ledger/durable"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

const (
	datedLayout   = "2006-01-02T150405.000Z"
	fat32BytesMax = 1<<32 - 1
)

// series is the files that one line of books writes into a folder: the newest has the series' name, and the older
// ones have their time in it too.
type series struct {
	Folder string `json:"folder,omitempty"`
	Name   string `json:"name,omitempty"` // of the newest file
}

func (s series) path() string { return filepath.Join(s.Folder, s.Name) }

func (s series) stem() string { return strings.TrimSuffix(s.Name, extension) + "." }

func (s series) datedPath(made time.Time) string {
	return filepath.Join(s.Folder, s.stem()+made.UTC().Format(datedLayout)+extension)
}

// dateOf returns the time in the name of an older generation of the series.
func (s series) dateOf(path string) (time.Time, bool) {
	made, err := time.Parse(datedLayout, strings.TrimSuffix(strings.TrimPrefix(filepath.Base(path), s.stem()), extension))
	return made.Local(), err == nil && path == s.datedPath(made)
}

// checkDrive fails unless the folder has a backup. An empty mount point would take the file onto the computer's own disk.
func (s series) checkDrive() error {
	entries, err := os.ReadDir(s.Folder)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return fault.New(Failed, "", "the folder %s is not there", s.Folder)
	case err != nil:
		return fault.New(Failed, "", "%v", err)
	case !slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return strings.Contains(e.Name(), extension) }):
		return fault.New(Failed, "", "the folder %s has none of your backups, so its drive seems to be missing", s.Folder)
	}
	return nil
}

// isOffloaded reports whether iCloud has left a placeholder for the newest file, as it does up to macOS 13.
func (s series) isOffloaded() bool {
	_, err := os.Lstat(filepath.Join(s.Folder, "."+s.Name+".icloud"))
	return err == nil
}

// add writes a generation, makes it the newest once it reads back whole, and thins the older ones. Of all, the
// folder's generations, it deletes only ancestors in this series. A crash at any point leaves only whole backups.
func (s series) add(made time.Time, all []Generation, fill func(io.Writer) error) error {
	s.removePartial()
	older := slices.DeleteFunc(slices.Clone(all), func(g Generation) bool {
		_, dated := s.dateOf(g.Path)
		return !dated || !g.ancestor
	})
	fresh := s.datedPath(made)
	err := writeChecked(fresh, fill)
	for ; isFull(err) && len(older) > 0; err = writeChecked(fresh, fill) {
		_ = remove(older[len(older)/2:]) // the next attempt shows whether that helped
		older = older[:len(older)/2]
	}
	if err != nil {
		return err
	}
	if at := slices.IndexFunc(all, func(g Generation) bool { return g.Path == s.path() }); at >= 0 {
		last := all[at]
		last.Path = s.datedPath(last.Made)
		if err := durable.Rename(s.path(), last.Path); err != nil {
			return err
		}
		if last.ancestor {
			older = slices.Insert(older, 0, last)
		}
	}
	if err := errors.Join(durable.Rename(fresh, s.path()), durable.SyncDir(s.Folder)); err != nil {
		return err
	}
	_ = remove(expired(older)) // the next backup tries again
	return nil
}

// partialName matches the names that package keyfile gives to backups while it writes them.
var partialName = lazyregexp.New(regexp.QuoteMeta(extension) + `\.[A-Z2-7]{10}$`)

func (s series) removePartial() {
	entries, _ := os.ReadDir(s.Folder) // writing reports the error
	for _, entry := range entries {
		if strings.HasPrefix(entry.Name(), "."+s.stem()) && partialName.MatchString(entry.Name()) {
			_ = os.Remove(filepath.Join(s.Folder, entry.Name()))
		}
	}
}

func remove(generations []Generation) (err error) {
	for _, g := range generations {
		err = errors.Join(err, os.Remove(g.Path))
	}
	return err
}

// writeChecked writes a new backup file, and keeps it only if it reads back with its checksum.
func writeChecked(path string, fill func(io.Writer) error) error {
	var written countingWriter
	err := keyfile.StreamNew(path, 0o600, func(w io.Writer) error { return fill(io.MultiWriter(&written, w)) })
	if err != nil {
		return explainWrite(err, int64(written))
	}
	if verify(path) != nil {
		_ = os.Remove(path)
		return fault.New(Failed, "", "%s did not read back as it was written, so its drive may be failing", path)
	}
	return nil
}

type countingWriter int64

func (c *countingWriter) Write(p []byte) (int, error) {
	*c += countingWriter(len(p))
	return len(p), nil
}

// explainWrite recognizes FAT32 by where writing stopped, because Windows reports its limit as a full disk.
func explainWrite(err error, written int64) error {
	const buffered = 1 << 20
	if fat32BytesMax < written && written < fat32BytesMax+buffered {
		return fault.New(TooLarge, "", "the backup is larger than 4 GB, which is the most that a drive in the format FAT32 takes in one file")
	}
	return err
}

func isFull(err error) bool {
	const windowsDiskFull = syscall.Errno(112)
	return errors.Is(err, syscall.ENOSPC) || runtime.GOOS == "windows" && errors.Is(err, windowsDiskFull)
}
