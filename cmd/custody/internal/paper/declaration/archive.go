package declaration

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"math"
	"path"
	"slices"
	"strings"

	"github.com/klauspost/compress/flate"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/wholezip"
	"github.com/custodyledger/custodyledger/ledger/bundle"
)

// Limits of an archive, each inclusive.
const (
	ItemsMax          = 50_000
	bundlesMax        = 10_000
	bundlesBytesMax   = 512 << 20 // of all bundles, unpacked
	manifestBytesMax  = 16 << 20
	directoryBytesMax = 2 << 20 // read before the members can be counted
)

// ErrPackedFolder reports a ZIP file of a declaration's whole folder. Nothing in it was checked.
var ErrPackedFolder = errors.New("it is a packed folder with " + ArchiveFile + " inside")

// archive is a ZIP file, or the folder that it unpacks to. It has exactly the members that its manifest calls for,
// within the limits. Nothing is ever extracted to a disk.
type archive struct {
	manifest
	manifestBytes []byte
	inputBytes    []byte // see manifest.inputs
	members       map[string]*member
	signers       Signers // of the members that were verified so far
}

type member struct {
	size uint64
	open func() (io.ReadCloser, error)
}

// isClutter reports whether a file manager added a file.
func isClutter(name string) bool {
	base := path.Base(name)
	return strings.HasPrefix(base, "._") || slices.Contains([]string{".DS_Store", "Thumbs.db", "desktop.ini"}, base)
}

// IsUnpacked reports whether a folder looks like an unpacked archive.
func IsUnpacked(folder fs.FS) bool {
	_, err := fs.Stat(folder, manifestFile)
	return err == nil
}

