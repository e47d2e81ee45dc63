//go:build !linux && !darwin && !windows

package backup

import (
	"errors"
	"io"
)

// freeBytes fails here, so a full drive never loses a backup.
func freeBytes(string) (int64, error) { return 0, errors.ErrUnsupported }

// withUncachedFile cannot get around the system's cache here.
func withUncachedFile(path string, use func(*io.SectionReader) error) error {
	return withFile(path, use)
}
