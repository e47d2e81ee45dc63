package backup

import (
	"archive/tar"
	"bufio"
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"filippo.io/age"
	"github.com/klauspost/compress/s2"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/mail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger/sign"
)

// A Keeper keeps the book and the ledger of a shop on its own in files that its recovery sheet opens.
// See DESIGN.md.
//
// A file is a line with format, ledger and time, then a message in the format of age, then the SHA-256 of both.
// The message is the same line, which authenticates it, and a tar archive compressed with S2, which takes half the
// time of Zstandard after each sale.
// Version 1 has neither compression nor checksum.

// Codes of errors and warnings.
const (
	Damaged    fault.Code = "backup-damaged"
	WrongSheet fault.Code = "backup-wrong-sheet"
	Failed     fault.Code = "backup-failed"
	None       fault.Code = "backup-none"
	Stale      fault.Code = "backup-stale"
	Newer      fault.Code = "backup-newer"
	TooLarge   fault.Code = "backup-too-large"
	Offloaded  fault.Code = "backup-offloaded"
	Deleted    fault.Code = "backups-deleted"

	BookDamaged fault.Code = "book-damaged"
	BookOlder   fault.Code = "book-older"
)

const (
	bookSuffix = ".sqlite" // follows the party id
	formatName = "custody-shop-backup/"
	formatV1   = formatName + "v1"
	formatV2   = formatName + "v2"
	extension  = ".custody-backup"
)

// Header is what a backup shows without the sheet.
type Header struct {
	Fingerprint string // of the ledger
	Made        time.Time

	format string
}

func (h Header) line() string { return fmt.Sprintln(h.format, h.Fingerprint, h.Made.UnixNano()) }

func readHeader(r *bufio.Reader) (h Header, err error) {
	line, _ := r.ReadSlice('\n') // a part of a line fails below
	var made int64
	_, err = fmt.Sscanln(string(line), &h.format, &h.Fingerprint, &made)
	h.Made = time.Unix(0, made)
	known := h.format == formatV1 || h.format == formatV2
	switch {
	case err == nil && known && h.line() == string(line):
		return h, nil
	case err == nil && !known && strings.HasPrefix(h.format, formatName):
		return h, fault.New(Damaged, "backup", "a newer version of this program wrote this backup, or it is damaged; update the program")
	}
	return h, fault.New(Damaged, "backup", "this file is not a shop's backup, or it is damaged; look for a name that ends in %s", extension)
}

func headerOf(path string) (Header, error) {
	file, err := os.Open(path)
	if err != nil {
		return Header{}, err
	}
	defer file.Close()
	return readHeader(bufio.NewReader(file))
}

// pack writes a backup of the files at the given paths, by their names in the archive.
func pack(w io.Writer, h Header, to []age.Recipient, paths map[string]string) error {
	h.format = formatV2
	sum := sha256.New()
	summed := io.MultiWriter(w, sum)
	if _, err := io.WriteString(summed, h.line()); err != nil {
		return err
	}
	sealed, err := age.Encrypt(summed, to...)
	if err != nil {
		return err
	}
	if _, err := io.WriteString(sealed, h.line()); err != nil {
		return err
	}
	compressed := s2.NewWriter(sealed, s2.WriterConcurrency(1))
	archive := tar.NewWriter(compressed)
	for _, name := range slices.Sorted(maps.Keys(paths)) {
		if err := addFile(archive, name, paths[name]); err != nil {
			return err
		}
	}
	if err := archive.Close(); err != nil {
		return err
	}
	if err := compressed.Close(); err != nil {
		return err
	}
	if err := sealed.Close(); err != nil {
		return err
	}
	_, err = w.Write(sum.Sum(nil))
	return err
}

func addFile(archive *tar.Writer, name, path string) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return err
	}
	if err := archive.WriteHeader(&tar.Header{Name: name, Mode: 0o600, Size: info.Size()}); err != nil {
		return err
	}
	_, err = io.Copy(archive, file)
	return err
}

var errDamaged = fault.New(Damaged, "backup", "this backup is damaged or cut short; copy it again, or take an older one from its folder")

func withFile(path string, use func(*io.SectionReader) error) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return err
	}
	return use(io.NewSectionReader(file, 0, info.Size()))
}

// verify reads a backup from its drive, and compares it with its checksum, which needs no key. Of version 1 it checks
// only the first line.
func verify(path string) error {
	return withUncachedFile(path, func(file *io.SectionReader) error {
		_, _, err := unwrap(file)
		return err
	})
}

// unwrap verifies a file, and returns its encrypted message.
func unwrap(file *io.SectionReader) (h Header, message io.Reader, err error) {
	if h, err = readHeader(bufio.NewReader(file)); err != nil {
		return h, nil, err
	}
	start, end := int64(len(h.line())), file.Size()
	if h.format != formatV1 {
		end -= sha256.Size
		stated := make([]byte, sha256.Size)
		if _, err := file.ReadAt(stated, end); err != nil || end < start {
			return h, nil, errDamaged
		}
		sum := sha256.New()
		if _, err := io.Copy(sum, io.NewSectionReader(file, 0, end)); err != nil || !bytes.Equal(sum.Sum(nil), stated) {
			return h, nil, errDamaged
		}
	}
	return h, io.NewSectionReader(file, start, end-start), nil
}

func readFile(path string, recovery sign.PrivateKey, each func(name string, content io.Reader) error) (h Header, err error) {
	err = withFile(path, func(file *io.SectionReader) error {
		h, err = read(file, recovery, each)
		return err
	})
	return h, err
}

func read(file *io.SectionReader, recovery sign.PrivateKey, each func(name string, content io.Reader) error) (Header, error) {
	h, message, err := unwrap(file)
	if err != nil {
		return h, err
	}
	opened, err := age.Decrypt(message, mail.IdentityOf(recovery))
	if _, wrong := errors.AsType[*age.NoIdentityMatchError](err); wrong {
		return h, fault.New(WrongSheet, "backup", "this sheet does not open the backup, which needs the sheet that its shop had when it was written, "+
			"or is damaged; all sheets of that shop have the fingerprint %.29q", h.Fingerprint).With("fingerprint", h.Fingerprint)
	}
	if err != nil {
		return h, errDamaged
	}
	plain := bufio.NewReader(opened)
	if inner, err := readHeader(plain); err != nil || inner.line() != h.line() {
		return h, errDamaged
	}
	if h.format != formatV1 {
		plain = bufio.NewReader(s2.NewReader(plain))
	}
	for archive := tar.NewReader(plain); ; {
		entry, err := archive.Next()
		if err == io.EOF {
			break
		}
		if err != nil || entry.Typeflag != tar.TypeReg || !filepath.IsLocal(entry.Name) {
			return h, errDamaged
		}
		if err := each(entry.Name, archive); err != nil {
			return h, err
		}
	}
	if _, err := plain.ReadByte(); err != io.EOF {
		return h, errDamaged
	}
	return h, nil
}
