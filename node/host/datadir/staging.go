package datadir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/node/host/nodefile"
	"github.com/custodyledger/custodyledger/node/keyfile"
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
	ignored := []string{FoundingFolder, BuildingFolder, RecoveredFolder, retiringFolder, MailFolder, "lost+found"}
	var names []string
	for _, entry := range entries {
		if name := entry.Name(); !slices.Contains(ignored, name) && !strings.HasPrefix(name, formerPrefix) {
			names = append(names, name)
		}
	}
	return names, err
}

// RequireEmpty returns an error that ends in the advice if a data folder has content.
func RequireEmpty(dir, advice string) error {
	names, err := contentOf(dir)
	switch {
	case err != nil || len(names) == 0:
		return err
	case slices.Contains(names, InstallingFolder):
		return fmt.Errorf("data folder %s was made by a command that was interrupted; `custodyd run` completes it", dir)
	}
	if mail, _ := os.ReadDir(filepath.Join(dir, MailFolder)); len(mail) > 0 {
		advice += ", but keep " + MailFolder + " in the data folder: it has the members' encrypted books"
	}
	return fmt.Errorf("data folder %s is not empty: it holds %s; nothing was changed. %s. "+
		"If it is a link or a mount point, move its content into %s instead",
		dir, names[0], advice, filepath.Join(dir, formerPrefix+"DATE"))
}

// NewStaging returns an empty staging folder, and makes the data folder if it is missing.
func NewStaging(dir, name string) (string, error) {
	if _, err := contentOf(dir); err != nil {
		return "", err
	}
	staging := filepath.Join(dir, name)
	if err := os.RemoveAll(staging); err != nil {
		return "", err
	}
	if !nodefile.Exists(dir) {
		if err := nodefile.MakeEmptyFolder(dir, 0o700); err != nil {
			return "", err
		}
	}
	_ = os.Chmod(dir, 0o700) // a mount point may belong to another user
	return staging, nodefile.MakeEmptyFolder(staging, 0o700)
}

// Install makes a complete staging folder the content of its data folder.
func Install(staging string) error {
	dir := filepath.Dir(staging)
	if err := nodefile.RenameSynced(staging, filepath.Join(dir, InstallingFolder)); err != nil {
		return err
	}
	return FinishInstall(dir)
}

// FinishInstall completes an install, if one has begun. ServerFile goes last, so that no release
// runs on a part of the content.
func FinishInstall(dir string) error {
	staging := filepath.Join(dir, InstallingFolder)
	if !nodefile.Exists(staging) {
		return nil
	}
	names, err := contentOf(staging)
	if err != nil {
		return err
	}
	names = slices.DeleteFunc(names, func(name string) bool { return name == ServerFile })
	if err := moveAll(staging, dir, append(names, ServerFile)); err != nil {
		return err
	}
	return errors.Join(os.Remove(staging), keyfile.SyncDir(dir))
}

// Retire moves the content of a data folder into a new folder with the label in its name: beside the
// data folder where a rename can do that, else inside it. Requests for admission stay, because no
// other node has them. It is safe to repeat.
func Retire(dir, label string) error {
	names, err := contentOf(dir)
	names = slices.DeleteFunc(names, func(name string) bool { return name == RequestsFolder })
	retiring := filepath.Join(dir, retiringFolder)
	if err != nil || len(names) == 0 && !nodefile.Exists(retiring) {
		return err
	}
	if err := os.MkdirAll(retiring, 0o700); err != nil {
		return err
	}
	if err := moveAll(dir, retiring, append([]string{ServerFile}, names...)); err != nil {
		return err
	}
	name := formerPrefix + label
	if nodefile.RenameSynced(retiring, filepath.Clean(dir)+"."+name) == nil {
		return nil
	}
	for n := 2; nodefile.Exists(filepath.Join(dir, name)); n++ {
		name = fmt.Sprintf("%s%s.%d", formerPrefix, label, n)
	}
	return nodefile.RenameSynced(retiring, filepath.Join(dir, name))
}

// moveAll moves entries of a folder in order, and skips those that are gone.
func moveAll(from, to string, names []string) error {
	for _, name := range names {
		if !nodefile.Exists(filepath.Join(from, name)) {
			continue
		}
		if err := nodefile.RenameSynced(filepath.Join(from, name), filepath.Join(to, name)); err != nil {
			return err
		}
	}
	return nil
}

// FormerFolders lists former and future content of a data folder, inside it and beside it.
func FormerFolders(dir string) (paths []string, err error) {
	if dir, err = filepath.Abs(dir); err != nil {
		return nil, err
	}
	staging := []string{FoundingFolder, BuildingFolder, RecoveredFolder, InstallingFolder, retiringFolder}
	inside, err := os.ReadDir(dir)
	for _, entry := range inside {
		if name := entry.Name(); slices.Contains(staging, name) || strings.HasPrefix(name, formerPrefix) || strings.HasPrefix(name, formerRaftPrefix) {
			paths = append(paths, filepath.Join(dir, name))
		}
	}
	beside, _ := os.ReadDir(filepath.Dir(dir)) // the node's user cannot have put anything where it may not read
	for _, entry := range beside {
		if rest, ok := strings.CutPrefix(entry.Name(), filepath.Base(dir)); ok && (rest == RecoveredFolder || strings.HasPrefix(rest, "."+formerPrefix)) {
			paths = append(paths, dir+rest)
		}
	}
	return paths, err
}
