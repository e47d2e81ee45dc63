// Package filepin notices that the files of a running program were deleted, moved or replaced.
//
// A write to an open file still succeeds after the file has lost its name, and even a sync reports no error. A program
// that promises durability must therefore ask whether its next start would find the same files.
package filepin

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"sync"
	"syscall"
)

// Set is the files that a program depends on. The zero value is empty. A Set is safe for concurrent use.
type Set struct {
	mu   sync.Mutex
	pins []pin // guarded by mu, and only appended to
}

type pin struct {
	path string
	file fs.FileInfo // nil if any file of that name will do
}

// Pin adds a file that the program keeps open, so that no new file can get its identity.
// Pin does not open the file, because closing it again would release the program's POSIX locks on it.
func (s *Set) Pin(path string) error {
	file, err := os.Stat(path)
	if err != nil {
		return err
	}
	if !hasIdentity(file) {
		file = nil
	}
	s.add(pin{path, file})
	return nil
}

// Require adds a file that must exist, but may be rewritten. Windows refuses to delete open files, so only such a file
// shows there that a folder was emptied.
func (s *Set) Require(path string) { s.add(pin{path: path}) }

func (s *Set) add(p pin) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.pins = append(s.pins, p)
}

// Check returns an error that names the first file which is missing, or is another file than it was. Other failures,
// such as a denied permission, prove no loss and do not count. Check costs one system call for each file.
func (s *Set) Check() error {
	s.mu.Lock()
	pins := s.pins
	s.mu.Unlock()
	for _, p := range pins {
		found, err := os.Stat(p.path)
		switch {
		case errors.Is(err, fs.ErrNotExist), errors.Is(err, syscall.ENOTDIR):
			return fmt.Errorf("%s is missing", p.path)
		case err == nil && p.file != nil && hasIdentity(found) && !os.SameFile(p.file, found):
			return fmt.Errorf("%s is another file than at the start", p.path)
		}
	}
	return nil
}

// hasIdentity reports whether a file can be compared. On Windows, the first comparison reads the identity of whatever
// file has the path at that moment, and may fail.
func hasIdentity(file fs.FileInfo) bool { return os.SameFile(file, file) }