func openFolder(folder fs.FS) (*archive, error) {
	members := map[string]*member{}
	err := fs.WalkDir(folder, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || name == "." || entry.IsDir() && (name == "bundles" || name == "summaries") || !entry.IsDir() && isClutter(name) {
			return err
		}
		info, err := entry.Info()
		if err != nil {
			return err
		}
		if !info.Mode().IsRegular() {
			return fmt.Errorf("%.80q does not belong in it", name)
		}
		members[name] = &member{uint64(info.Size()), func() (io.ReadCloser, error) { return folder.Open(name) }}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return newArchive(members)
}

func openZIP(r io.ReaderAt, size int64) (*zip.Reader, error) {
	limited := &limitedReaderAt{r, directoryBytesMax}
	z, err := wholezip.Open(limited, size)
	if err != nil {
		return nil, fmt.Errorf("it is not a whole ZIP archive: %w", err)
	}
	limited.left = math.MaxInt64
	z.RegisterDecompressor(zip.Deflate, flate.NewReader) // faster than the default
	return z, nil
}

func openArchive(r io.ReaderAt, size int64) (*archive, error) {
	z, err := openZIP(r, size)
	if err != nil {
		return nil, err
	}
	nameOf := func(f *zip.File) string { return strings.ReplaceAll(f.Name, `\`, "/") }
	root := "" // a folder that was packed again has its name before every member
	for _, f := range z.File {
		if dir, base := path.Split(nameOf(f)); base == manifestFile && fs.ValidPath(path.Clean(dir)) {
			root = dir
		}
	}
	members := map[string]*member{}
	for _, f := range z.File {
		switch name, inside := strings.CutPrefix(nameOf(f), root); {
		case strings.HasSuffix(nameOf(f), "/") || isClutter(name):
		case path.Base(name) == ArchiveFile:
			return nil, ErrPackedFolder
		case !inside:
			return nil, fmt.Errorf("%.80q does not belong in it", f.Name)
		case members[name] != nil:
			return nil, fmt.Errorf("it has %.80q twice", f.Name)
		default:
			members[name] = &member{f.UncompressedSize64, f.Open}
		}
	}
	return newArchive(members)
}

func newArchive(members map[string]*member) (*archive, error) {
	a := &archive{members: members}
	if err := a.readManifest(); err != nil {
		return nil, err
	}
	expected := map[string]bool{manifestFile: true, JSONFile: true}
	var bundleBytes uint64
	for _, name := range a.proofs() {
		f, err := a.member(name, bundle.BytesMax)
		if err != nil {
			return nil, err
		}
		expected[name] = true
		if bundleBytes += f.size; bundleBytes > bundlesBytesMax {
			return nil, fmt.Errorf("its bundles have more than %d bytes", bundlesBytesMax)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(members)) {
		if !expected[name] {
			return nil, fmt.Errorf("%.80q does not belong in it", name)
		}
	}
	return a, nil
}

func (a *archive) readManifest() (err error) {
	if a.members[manifestFile] == nil {
		return fmt.Errorf("it has no %s, so it is not the %s of a declaration", manifestFile, ArchiveFile)
	}
	if a.manifestBytes, err = a.read(manifestFile, manifestBytesMax); err != nil {
		return err
	}
	// The list is counted first, since a short text can decode to a long one.
	var outline struct {
		Format             string
		Bundles, Summaries []struct{}
	}
	err = json.Unmarshal(a.manifestBytes, &outline)
	switch count := len(outline.Bundles) + len(outline.Summaries); {
	case err != nil:
		return fmt.Errorf("%s: %w", manifestFile, err)
	case outline.Format != manifestFormat && outline.Format != releasedFormat:
		return fmt.Errorf("%s has the format %.50q; this release reads %s and %s",
			manifestFile, outline.Format, releasedFormat, manifestFormat)
	case count == 0 || count > bundlesMax:
		return fmt.Errorf("%s lists %d bundles or files of summaries, expected 1 to %d", manifestFile, count, bundlesMax)
	}
	if err := decodeJSON(a.manifestBytes, &a.manifest); err != nil {
		return fmt.Errorf("%s: %w", manifestFile, err)
	}
	if a.Format == manifestFormat {
		a.inputBytes = inputsOf(a.manifestBytes)
	} else if again, err := a.inputs(); err == nil && bytes.Equal(again, a.manifestBytes) {
		a.inputBytes = again
	}
	if a.inputBytes == nil || !a.fitsFormat() {
		return fmt.Errorf("%s was edited: it is not in the form in which it is written", manifestFile)
	}
	itemsCount := 0
	for _, listed := range a.Summaries {
		if itemsCount += len(listed.Lines); itemsCount > ItemsMax {
			return fmt.Errorf("%s lists more than %d items", manifestFile, ItemsMax)
		}
	}
	for i, b := range a.Bundles {
		if itemsCount += len(b.Items); len(b.Items) == 0 || itemsCount > ItemsMax {
			return fmt.Errorf("%s lists no item for %s, or more than %d in all", manifestFile, bundleName(i), ItemsMax)
		}
	}
	return nil
}

// member returns a member that is short enough. Package zip refuses to unpack more than the stated size.
func (a *archive) member(name string, bytesMax uint64) (*member, error) {
	f := a.members[name]
	switch {
	case f == nil:
		return nil, fmt.Errorf("%s is missing", name)
	case f.size > bytesMax:
		return nil, fmt.Errorf("%s has %d bytes, at most %d are allowed", name, f.size, bytesMax)
	}
	return f, nil
}

func (a *archive) open(name string, bytesMax uint64) (io.ReadCloser, error) {
	f, err := a.member(name, bytesMax)
	if err != nil {
		return nil, err
	}
	r, err := f.open()
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return r, nil
}

func (a *archive) read(name string, bytesMax uint64) ([]byte, error) {
	r, err := a.open(name, bytesMax)
	if err != nil {
		return nil, err
	}
	defer r.Close()
	content, err := io.ReadAll(r)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return content, nil
}

// readListed returns a member that has the manifest's hash.
func (a *archive) readListed(name, what, hash string) ([]byte, error) {
	file, err := a.read(name, bundle.BytesMax)
	if err == nil && hashOf(file) != hash {
		return nil, fmt.Errorf("%s is not the %s that the declaration was made from", name, what)
	}
	return file, err
}

type limitedReaderAt struct {
	io.ReaderAt
	left int64
}

func (r *limitedReaderAt) ReadAt(p []byte, offset int64) (int, error) {
	if r.left -= int64(len(p)); r.left < 0 {
		return 0, errors.New("its directory is too large")
	}
	return r.ReaderAt.ReadAt(p, offset)
}
