package declaration

import (
	"archive/zip"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/host/version"

	"github.com/klauspost/compress/flate"
)

// The files of a declaration.
const (
	DocumentFile = "declaration.html"
	WorkbookFile = "declaration.xlsx"
	JSONFile     = "declaration.json"
	ArchiveFile  = "proof.zip"
)

// Files lists the files that Proof.Write writes.
var Files = []string{DocumentFile, WorkbookFile, JSONFile, ArchiveFile}

// TooLarge is the code of the error for goods that no archive can hold.
const TooLarge fault.Code = "declaration-too-large"

// CheckItemsCount refuses more items than one declaration can have.
func CheckItemsCount(count int) error {
	if count <= ItemsMax {
		return nil
	}
	return fault.New(TooLarge, "", "%d items are too many for one declaration: at most %d", count, ItemsMax)
}

// Proof is a declaration with all that it was computed from. It is safe for concurrent use.
type Proof struct {
	*Declaration
	// ArchivedJSON says how far Verify checked the JSON in the archive.
	ArchivedJSON Match
	// Signature is nil unless Signed.
	Signature *Signature
	// Signers is set by Verify.
	Signers Signers

	manifest  manifest
	inputs    []byte // see manifest.inputs
	rendering *rendering
	batches   []*Batch
}

// New makes the declaration of the batches' items. It takes the batches over.
func New(own Declarant, batches []*Batch) (*Proof, error) {
	own, names := own.forArchive(batches)
	return fromArchived(own, names, batches)
}

// fromArchived is New for the declarant's word in the form that an archive stores.
func fromArchived(own Declarant, names plainNames, batches []*Batch) (*Proof, error) {
	m := manifest{Format: manifestFormat, Declarant: own}
	var itemsCount, bundleBytes int
	for _, b := range batches {
		m.add(b)
		itemsCount += len(b.items)
		bundleBytes += len(b.file) + len(b.lists) + len(b.summaries)
	}
	if !m.fitsDestination() {
		return nil, fmt.Errorf("the destination %.20q is unknown, or does not fit the shipment or the proof", own.For)
	}
	inputs, err := m.inputs()
	if err != nil {
		return nil, err
	}
	if itemsCount > ItemsMax || len(batches) > bundlesMax || bundleBytes > bundlesBytesMax ||
		len(inputs)+renderingBytesMax > manifestBytesMax {
		return nil, fault.New(TooLarge, "", "the proof of %d items is too large for one declaration", itemsCount)
	}
	d, err := assemble(own, names, batches, hashOf(inputs))
	if err != nil {
		return nil, err
	}
	return newProof(d, m, inputs, batches), nil
}

// newProof takes d over. If the manifest has a key, withSignature must follow.
func newProof(d *Declaration, m manifest, inputs []byte, batches []*Batch) *Proof {
	d.Fingerprint = hashOf(inputs)
	d.Signed = !m.Key.IsZero()
	return &Proof{Declaration: d, manifest: m, inputs: inputs, rendering: &rendering{declaration: d}, batches: batches}
}

// Bundles returns the number of bundles.
func (p *Proof) Bundles() int { return len(p.manifest.Bundles) }

// Release returns the release that a verified archive names as its writer, if any. Nothing proves it.
func (p *Proof) Release() string { return p.manifest.Release }

// Write writes one of Files. The same proof always gives the same bytes.
func (p *Proof) Write(w io.Writer, file string) error {
	if file == ArchiveFile {
		return p.writeArchive(w)
	}
	f, err := p.rendering.file(file)
	if err == nil {
		_, err = io.Copy(w, f.open())
	}
	return err
}

// outputManifest returns the manifest of the documents that Write writes.
func (p *Proof) outputManifest() ([]byte, error) {
	if p.Signature != nil {
		return p.Signature.manifest, nil
	}
	files := map[string]string{}
	for _, file := range documents {
		d, err := p.rendering.file(file)
		if err != nil {
			return nil, err
		}
		files[file] = d.hash
	}
	return manifestOf(p.inputs, version.Release(), files), nil
}

func (p *Proof) writeArchive(w io.Writer) error {
	manifest, err := p.outputManifest()
	if err != nil {
		return err
	}
	archive := zip.NewWriter(w)
	// The members are long and repetitive, and the default compressor spends much time on them for little gain.
	compressor, err := flate.NewWriter(nil, 2)
	if err != nil {
		return err
	}
	archive.RegisterCompressor(zip.Deflate, func(w io.Writer) (io.WriteCloser, error) {
		compressor.Reset(w) // the archive writes one member at a time
		return compressor, nil
	})
	create := func(name string) (io.Writer, error) {
		return archive.CreateHeader(&zip.FileHeader{Name: name, Method: zip.Deflate, Modified: time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)})
	}
	contents := map[string][]byte{manifestFile: manifest}
	for i, b := range p.batches {
		contents[bundleName(i)] = b.file
		contents[listsName(i)] = b.lists
		contents[summariesName(i)] = b.summaries
	}
	if s := p.Signature; s != nil {
		contents[signatureFile] = s.signature
		contents[endorsementFile] = s.endorsement
	}
	for _, name := range append([]string{manifestFile}, p.manifest.proofs()...) {
		member, err := create(name)
		if err == nil {
			_, err = member.Write(contents[name])
		}
		if err != nil {
			return err
		}
	}
	member, err := create(JSONFile)
	if err == nil && p.Signature != nil && p.Signature.json != nil {
		_, err = member.Write(p.Signature.json)
	} else if err == nil {
		err = p.Write(member, JSONFile)
	}
	if err != nil {
		return err
	}
	return archive.Close()
}

func bundleName(index int) string { return fmt.Sprintf("bundles/%05d.custody", index+1) }

func listsName(index int) string { return fmt.Sprintf("bundles/%05d%s", index+1, advisory.Extension) }

func summariesName(index int) string {
	return fmt.Sprintf("summaries/%05d%s", index+1, signed.Extension)
}

func hashOf(content []byte) string {
	sum := sha256.Sum256(content)
	return hex.EncodeToString(sum[:])
}
