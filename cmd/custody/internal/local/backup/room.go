package backup

import (
	"errors"
	"io"
	"os"
	"runtime"
	"slices"
	"syscall"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
)

// spareBytes is the room that a new backup needs beyond its size, for the drive's own bookkeeping.
const spareBytes = 64 << 10

// Deletion says which backups were deleted to make room on a full drive.
type Deletion struct {
	Count int `json:"count"`
	// Earliest and Latest are the range of the deleted backups' dates.
	Earliest time.Time `json:"earliest"`
	Latest   time.Time `json:"latest"`
	At       time.Time `json:"at"` // when the last one was deleted
}

func (d *Deletion) add(deleted []Generation, now time.Time) {
	for _, g := range deleted {
		if d.Count == 0 || g.Made.Before(d.Earliest) {
			d.Earliest = g.Made
		}
		if d.Count == 0 || g.Made.After(d.Latest) {
			d.Latest = g.Made
		}
		d.Count++
		d.At = now
	}
}

// makeRoom deletes the oldest generations after a backup has found its drive full, but only if the backup then fits.
// older begins with the latest generation. taken is how many bytes the failed attempt wrote.
func makeRoom(drive Drive, folder string, older []Generation, taken int64, fill func(io.Writer) error) (deleted []Generation, err error) {
	// The size of a backup is known only once all of it is packed.
	var size countingWriter
	if err := fill(&size); err != nil {
		return nil, err
	}
	needed := int64(size) + spareBytes

	free, err := drive.Free(folder)
	if err != nil {
		return nil, fault.New(Failed, "", "the drive of %s is full, and its free space is unknown (%v); no older backup was deleted", folder, err)
	}
	// A quota can end a write long before the drive is full.
	room := min(free, taken)

	var chosen []Generation
	for _, g := range slices.Backward(older) {
		if room >= needed {
			break
		}
		chosen = append(chosen, g)
		room += g.Bytes
	}
	if room < needed {
		return nil, fault.New(Failed, "", "the drive of %s is full. The backup needs %.1f MB, and deleting your older backups "+
			"would not make enough room, so they are all kept", folder, float64(needed)/1e6)
	}

	for _, g := range chosen {
		if err := os.Remove(g.Path); err != nil {
			return deleted, err
		}
		deleted = append(deleted, g)
	}
	return deleted, nil
}

func isFull(err error) bool {
	const windowsDiskFull = syscall.Errno(112)
	return errors.Is(err, syscall.ENOSPC) || runtime.GOOS == "windows" && errors.Is(err, windowsDiskFull)
}
