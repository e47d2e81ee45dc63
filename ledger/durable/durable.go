// Package durable hides how operating systems differ in syncing directories and replacing files.
package durable

import (
	"errors"
	"os"
	"runtime"

	"github.com/rogpeppe/go-internal/robustio"
)

// CanSyncDir reports whether the operating system can sync a directory. Windows refuses to
// (golang/go#75541); NTFS journals changes of names itself.
const CanSyncDir = runtime.GOOS != "windows"

// SyncDir makes the creations, renames and removals in dir durable. It does nothing on Windows.
func SyncDir(dir string) error {
	if !CanSyncDir {
		return nil
	}
	d, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}

// Rename is like os.Rename, but retries for up to two seconds while another program,
// such as a virus scanner on Windows, has one of the files open.
func Rename(from, to string) error { return robustio.Rename(from, to) }

// RemoveAll is like os.RemoveAll, with the retries of Rename.
func RemoveAll(path string) error { return robustio.RemoveAll(path) }
