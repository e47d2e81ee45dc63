package declaration

import (
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"math"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/declaration/released"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/provenance"
)

// Verify verifies every bundle of an archive, computes the declaration from them, and compares it
// with the one in the archive.
func Verify(r io.ReaderAt, size int64, verify func(file []byte) (*bundle.Report, error)) (*Proof, error) {
	return VerifyEach(r, size, verify, func(*provenance.Item) {})
}

// VerifyEach is Verify, and calls visit with each declared item. What visit saw counts only if it returns no error.
func VerifyEach(r io.ReaderAt, size int64, verify func(file []byte) (*bundle.Report, error), visit func(*provenance.Item)) (*Proof, error) {
	a, err := openArchive(r, size)
	if err != nil {
		return nil, err
	}
	return a.verify(verify, visit)
}

// VerifyFolder is VerifyEach for an archive that was unpacked.
func VerifyFolder(folder fs.FS, verify func(file []byte) (*bundle.Report, error), visit func(*provenance.Item)) (*Proof, error) {
	a, err := openFolder(folder)
	if err != nil {
		return nil, err
	}
	return a.verify(verify, visit)
}

func (a *archive) verify(verify func(file []byte) (*bundle.Report, error), visit func(*provenance.Item)) (*Proof, error) {
	var frozen released.Builder
	each := func(g *provenance.Graph, i *provenance.Item) {
		if visit(i); a.Format == releasedFormat {
			frozen.Add(g, i)
		}
	}
	batches := make([]*Batch, len(a.Bundles))
	for i, listed := range a.Bundles {
		name := bundleName(i)
		file, err := a.read(name, bundle.BytesMax)
		if err != nil {
			return nil, err
		}
		if hashOf(file) != listed.SHA256 {
			return nil, fmt.Errorf("%s is not the bundle that the declaration was made from", name)
		}
		var lists []byte
		if listed.Lists != "" {
			if lists, err = a.read(listsName(i), advisory.BytesMax); err != nil {
				return nil, err
			}
			if hashOf(lists) != listed.Lists {
				return nil, fmt.Errorf("%s is not the file that the declaration was made from", listsName(i))
			}
		}
		if batches[i], err = listed.extract(file, lists, verify, each); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
	}
	p, err := New(a.Declarant, batches)
	if err != nil {
		return nil, err
	}
	p.manifest.Release = a.Release
	p.manifest.Files = a.Files
	if a.Format == releasedFormat {
		if err := p.expectReleased(&frozen); err != nil {
			return nil, fmt.Errorf("%s was edited: %w", manifestFile, err)
		}
	}
	claimed, err := a.open(JSONFile, math.MaxUint64) // Compare bounds it
	if err != nil {
		return nil, err
	}
	defer claimed.Close()
	if p.ArchivedJSON, err = p.Compare(claimed, JSONFile); err != nil {
		return nil, fmt.Errorf("%s in the archive %w", JSONFile, err)
	}
	return p, nil
}

func (l listedBundle) extract(file, listsFile []byte, verify func([]byte) (*bundle.Report, error), visit visitor) (_ *Batch, err error) {
	ids := make([]ledger.ItemID, len(l.Items))
	for i, text := range l.Items {
		if ids[i], err = ledger.ParseItemID(text); err != nil {
			return nil, err
		}
	}
	proved, err := verify(file)
	if err != nil {
		return nil, err
	}
	var lists advisory.Lists
	if l.Lists != "" {
		if lists, err = advisory.Verify(listsFile, proved); err != nil {
			return nil, err
		}
	}
	return extract(file, proved, lists, ids, visit)
}

// expectReleased makes Compare expect the documents of c7ac53a6. Write repeats them, unless they may lack a
// warning, or call pearls mined.
func (p *Proof) expectReleased(b *released.Builder) error {
	ownWord, err := json.Marshal(p.manifest.Declarant)
	if err != nil {
		return err
	}
	d, err := b.Declaration(ownWord, p.Fingerprint)
	if err != nil {
		return err
	}
	p.expected = &rendering{renderer: d}
	warned := map[[2]string]bool{}
	for _, c := range d.Warnings {
		for _, item := range c.Items {
			warned[[2]string{c.Code, item}] = true
		}
	}
	isNew := func(c *Cause) bool {
		return slices.ContainsFunc(c.Items, func(item string) bool { return !warned[[2]string{c.Code, item}] })
	}
	hasPearls := slices.ContainsFunc(p.Totals, func(t *Total) bool { return t.Kind == harvested })
	if !slices.ContainsFunc(p.Warnings.Adverse(), isNew) && len(p.againstStatements) == 0 && !hasPearls {
		p.output = p.expected
	}
	return nil
}
