package store

import "github.com/cockroachdb/pebble/v2/vfs"

// DiskSpace returns how many bytes an ordinary user may still write to the file system
// that holds dir, and its size.
func DiskSpace(dir string) (free, size uint64, err error) {
	usage, err := vfs.Default.GetDiskUsage(dir)
	return usage.AvailBytes, usage.TotalBytes, err
}
