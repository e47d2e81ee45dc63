package declaration

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"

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
		if batches[i], err = listed.extract(file, lists, verify, visit); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
	}
	p, err := newProof(a.Declarant, batches, a.PerStone)
	if err != nil {
		return nil, err
	}
	claimed, err := a.open(JSONFile, math.MaxUint64) // Compare bounds it
	if err != nil {
		return nil, err
	}
	defer claimed.Close()
	if err := p.Compare(claimed, JSONFile); err != nil {
		return nil, fmt.Errorf("%s in the archive %w", JSONFile, err)
	}
	return p, nil
}

func (l listedBundle) extract(file, listsFile []byte, verify func([]byte) (*bundle.Report, error), visit func(*provenance.Item)) (_ *Batch, err error) {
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

// Compare returns an error unless r has what Write writes for a file. Text may have gained a byte
// order mark and Windows line ends. The error's text continues a sentence that begins with the file's name.
func (p *Proof) Compare(r io.Reader, file string) error {
	var expected bytes.Buffer
	if err := p.Write(&expected, file); err != nil {
		return fmt.Errorf("cannot be computed: %w", err)
	}
	want := expected.Bytes()
	bytesMax := 2 * len(want)
	got, err := io.ReadAll(io.LimitReader(r, int64(bytesMax)+1))
	if err != nil {
		return fmt.Errorf("cannot be read: %w", err)
	}
	if len(got) > bytesMax {
		return errors.New("is much longer than what the bundles give")
	}
	if file == WorkbookFile {
		if !bytes.Equal(got, want) {
			return errors.New("is not the workbook that the proof gives: it was changed, or saved again by a spreadsheet")
		}
		return nil
	}
	got = bytes.TrimPrefix(got, []byte("\ufeff"))
	for line := 1; len(got) > 0 || len(want) > 0; line++ {
		var g, w []byte
		g, got, _ = bytes.Cut(got, []byte("\n"))
		w, want, _ = bytes.Cut(want, []byte("\n"))
		if g, w = bytes.TrimSuffix(g, []byte("\r")), bytes.TrimSuffix(w, []byte("\r")); !bytes.Equal(g, w) {
			g, w = difference(g, w)
			return fmt.Errorf("differs from what the bundles give: line %d has %.70q, expected %.70q", line, g, w)
		}
	}
	return nil
}

// difference drops all but the end of what two lines have in common.
func difference(a, b []byte) (_, _ []byte) {
	const context = 30
	common := 0
	for common < min(len(a), len(b)) && a[common] == b[common] {
		common++
	}
	from := max(0, common-context)
	return bytes.TrimSpace(a[from:]), bytes.TrimSpace(b[from:])
}
