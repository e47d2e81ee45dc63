//go:build linux || darwin

package backup

import (
	"io"
	"os"

	"golang.org/x/sys/unix"
)

func freeBytes(folder string) (int64, error) {
	var stat unix.Statfs_t
	if err := unix.Statfs(folder, &stat); err != nil {
		return 0, err
	}
	return int64(stat.Bavail) * int64(stat.Bsize), nil
}

// withUncachedFile is like withFile, but what use reads comes from the drive.
func withUncachedFile(path string, use func(*io.SectionReader) error) error {
	return withFile(path, func(content *io.SectionReader) error {
		file, _, size := content.Outer()
		// A file system that cannot do this is read as usual, which is still worth more than no check.
		_ = dropFromCache(file.(*os.File), size)
		return use(content)
	})
}
