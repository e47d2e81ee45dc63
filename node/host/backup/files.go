package backup

import (
	"bufio"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/office/joining"
	"github.com/custodyledger/custodyledger/node/office/mailbox"
)

// sumsFile is in the format of sha256sum. It is not part of the manifest.
// It can have millions of lines, so it is never in memory as a whole.
const sumsFile = "SHA256SUMS"

// summedFolders are those whose files sumsFile lists, before the manifest.
var summedFolders = []string{datadir.LedgerFolder, datadir.RequestsFolder, datadir.MailFolder}

// CheckFiles compares every file of a backup with its checksum, and the requests for admission with their
// invitations. Backups of older releases have no checksums. The error wraps ErrDamaged, or is one of the file system or ctx.
func CheckFiles(ctx context.Context, dir string) error {
	remove := "the folder " + datadir.RequestsFolder + " (invitations and dealers' legal names) and any " + sumsFile
	err := checkRequests(dir)
	if err == nil {
		remove = sumsFile
		err = checkSums(ctx, dir)
	}
	if err == nil || ctx.Err() != nil || errors.Is(err, fs.ErrPermission) {
		return err
	}
	return fmt.Errorf("%w: %w. If no other backup is left, restore a copy of it without %s", ErrDamaged, err, remove)
}

func checkRequests(dir string) error {
	return joining.Check(filepath.Join(dir, datadir.RequestsFolder), time.Now())
}

func checkSums(ctx context.Context, dir string) error {
	file, err := os.Open(filepath.Join(dir, sumsFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer file.Close()
	lines := bufio.NewReader(file)
	for name := ""; ; {
		if err := ctx.Err(); err != nil {
			return err
		}
		written, err := lines.ReadSlice('\n')
		switch {
		case err == io.EOF && len(written) == 0 && name == manifestFile:
			return nil
		case err == io.EOF:
			return fmt.Errorf("%s is cut short", file.Name())
		case err == bufio.ErrBufferFull:
			return fmt.Errorf("%s has a line that is too long", file.Name())
		case err != nil:
			return err
		}
		_, name, _ = strings.Cut(strings.TrimSpace(string(written)), "  ")
		var actual string
		if isSummed(name) {
			if actual, err = sumLine(dir, name); err != nil && !errors.Is(err, fs.ErrNotExist) {
				return err
			}
		}
		if actual != string(written) {
			return fmt.Errorf("file %.80q in %s is missing or does not match %s", name, dir, sumsFile)
		}
	}
}

// isSummed reports whether sumsFile may list a path. Closing the file LOCK would release the store's lock.
func isSummed(name string) bool {
	folder, base, _ := strings.Cut(name, "/")
	isPlainName := filepath.IsLocal(base) && filepath.Base(base) == base
	return name == manifestFile || slices.Contains(summedFolders, folder) && isPlainName && base != "LOCK"
}

func writeSums(ctx context.Context, dir string) error {
	return keyfile.Stream(filepath.Join(dir, sumsFile), 0o644, func(w io.Writer) error {
		add := func(name string) error {
			line, err := sumLine(dir, name)
			if err != nil {
				return err
			}
			_, err = io.WriteString(w, line)
			return err
		}
		for _, folder := range summedFolders {
			if err := mailbox.EachFile(ctx, filepath.Join(dir, folder), func(file fs.DirEntry) error {
				if name := folder + "/" + file.Name(); !file.IsDir() && isSummed(name) {
					return add(name)
				}
				return nil
			}); err != nil {
				return err
			}
		}
		return add(manifestFile)
	})
}

// sumLine returns the line of sumsFile for a file as it is now.
func sumLine(dir, name string) (string, error) {
	file, err := os.Open(filepath.Join(dir, name))
	if err != nil {
		return "", err
	}
	defer file.Close()
	hash := sha256.New()
	if _, err := io.Copy(hash, file); err != nil {
		return "", err
	}
	return fmt.Sprintf("%x  %s\n", hash.Sum(nil), name), nil
}
