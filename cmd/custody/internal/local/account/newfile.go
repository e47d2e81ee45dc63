package account

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

// Errors of MustBeNew.
var (
	ErrExists   = errors.New("already exists")
	ErrNoFolder = errors.New("there is no folder")
)

// MustBeNew refuses a file that exists or cannot be made, before anything is asked or sent.
func MustBeNew(path string) error {
	if _, err := os.Lstat(path); err == nil {
		return fmt.Errorf("%s %w; name a new file", path, ErrExists)
	}
	if _, err := os.Stat(filepath.Dir(path)); err != nil {
		return fmt.Errorf("%w %s; make it, or name another place", ErrNoFolder, filepath.Dir(path))
	}
	return nil
}
