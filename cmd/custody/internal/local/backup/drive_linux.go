package backup

import (
	"os"

	"golang.org/x/sys/unix"
)

// dropFromCache makes the system forget its copy of a file. The system keeps pages that are not yet written, but
// backups are synced before they are read back.
func dropFromCache(file *os.File, size int64) error {
	return unix.Fadvise(int(file.Fd()), 0, size, unix.FADV_DONTNEED)
}
