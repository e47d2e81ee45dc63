package node

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/node/backup"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// A data folder may be a link or a mount point, so it is never renamed or removed. Its next content
// is built in a staging folder inside it. Renaming that to installingFolder is the commit point:
// after a crash, the next command or start moves up the rest.
const (
	foundingFolder   = ".founding"
	buildingFolder   = ".building"  // of join, rejoin and restore
	recoveredFolder  = ".recovered" // from `recover prepare` to `recover begin`
	installingFolder = ".installing"
	retiringFolder   = ".retiring" // former content, while it is moved

	// formerPrefix begins the names of folders that hold former content.
	formerPrefix = "before-"
)

// contentOf lists what a data folder holds, without staging folders, former content and what the
// file system keeps there. The mail folder does not count either: it outlasts every incarnation.
func contentOf(dir string) ([]string, error) {
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		if target, err := os.Readlink(filepath.Clean(dir)); err == nil {
			return nil, fmt.Errorf("data folder %s is a link to %s, which is missing; mount its disk, or make it", dir, target)
		}
		return nil, nil
	}
	ignored := []string{foundingFolder, buildingFolder, recoveredFolder, retiringFolder, backup.MailFolder, "lost+found"}
	var names []string
	for _, entry := range entries {
		if name := entry.Name(); !slices.Contains(ignored, name) && !strings.HasPrefix(name, formerPrefix) {
			names = append(names, name)
		}
	}
	return names, err
}

// requireEmpty returns an error that ends in the advice if a data folder has content.
func requireEmpty(dir, advice string) error {
	names, err := contentOf(dir)
	switch {
	case err != nil || len(names) == 0:
		return err
	case slices.Contains(names, installingFolder):
		return fmt.Errorf("data folder %s was made by a command that was interrupted; `custodyd run` completes it", dir)
	}
	if mail, _ := os.ReadDir(filepath.Join(dir, backup.MailFolder)); len(mail) > 0 {
		advice += ", but keep " + backup.MailFolder + " in the data folder: it has the members' encrypted books"
	}
	return fmt.Errorf("data folder %s is not empty: it holds %s; nothing was changed. %s. "+
		"If it is a link or a mount point, move its content into %s instead",
		dir, names[0], advice, filepath.Join(dir, formerPrefix+"DATE"))
}

// newStaging returns an empty staging folder, and makes the data folder if it is missing.
func newStaging(dir, name string) (string, error) {
	if _, err := contentOf(dir); err != nil {
		return "", err
	}
	staging := filepath.Join(dir, name)
	if err := os.RemoveAll(staging); err != nil {
		return "", err
	}
	if !exists(dir) {
		if err := emptyFolder(dir, 0o700); err != nil {
			return "", err
		}
	}
	_ = os.Chmod(dir, 0o700) // a mount point may belong to another user
	return staging, emptyFolder(staging, 0o700)
}

// install makes a complete staging folder the content of its data folder.
func install(staging string) error {
	dir := filepath.Dir(staging)
	if err := renameSynced(staging, filepath.Join(dir, installingFolder)); err != nil {
		return err
	}
	return finishInstall(dir)
}

// finishInstall completes an install, if one has begun. serverFile goes last, so that no release
// runs on a part of the content.
func finishInstall(dir string) error {
	staging := filepath.Join(dir, installingFolder)
	if !exists(staging) {
		return nil
	}
	names, err := contentOf(staging)
	if err != nil {
		return err
	}
	names = slices.DeleteFunc(names, func(name string) bool { return name == serverFile })
	if err := moveAll(staging, dir, append(names, serverFile)); err != nil {
		return err
	}
	return errors.Join(os.Remove(staging), keyfile.SyncDir(dir))
}

// retire moves the content of a data folder into a new folder with the label in its name: beside the
// data folder where a rename can do that, else inside it. Requests for admission stay, because no
// other node has them. It is safe to repeat.
func retire(dir, label string) error {
	names, err := contentOf(dir)
	names = slices.DeleteFunc(names, func(name string) bool { return name == backup.RequestsFolder })
	retiring := filepath.Join(dir, retiringFolder)
	if err != nil || len(names) == 0 && !exists(retiring) {
		return err
	}
	if err := os.MkdirAll(retiring, 0o700); err != nil {
		return err
	}
	if err := moveAll(dir, retiring, append([]string{serverFile}, names...)); err != nil {
		return err
	}
	name := formerPrefix + label
	if renameSynced(retiring, filepath.Clean(dir)+"."+name) == nil {
		return nil
	}
	for n := 2; exists(filepath.Join(dir, name)); n++ {
		name = fmt.Sprintf("%s%s.%d", formerPrefix, label, n)
	}
	return renameSynced(retiring, filepath.Join(dir, name))
}

// moveAll moves entries of a folder in order, and skips those that are gone.
func moveAll(from, to string, names []string) error {
	for _, name := range names {
		if !exists(filepath.Join(from, name)) {
			continue
		}
		if err := renameSynced(filepath.Join(from, name), filepath.Join(to, name)); err != nil {
			return err
		}
	}
	return nil
}

// renameSynced is durable on return.
func renameSynced(from, to string) error {
	if err := os.Rename(from, to); err != nil {
		return err
	}
	return errors.Join(keyfile.SyncDir(filepath.Dir(to)), keyfile.SyncDir(filepath.Dir(from)))
}

// exists also returns true if it cannot tell, so that the next operation on the path reports why.
func exists(path string) bool {
	_, err := os.Lstat(path)
	return !errors.Is(err, fs.ErrNotExist)
}
