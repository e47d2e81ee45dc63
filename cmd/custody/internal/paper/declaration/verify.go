package declaration

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"io/fs"
	"math"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/meter"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
)

// Verify verifies every bundle, summary and signature of an archive, computes the declaration from them, and compares it
// with the one in the archive.
func Verify(r io.ReaderAt, size int64, verify func(file []byte) (*bundle.Report, error)) (*Proof, error) {
	return VerifyEach(context.Background(), r, size, verify, nil)
}

// VerifyEach is Verify, and calls visit, unless it is nil, with each item that is declared from a bundle.
// What visit saw counts only if it returns no error.
func VerifyEach(ctx context.Context, r io.ReaderAt, size int64, verify bundleVerifier, visit Visitor) (*Proof, error) {
	a, err := openArchive(r, size)
	if err != nil {
		return nil, err
	}
	return a.verify(ctx, verify, visit)
}

// VerifyFolder is VerifyEach for an archive that was unpacked.
func VerifyFolder(ctx context.Context, folder fs.FS, verify bundleVerifier, visit Visitor) (*Proof, error) {
	a, err := openFolder(folder)
	if err != nil {
		return nil, err
	}
	return a.verify(ctx, verify, visit)
}

func (a *archive) verify(ctx context.Context, verify bundleVerifier, visit Visitor) (*Proof, error) {
	batches := make([]*Batch, len(a.Bundles)+len(a.Summaries))
	step := meter.Begin(ctx, "Checking the records of the goods", a.itemsCount())
	defer step.End()
	for i := range batches {
		var err error
		if len(a.Bundles) > 0 {
			batches[i], err = a.bundleBatch(i, verify, visit)
		} else {
			batches[i], err = a.summaryBatch(i, verify)
		}
		if err := cmp.Or(err, ctx.Err()); err != nil {
			return nil, err
		}
		step.Add(len(batches[i].items))
	}
	p, err := fromArchived(a.Declarant, a.readPlainNames(), batches)
	if err != nil {
		return nil, err
	}
	p = newProof(p.Declaration, a.manifest, a.inputBytes, batches)
	if p.Signed {
		if p, err = a.verifySignature(p, verify); err != nil {
			return nil, err
		}
	}
	p.Signers = a.signers
	claimed, err := a.open(JSONFile, math.MaxUint64) // Compare bounds it
	if err != nil {
		return nil, err
	}
	defer claimed.Close()
	if a.Format == releasedFormat {
		p.ArchivedJSON = Uncovered
		return p, nil
	}
	if p.ArchivedJSON, err = p.Compare(claimed, JSONFile); err != nil {
		return nil, fmt.Errorf("%s in the archive %w", JSONFile, err)
	}
	if p.ArchivedJSON == Recomputed {
		// Compare accepts this program's wording, which must not stand in for the file that was signed.
		if own, err := p.rendering.file(JSONFile); err != nil || own.hash != a.Files[JSONFile] {
			return nil, fmt.Errorf("%s in the archive is not the file that the manifest records", JSONFile)
		}
	}
	if p.Signed && p.ArchivedJSON == Recorded {
		if p.Signature.json, err = a.read(JSONFile, math.MaxUint64); err != nil {
			return nil, err
		}
	}
	return p, nil
}

func (m *manifest) itemsCount() (count int) {
	for _, b := range m.Bundles {
		count += len(b.Items)
	}
	for _, s := range m.Summaries {
		count += len(s.Lines)
	}
	return count
}

type bundleVerifier = func(file []byte) (*bundle.Report, error)

func (a *archive) bundleBatch(index int, verify bundleVerifier, visit Visitor) (_ *Batch, err error) {
	listed, name := a.Bundles[index], bundleName(index)
	ids := make([]ledger.ItemID, len(listed.Items))
	for i, text := range listed.Items {
		if ids[i], err = ledger.ParseItemID(text); err != nil || ids[i].String() != text {
			return nil, fmt.Errorf("%s: %.50q is not the id of an item", manifestFile, text)
		}
	}
	var s Source
	if s.File, err = a.readListed(name, "bundle", listed.SHA256); err != nil {
		return nil, err
	}
	if s.Proved, err = verify(s.File); err != nil {
		return nil, inMember(name, err)
	}
	a.signers.addBundle(s.Proved)
	if listed.Lists != "" {
		file, err := a.readListed(listsName(index), "file", listed.Lists)
		if err != nil {
			return nil, err
		}
		if s.Lists, err = advisory.Verify(file, s.Proved); err != nil {
			return nil, inMember(listsName(index), err)
		}
	}
	if listed.Summaries != "" {
		var proved *signed.Report
		if s.SummaryFile, proved, err = a.readSummaries(index, listed.Summaries, verify); err != nil {
			return nil, err
		}
		s.Summaries = proved.Summaries
	}
	b, err := s.extract(ids)
	if err == nil && visit != nil {
		err = s.visitItems(b, visit)
	}
	return b, inMember(name, err)
}

func (a *archive) summaryBatch(index int, verify bundleVerifier) (*Batch, error) {
	listed, name := a.Summaries[index], summariesName(index)
	file, proved, err := a.readSummaries(index, listed.SHA256, verify)
	if err != nil {
		return nil, err
	}
	if len(proved.Summaries) != len(listed.Lines) {
		return nil, fmt.Errorf("%s has %d summaries for %d lines", name, len(proved.Summaries), len(listed.Lines))
	}
	b, err := ExtractSummaries(file, proved)
	if err != nil {
		return nil, inMember(name, err)
	}
	for i, l := range b.lines() {
		if l != listed.Lines[i] {
			return nil, fmt.Errorf("%s has item %s with %d micrograms and a count of %d, but another item or quantity is declared",
				name, l.Item, l.Micrograms, l.Count)
		}
	}
	return b, nil
}

func (a *archive) readSummaries(index int, hash string, verify bundleVerifier) ([]byte, *signed.Report, error) {
	file, err := a.readListed(summariesName(index), "file", hash)
	if err != nil {
		return nil, nil, err
	}
	proved, err := signed.VerifyWith(file, verify)
	if err != nil {
		return nil, nil, inMember(summariesName(index), err)
	}
	a.signers.addSummaries(proved)
	return file, proved, nil
}

// inMember names the member that an error is about. err may be nil.
func inMember(name string, err error) error {
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return nil
}
