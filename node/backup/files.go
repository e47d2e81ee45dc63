package backup

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/node/joining"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

const (
	// sumsFile is in the format of sha256sum. It is not part of the manifest, where older releases refuse new fields.
	sumsFile     = "SHA256SUMS"
	sumsBytesMax = 256 << 20
)

// CheckFiles compares every file of a backup with its checksum, and the requests for admission with their
// invitations. Backups of older releases have no checksums. The error wraps ErrDamaged, or is one of the file system or ctx.
func CheckFiles(ctx context.Context, dir string) error {
	remove := "the folder " + RequestsFolder + " (invitations and dealers' legal names) and any " + sumsFile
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
	return joining.Check(filepath.Join(dir, RequestsFolder), time.Now())
}

func checkSums(ctx context.Context, dir string) error {
	written, err := keyfile.ReadLimited(filepath.Join(dir, sumsFile), sumsBytesMax)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	lines, err := sumLines(ctx, dir)
	if err != nil {
		return err
	}
	present := map[string]bool{}
	for _, line := range lines {
		present[line] = true
	}
	for line := range strings.Lines(string(written)) {
		if !present[line] {
			_, name, _ := strings.Cut(strings.TrimSpace(line), "  ")
			return fmt.Errorf("file %.80q in %s is missing or does not match %s", name, dir, sumsFile)
		}
	}
	if !strings.HasSuffix(string(written), manifestFile+"\n") {
		return fmt.Errorf("%s is cut short", filepath.Join(dir, sumsFile))
	}
	return nil
}

func writeSums(ctx context.Context, dir string) error {
	lines, err := sumLines(ctx, dir)
	if err != nil {
		return err
	}
	return keyfile.Write(filepath.Join(dir, sumsFile), []byte(strings.Join(lines, "")), 0o644)
}

// sumLines returns the lines of sumsFile for the files that dir has now, the manifest last.
func sumLines(ctx context.Context, dir string) ([]string, error) {
	var names, lines []string
	for _, folder := range []string{LedgerFolder, RequestsFolder, MailFolder} {
		files, err := os.ReadDir(filepath.Join(dir, folder))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
		for _, file := range files {
			if !file.IsDir() && file.Name() != "LOCK" { // closing that file would release the store's lock
				names = append(names, folder+"/"+file.Name())
			}
		}
	}
	for _, name := range append(names, manifestFile) {
		file, err := os.Open(filepath.Join(dir, name))
		if err != nil {
			return nil, err
		}
		hash := sha256.New()
		_, err = io.Copy(hash, file)
		if err := errors.Join(err, file.Close(), ctx.Err()); err != nil {
			return nil, err
		}
		lines = append(lines, fmt.Sprintf("%x  %s\n", hash.Sum(nil), name))
	}
	return lines, nil
}
