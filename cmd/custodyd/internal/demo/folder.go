package demo

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/gofrs/flock"
)

// lockFile marks a folder as one that a demo has filled. A demo holds the lock on the file for as long as it runs.
const lockFile = "custodyd-demo.lock"

var (
	errFolderNotEmpty = errors.New("not empty")
	errFolderInUse    = errors.New("in use by a demo that is still running")
)

// claimFolder returns the absolute path of an empty folder, and the lock that keeps other demos out of that folder.
// Without a name, it makes a temporary folder. With replace, it empties a folder that a stopped demo has left.
// It deletes nothing in any other folder.
func claimFolder(name string, replace bool) (dir string, lock *flock.Flock, err error) {
	if dir, err = makeFolder(name); err != nil {
		return "", nil, err
	}
	found, err := os.ReadDir(dir)
	if err != nil {
		return "", nil, err
	}
	isFromDemo := slices.ContainsFunc(found, func(entry os.DirEntry) bool { return entry.Name() == lockFile })
	if len(found) > 0 && !isFromDemo {
		return "", nil, fmt.Errorf("the folder %s is %w, and is not marked as a demo's; move it away, or name another folder with --dir",
			dir, errFolderNotEmpty)
	}

	lock = flock.New(filepath.Join(dir, lockFile))
	isLocked, err := lock.TryLock()
	if err != nil {
		return "", nil, fmt.Errorf("locking the folder %s: %w", dir, err)
	}
	if !isLocked {
		return "", nil, fmt.Errorf("the folder %s is %w; stop that demo with Ctrl-C, or name another folder with --dir", dir, errFolderInUse)
	}
	if err := removeEarlierDemo(dir, replace); err != nil {
		return "", nil, errors.Join(err, lock.Unlock())
	}
	return dir, lock, nil
}

func makeFolder(name string) (dir string, err error) {
	if name == "" {
		name, err = os.MkdirTemp("", "custody-demo-")
	} else {
		err = os.MkdirAll(name, 0o700)
	}
	if err != nil {
		return "", err
	}
	return filepath.Abs(name)
}

// removeEarlierDemo empties a locked folder. The lock file stays, so that the next demo can finish an interrupted removal.
func removeEarlierDemo(dir string, replace bool) error {
	found, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	for _, entry := range found {
		if entry.Name() == lockFile {
			continue
		}
		if !replace {
			return fmt.Errorf("the folder %s is %w; add --replace to delete the earlier demo in it, or name another folder with --dir",
				dir, errFolderNotEmpty)
		}
		if err := os.RemoveAll(filepath.Join(dir, entry.Name())); err != nil {
			return fmt.Errorf("deleting the earlier demo: %w", err)
		}
	}
	return nil
}
