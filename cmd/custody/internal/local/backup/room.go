package backup

import (
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"slices"
	"strings"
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
// It spares the last generation before a jump in the dates.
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
	var spared []string
	for _, g := range slices.Backward(older) {
		if room >= needed {
			break
		}
		if g.precedesJump {
			spared = append(spared, g.Path)
			continue
		}
		chosen = append(chosen, g)
		room += g.Bytes
	}
	if room < needed {
		return nil, noRoomError(folder, needed, spared)
	}

	for _, g := range chosen {
		if err := os.Remove(g.Path); err != nil {
			return deleted, err
		}
		deleted = append(deleted, g)
	}
	return deleted, nil
}

// noRoomError is the error for a backup that does not fit. spared are the paths of the backups from before jumps.
func noRoomError(folder string, needed int64, spared []string) error {
	problem := fmt.Sprintf("the drive of %s is full. The backup needs %.1f MB", folder, float64(needed)/1e6)
	if len(spared) == 0 {
		return fault.New(Failed, "", "%s, and deleting the older backups that this copy of your records has written "+
			"would not make enough room, so none was deleted this time", problem)
	}
	return fault.New(Failed, "", "%s. The last backup before a long gap in the dates (%s) is kept in case the later date is wrong. "+
		"Deleting your other older backups would not make enough room, so none was deleted this time", problem, strings.Join(spared, ", "))
}

func isFull(err error) bool {
	const windowsDiskFull = syscall.Errno(112)
	return errors.Is(err, syscall.ENOSPC) || runtime.GOOS == "windows" && errors.Is(err, windowsDiskFull)
}
