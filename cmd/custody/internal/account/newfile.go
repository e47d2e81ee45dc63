package account

import (
	"fmt"
	"os"
	"path/filepath"
)

// MustBeNew refuses a file that exists or cannot be made, before anything is asked or sent.
func MustBeNew(path string) error {
	if _, err := os.Lstat(path); err == nil {
		return fmt.Errorf("%s already exists; name a new file", path)
	}
	if _, err := os.Stat(filepath.Dir(path)); err != nil {
		return fmt.Errorf("there is no folder %s; make it, or name another place", filepath.Dir(path))
	}
	return nil
}
