package shoplives

import (
	"bytes"
	crand "crypto/rand"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/backup"
)

// smallDrive takes only so many bytes in the backup folder.
type smallDrive struct{ capacity int64 }

func (d *smallDrive) Free(folder string) (int64, error) { return d.capacity - bytesIn(folder, ""), nil }

func (d *smallDrive) WriteNew(path string, fill func(io.Writer) error) error {
	var content bytes.Buffer
	if err := fill(&content); err != nil {
		return err
	}
	if int64(content.Len()) > must(d.Free(filepath.Dir(path))) {
		return syscall.ENOSPC
	}
	return os.WriteFile(path, content.Bytes(), 0o600)
}

// bytesIn adds up the files of a folder whose names have a prefix.
func bytesIn(folder, prefix string) (sum int64) {
	for _, path := range must(filepath.Glob(filepath.Join(folder, prefix+"*"))) {
		sum += must(os.Stat(path)).Size()
	}
	return sum
}

// fillDrive leaves no room for a backup that fits once older ones are deleted, and then for one that does not.
func (s *loneShop) fillDrive() {
	s.plug(true)
	for range 4 {
		s.sell()
	}
	files := func() []string { return must(filepath.Glob(filepath.Join(s.drive, "*"))) }

	const leftBytes = 10_000
	s.smallDrive = &smallDrive{capacity: bytesIn(s.drive, "") + leftBytes}
	before, deletedBefore := files(), s.backupStatus().Deleted.Count
	s.sell()
	status := s.backupStatus()
	gone := filter(before, func(path string) bool { return !slices.Contains(files(), path) })
	if deleted := status.Deleted.Count - deletedBefore; status.Unsent {
		require(deleted == 0 && len(gone) == 0, "a backup that failed has cost %q", gone)
	} else {
		// The usual thinning may remove another file.
		require(0 < deleted && deleted <= len(gone), "%d backups are reported as deleted, and these are gone: %q", deleted, gone)
		s.done["made room"]++
	}

	// This scan does not fit even without any of the series that the shop writes.
	series, _, _ := strings.Cut(filepath.Base(status.File), ".")
	scan := make([]byte, must(s.smallDrive.Free(s.drive))+bytesIn(s.drive, series))
	must(crand.Read(scan))
	before = files()
	s.buyWith(scan)
	require(slices.Equal(files(), before), "a backup that failed has cost some of %q", before)
	code := s.backupStatus().ProblemCode
	require(code == backup.Failed, "a backup that does not fit ends with the code %q", code)

	s.smallDrive = nil
	require(!s.backupStatus().Unsent, "there is room again, but no backup")
}
