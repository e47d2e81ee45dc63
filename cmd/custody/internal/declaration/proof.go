package declaration

import (
	"archive/zip"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/ledger/advisory"
)

// The files of a declaration.
const (
	DocumentFile = "declaration.html"
	WorkbookFile = "declaration.xlsx"
	JSONFile     = "declaration.json"
	ArchiveFile  = "proof.zip"

	manifestFile   = "manifest.json"
	manifestFormat = "custody-declaration-proof/v1"
)

// Files lists the files that Proof.Write writes.
var Files = []string{DocumentFile, WorkbookFile, JSONFile, ArchiveFile}

// TooLarge is the code of the error for goods that no archive can hold.
const TooLarge fault.Code = "declaration-too-large"

// Proof is a declaration with all that it was computed from. It is safe for concurrent use.
type Proof struct {
	*Declaration
	manifest []byte
	bundles  [][]byte
	lists    [][]byte // for each bundle; nil if it has none
}

type manifest struct {
	Format    string         `json:"format"`
	Declarant Declarant      `json:"own_word"`
	Bundles   []listedBundle `json:"bundles"`
	// PerStone says that the EU statement's note goes by single stones. Release c7ac53a6 went by whole lines.
	PerStone bool `json:"per_stone,omitempty"`
}

type listedBundle struct {
	SHA256 string   `json:"sha256"`
	Lists  string   `json:"advisories_sha256,omitempty"`
	Items  []string `json:"items"` // the subjects that are declared
}

// New makes the declaration of the batches' items. It takes the batches over.
func New(own Declarant, batches []*Batch) (*Proof, error) { return newProof(own, batches, true) }

func newProof(own Declarant, batches []*Batch, perStone bool) (*Proof, error) {
	p := &Proof{}
	m := manifest{Format: manifestFormat, Declarant: own, PerStone: perStone && noteLighterStones(batches)}
	var itemsCount, bundleBytes int
	for _, b := range batches {
		listed := listedBundle{SHA256: hashOf(b.file)}
		if p.lists = append(p.lists, b.lists); b.lists != nil {
			listed.Lists = hashOf(b.lists)
		}
		for _, item := range b.items {
			listed.Items = append(listed.Items, item.ID)
		}
		m.Bundles, p.bundles = append(m.Bundles, listed), append(p.bundles, b.file)
		itemsCount += len(b.items)
		bundleBytes += len(b.file) + len(b.lists)
	}
	var err error
	if p.manifest, err = json.Marshal(m); err != nil {
		return nil, err
	}
	if itemsCount > ItemsMax || len(batches) > bundlesMax || bundleBytes > bundlesBytesMax || len(p.manifest) > manifestBytesMax {
		return nil, fault.New(TooLarge, "", "the proof of %d items is too large for one declaration", itemsCount)
	}
	p.Declaration, err = assemble(own, batches, hashOf(p.manifest))
	return p, err
}

// Bundles returns the number of bundles.
func (p *Proof) Bundles() int { return len(p.bundles) }

// Write writes one of Files. The same proof always gives the same bytes.
func (p *Proof) Write(w io.Writer, file string) error {
	switch file {
	case DocumentFile:
		return p.writeDocument(w)
	case WorkbookFile:
		return p.writeWorkbook(w)
	case JSONFile:
		e := json.NewEncoder(w)
		e.SetEscapeHTML(false)
		e.SetIndent("", " ")
		return e.Encode(p.Declaration)
	case ArchiveFile:
		return p.writeArchive(w)
	}
	return fmt.Errorf("a declaration has no file %q", file)
}

func (p *Proof) writeArchive(w io.Writer) error {
	archive := zip.NewWriter(w)
	create := func(name string) (io.Writer, error) {
		return archive.CreateHeader(&zip.FileHeader{Name: name, Method: zip.Deflate, Modified: time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)})
	}
	names, contents := []string{manifestFile}, [][]byte{p.manifest}
	for i, file := range p.bundles {
		names, contents = append(names, bundleName(i)), append(contents, file)
		if p.lists[i] != nil {
			names, contents = append(names, listsName(i)), append(contents, p.lists[i])
		}
	}
	for i, name := range names {
		member, err := create(name)
		if err == nil {
			_, err = member.Write(contents[i])
		}
		if err != nil {
			return err
		}
	}
	member, err := create(JSONFile)
	if err == nil {
		err = p.Write(member, JSONFile)
	}
	if err != nil {
		return err
	}
	return archive.Close()
}

func bundleName(index int) string { return fmt.Sprintf("bundles/%05d.custody", index+1) }

func listsName(index int) string { return fmt.Sprintf("bundles/%05d%s", index+1, advisory.Extension) }

func hashOf(content []byte) string {
	sum := sha256.Sum256(content)
	return hex.EncodeToString(sum[:])
}
