package book

import (
	"os"
	"path/filepath"
	"strings"

	"github.com/gofrs/flock"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
)

// withTemporary gives use an empty file beside path that only its user can read.
func withTemporary(path string, use func(*os.File) error) error {
	removeLeftovers(path)
	lock := temporaryLock(path)
	_ = lock.RLock() // where locks do not work, removeLeftovers gets none either
	defer lock.Unlock()
	file, err := os.CreateTemp(filepath.Dir(path), "."+filepath.Base(path)+".*")
	if err != nil {
		return err
	}
	defer os.Remove(file.Name())
	defer file.Close()
	return use(file)
}

var temporarySuffix = lazyregexp.New(`^\d+(-journal)?$`)

// temporaryLock is shared by all who have a temporary file beside path.
func temporaryLock(path string) *flock.Flock { return flock.New(path + ".copies.lock") }

// removeLeftovers deletes the unencrypted copies that killed programs have left beside path. While any copy is in
// use, it leaves them to the next call.
func removeLeftovers(path string) {
	lock := temporaryLock(path)
	if locked, _ := lock.TryLock(); !locked {
		return
	}
	defer lock.Unlock()
	prefix := "." + filepath.Base(path) + "."
	entries, _ := os.ReadDir(filepath.Dir(path))
	for _, entry := range entries {
		if suffix, ok := strings.CutPrefix(entry.Name(), prefix); ok && temporarySuffix.MatchString(suffix) {
			_ = os.Remove(filepath.Join(filepath.Dir(path), entry.Name()))
		}
	}
}
