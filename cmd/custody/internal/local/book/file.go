package book

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"path"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
)

// FileBytesMax is the size limit of a kept file.
const FileBytesMax = 32 << 20

// File is an invoice, an answer or another paper of a supplier.
type File struct {
	Name string
	Data []byte
}

// SHA256 returns the hash of the content, in hexadecimal. It identifies the file in the book.
func (f File) SHA256() string { return fmt.Sprintf("%x", sha256.Sum256(f.Data)) }

// KeptFile describes a file in the book.
type KeptFile struct {
	SHA256   string `json:"sha256"`
	Name     string `json:"name"`
	Supplier string `json:"supplier,omitempty"`
	Bytes    int    `json:"bytes"`
}

// AddFile keeps a file, once however often it is added, and links it to items.
func (t *Tx) AddFile(f File, supplier string, items ...ledger.ItemID) {
	sum := f.SHA256()
	t.exec(`INSERT INTO files VALUES (?, `+now+`, ?, ?, ?) ON CONFLICT DO UPDATE SET
		changed_at = max(changed_at + 1, excluded.changed_at), name = excluded.name, supplier = excluded.supplier, data = excluded.data
		WHERE name = '' OR excluded.supplier NOT IN ('', supplier)`, sum, f.Name, supplier, f.Data)
	for _, item := range items {
		itemFile.Put(t, item.String()+" "+sum, "linked")
	}
}

// Files lists the kept files, oldest first.
func (b *Book) Files() ([]KeptFile, error) { return b.files(`true`) }

// FilesOf is like Files for one item, and for the goods that it was split off. Of the goods that it was made from, the
// item has only the supplier's files, since a report on rough is none on a cut stone.
func (b *Book) FilesOf(item ledger.ItemID) ([]KeptFile, error) {
	ancestry, err := b.Ancestry(item)
	if err != nil {
		return nil, err
	}
	lot, sources := []ledger.ItemID{item}, []ledger.ItemID{}
	for _, step := range ancestry {
		if step.IsMade || len(sources) > 0 {
			sources = append(sources, step.From)
		} else {
			lot = append(lot, step.From)
		}
	}
	// A link's subject is the item, a space and the hash. The exclamation mark is the character after the space.
	const isLinked = `sha256 IN (SELECT substr(subject, length(i.value) + 2) FROM json_each(?) i CROSS JOIN notes
		WHERE kind = ? AND subject > i.value || ' ' AND subject < i.value || '!' AND notes.value != '')`
	return b.files(`(`+isLinked+` OR supplier != '' AND `+isLinked+`)`, jsonList(lot), string(itemFile), jsonList(sources), string(itemFile))
}

func (b *Book) files(where string, args ...any) (all []KeptFile, err error) {
	var f KeptFile
	err = b.each(`SELECT sha256, name, supplier, length(data) FROM files WHERE name != '' AND `+where+` ORDER BY changed_at, sha256`,
		[]any{&f.SHA256, &f.Name, &f.Supplier, &f.Bytes}, func() error {
			all = append(all, f)
			return nil
		}, args...)
	return all, err
}

// File returns a kept file by its hash. Its name is empty if the book does not have it.
func (b *Book) File(sum string) (f File, err error) {
	err = b.each(`SELECT name, data FROM files WHERE sha256 = ?`, []any{&f.Name, &f.Data}, func() error { return nil }, sum)
	return f, err
}

func (t *Tx) mergeFiles() {
	t.exec(`INSERT INTO main.files SELECT * FROM other.files WHERE true ON CONFLICT DO UPDATE SET
		changed_at = excluded.changed_at, name = excluded.name, supplier = excluded.supplier, data = excluded.data
		WHERE (excluded.changed_at, excluded.name, excluded.supplier) > (changed_at, name, supplier)`)
}

// CheckFile refuses a file that is empty or too large to keep.
func CheckFile(f File) error {
	switch {
	case len(f.Data) == 0:
		return fault.New(fault.Invalid, "file", "%s is empty: choose another file", BaseNamed(f).Name)
	case len(f.Data) > FileBytesMax:
		return fault.New(fault.Invalid, "file", "%s has more than %d MiB: choose a smaller file", BaseNamed(f).Name, FileBytesMax>>20)
	}
	return nil
}

// BaseNamed removes the folders from a file's name.
func BaseNamed(f File) File {
	f.Name = cmp.Or(strings.Trim(words.OneLine(path.Base(strings.ReplaceAll(f.Name, `\`, "/"))), "./"), "file")
	return f
}
