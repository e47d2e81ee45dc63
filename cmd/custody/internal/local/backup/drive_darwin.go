package backup

import (
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

// dropFromCache makes the system forget its copy of a file. F_NOCACHE only keeps new pages out of the cache, so the
// pages that are there already are invalidated through a mapping, which is never read.
func dropFromCache(file *os.File, size int64) error {
	if _, err := unix.FcntlInt(file.Fd(), unix.F_NOCACHE, 1); err != nil {
		return err
	}
	mapping, err := unix.Mmap(int(file.Fd()), 0, int(size), unix.PROT_READ, unix.MAP_SHARED)
	if err != nil {
		return err
	}
	err = unix.Msync(mapping, unix.MS_INVALIDATE)
	return errors.Join(err, unix.Munmap(mapping))
}
