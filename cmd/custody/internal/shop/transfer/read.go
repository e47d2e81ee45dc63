package transfer

import (
	"archive/zip"
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/proposal"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/wholezip"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/anchor"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/selfkept"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// Declaration is a declaration that verifies under its own genesis.
type Declaration struct {
	*declaration.Proof
	archive []byte
	sum     [sha256.Size]byte      // of archive
	lent    map[ledger.ItemID]bool // the entries show that its owner does not hold it

	// A reply is about goods that the business has, and registers none.
	isReply   bool
	more      []*Declaration               // of its other invoices
	rows      []inquiry.Answered           // of its workbook
	proposals map[string][]proposal.Change // by declared item
}

// IsReply reports whether it is a supplier's reply.
func (d *Declaration) IsReply() bool { return d.isReply }

func (d *Declaration) all() []*Declaration { return append([]*Declaration{d}, d.more...) }

// file is the archive as the book keeps it.
func (d *Declaration) file() book.File {
	return book.File{Name: fmt.Sprintf("%s%s.zip", keptPrefix, words.Join("-", inquiry.SafeName(d.Declarant.Shipment.Invoice), fmt.Sprintf("%.8s", d.Fingerprint))), Data: d.archive}
}

const keptPrefix = "declaration-"

var errLacksProof = fault.New(NoDeclaration, "", "this is a declaration without its proof; import its %s instead", declaration.ArchiveFile)

// ReadDeclaration returns the declaration or reply in an archive or a zipped folder. It returns nil if the file is
// something else. ReadContents also reads e-mails.
func ReadDeclaration(f book.File) (*Declaration, error) {
	start := f.Data[:min(len(f.Data), 100)]
	startsAsZIP := bytes.HasPrefix(start, []byte("PK"))
	z, err := wholezip.Open(bytes.NewReader(f.Data), int64(len(f.Data)))
	var proofs []string
	if err == nil {
		proofs = find(z, declaration.ArchiveFile, manifestFile)
	}
	switch {
	case proofs != nil && !startsAsZIP: // Only the last archive in such a file can be found, and there may be more.
		return nil, fault.New(NoDeclaration, "", "%s is a wrapper with a declaration inside, such as Outlook's .msg or winmail.dat; "+
			"save its attachments, and import each", book.BaseNamed(f).Name)
	case proofs != nil && proofs[0] == manifestFile:
		return verifyArchive(f.Data)
	case proofs != nil:
		return ReadDeclarationFolder(z)
	case startsAsZIP && bytes.Contains(start, []byte(manifestFile)):
		return verifyArchive(f.Data) // it says what is damaged
	case errors.Is(err, wholezip.ErrCutShort):
		return nil, cutShort(book.BaseNamed(f).Name, err)
	case bytes.Contains(start, []byte(`"custody-declaration/`)), book.BaseNamed(f).Name == declaration.DocumentFile, err == nil && isWorkbook(z):
		return nil, errLacksProof
	}
	if name := anchor.LedgerNameOf(f.Data); name != "" {
		return nil, fault.New(NoDeclaration, "", "this is a proof file of %s, and no declaration; ask the supplier for a declaration of the invoice",
			selfkept.Describe(name))
	}
	return nil, nil
}

const manifestFile = "manifest.json"

// isWorkbook reports whether an unpacked workbook is that of a declaration. As a stock list it would lose its concerns.
func isWorkbook(files fs.FS) bool {
	f, err := files.Open("xl/worksheets/sheet1.xml")
	if err != nil {
		return false
	}
	defer f.Close()
	start, _ := io.ReadAll(io.LimitReader(f, 8<<10)) // the reader of lists reports damage
	return bytes.Contains(start, []byte(">Declaration of origin<")) && bytes.Contains(start, []byte(">Declared by*<"))
}

// find returns the paths of the first of the names that the top three levels have.
func find(files fs.FS, names ...string) []string {
	for _, name := range names {
		for _, folders := range []string{"", "*/", "*/*/"} {
			if paths, _ := fs.Glob(files, folders+name); len(paths) > 0 { // the pattern is valid
				return paths
			}
		}
	}
	return nil
}

// ReadDeclarationFolder returns the declaration or reply in a folder.
func ReadDeclarationFolder(files fs.FS) (*Declaration, error) {
	if d, err := readReplyFolder(files); d != nil || err != nil {
		return d, err
	}
	paths := find(files, declaration.ArchiveFile, manifestFile)
	if len(paths) != 1 {
		return nil, fault.New(NoDeclaration, "", "the folder has %d declarations: expected one, with its %s", len(paths), declaration.ArchiveFile)
	}
	return readBeside(files, paths[0])
}

// readBeside reads a proof, given its archive or its manifest. The documents beside it must fit it.
func readBeside(files fs.FS, name string) (d *Declaration, err error) {
	folder := path.Dir(name)
	if path.Base(name) == manifestFile {
		d, err = verifyUnpacked(files, folder)
		folder = path.Dir(folder)
	} else {
		d, err = readArchive(files, name)
	}
	if err != nil {
		return nil, err
	}
	for _, name := range []string{declaration.DocumentFile, declaration.WorkbookFile, declaration.JSONFile} {
		f, err := openRegular(files, path.Join(folder, name))
		if err == nil {
			_, err = d.Compare(f, name)
			f.Close()
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, altered(fmt.Errorf("%s %w", name, err))
		}
	}
	return d, nil
}

// openRegular refuses a pipe or device, which could keep the program waiting.
func openRegular(files fs.FS, name string) (fs.File, error) {
	if info, err := fs.Stat(files, name); err == nil && !info.Mode().IsRegular() {
		return nil, fmt.Errorf("%q is not a file", name)
	}
	return files.Open(name)
}

// readFile reads a little more than the book can keep.
func readFile(files fs.FS, name string) ([]byte, error) {
	f, err := openRegular(files, name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	content, err := io.ReadAll(io.LimitReader(f, book.FileBytesMax+1))
	if err != nil {
		return nil, altered(err)
	}
	return content, nil
}

func readArchive(files fs.FS, name string) (*Declaration, error) {
	archive, err := readFile(files, name)
	if err != nil {
		return nil, err
	}
	return verifyArchive(archive)
}

func verifyArchive(archive []byte) (d *Declaration, err error) {
	if err := book.CheckFile(book.File{Name: declaration.ArchiveFile, Data: archive}); err != nil {
		return nil, err
	}
	d = &Declaration{archive: archive, sum: sha256.Sum256(archive), lent: map[ledger.ItemID]bool{}}
	if d.Proof, err = declaration.VerifyEach(context.Background(), bytes.NewReader(archive), int64(len(archive)), anchor.UnderOwnGenesis(), d.visit); err != nil {
		return nil, altered(err)
	}
	return d, nil
}

func verifyUnpacked(files fs.FS, folder string) (*Declaration, error) {
	unpacked, err := fs.Sub(files, folder)
	if err != nil {
		return nil, err
	}
	p, err := declaration.VerifyFolder(context.Background(), unpacked, anchor.UnderOwnGenesis(), nil)
	if err != nil {
		return nil, altered(err)
	}
	var archive bytes.Buffer
	z := zip.NewWriter(&archive)
	if err := z.AddFS(unpacked); err != nil {
		return nil, fmt.Errorf("packing declaration %.8s: %w", p.Fingerprint, err)
	}
	if err := z.Close(); err != nil {
		return nil, fmt.Errorf("packing declaration %.8s: %w", p.Fingerprint, err)
	}
	return verifyArchive(archive.Bytes())
}

func (d *Declaration) visit(item *provenance.Item, _ *summary.Summary) {
	holds := func(s rules.Share) bool { return s.Owner.Equal(item.Custody) }
	d.lent[item.ID] = !item.Set() && !slices.ContainsFunc(item.Title, holds)
}

func cutShort(name string, cause error) error {
	return fault.New(CutShort, "", "%s cannot be read: %w; save it again, or ask the sender for it", name, cause)
}

func altered(cause error) error {
	return fault.New(Altered, "", "the declaration does not verify (%w); nothing was registered, so ask the supplier for it again", cause)
}
