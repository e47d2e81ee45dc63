package backup

import (
	"io"

	"github.com/custodyledger/custodyledger/node/keyfile"
)

// Drive is where backup files go. Tests put a small drive in the place of SystemDrive.
type Drive interface {
	// WriteNew writes a file that does not exist yet. After a failure, nothing of the file is left.
	WriteNew(path string, fill func(io.Writer) error) error
	// Free returns the number of bytes that a folder can still take.
	Free(folder string) (int64, error)
}

// SystemDrive is any drive of this computer.
type SystemDrive struct{}

// WriteNew implements Drive.
func (SystemDrive) WriteNew(path string, fill func(io.Writer) error) error {
	return keyfile.StreamNew(path, 0o600, fill)
}

// Free implements Drive.
func (SystemDrive) Free(folder string) (int64, error) { return freeBytes(folder) }
