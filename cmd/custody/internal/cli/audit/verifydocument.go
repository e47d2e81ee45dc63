package audit

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// codeCannotTell is the code of the error for a file that a summary does not list, but may have left out.
const codeCannotTell fault.Code = "cannot-tell"

// checkedFile is a reader's file, and the documents on record that have its hash.
type checkedFile struct {
	File     string          `json:"file"`
	SHA256   string          `json:"sha256"`
	OnRecord bool            `json:"on_record"`
	Counts   bool            `json:"counts"` // it is on record, and no filing of it is discredited
	Filings  []filedDocument `json:"filings,omitempty"`
	// CannotTell means that the file was not found, but that a summary may have left it out.
	CannotTell bool `json:"cannot_tell,omitempty"`

	hash        []byte
	inSummaries bool // it was looked for in summaries, which do not list every document
}

type filedDocument struct {
	Event    string `json:"event"`
	Item     string `json:"item"` // that rests on it
	Document string `json:"document"`
	Basis    string `json:"basis"`
	Counts   bool   `json:"counts"`
	Text     string `json:"text"`

	neutral bool // it says nothing against other filings of the file
}

// checkedFiles are the files of --document.
type checkedFiles []*checkedFile

func hashDocuments(a *cli.App, paths []string) (files checkedFiles, err error) {
	for _, path := range paths {
		f, size, err := openRegular(path)
		if err != nil {
			return nil, err
		}
		f.Close()
		if size == 0 {
			return nil, fmt.Errorf("%s is empty, so it is no document", path)
		}
		hash, err := a.HashFile(path)
		if err != nil {
			return nil, err
		}
		files = append(files, &checkedFile{File: path, SHA256: fmt.Sprintf("%x", hash), hash: hash})
	}
	return files, nil
}

// search adds the filings of each file in the history of an item.
func (files checkedFiles) search(item *provenance.Item) {
	if len(files) == 0 {
		return
	}
	superseded := item.Superseded()
	names := telling.Names{Graph: item.Graph(), InWords: true}
	for _, a := range slices.Concat(superseded, item.Papers()) {
		for _, f := range files {
			if !bytes.Equal(a.Attest.DocumentSha256, f.hash) || slices.ContainsFunc(f.Filings, func(d filedDocument) bool { return d.Event == a.ID.String() }) {
				continue
			}
			d := filedDocument{
				Event: a.ID.String(), Item: item.ID.String(), Document: telling.DocumentTitle(a), Basis: a.Basis.String(),
				Counts: a.Stands(), Text: names.Standing(a), neutral: a.Unconfirmed,
			}
			if d.Counts && slices.Contains(superseded, a) {
				d.Counts = false
				d.Text = telling.Superseded
				d.neutral = true
			}
			for _, w := range item.Warnings() {
				if w.Code == provenance.WarningRecalled && w.Document == a {
					d.neutral = a.Unconfirmed
					d.Counts, d.Text = false, "It does not count. "+names.Warning(w)
				}
			}
			if d.Counts && !item.UpstreamChecked() {
				d.Text += " Whether it was withdrawn later is not checked."
			}
			f.OnRecord, f.Filings = true, append(f.Filings, d)
			f.Counts = slices.ContainsFunc(f.Filings, func(d filedDocument) bool { return d.Counts }) &&
				!slices.ContainsFunc(f.Filings, func(d filedDocument) bool { return !d.Counts && !d.neutral })
		}
	}
}

// searchSummary adds the files whose keyed hashes a signed summary has.
func (files checkedFiles) searchSummary(s *signed.Summary) {
	for _, f := range files {
		f.inSummaries = true
		hash := summary.FileHash(s.Item, f.hash)
		for n, part := range s.Body.Parts {
			listed := filesOf(part)
			at := slices.IndexFunc(listed, func(file summary.File) bool { return bytes.Equal(file.Hash, hash) })
			if at < 0 {
				f.CannotTell = f.CannotTell || mayOmitFiles(s.Body, part)
				continue
			}
			d := filedDocument{
				Item: s.Item.String(), Document: vocabulary.Word(listed[at].Kind), Counts: true,
				Text: "The signed summary lists it among the documents that count.",
			}
			if slices.ContainsFunc(s.Body.Concerns, func(c summary.Concern) bool {
				return c.Code == summary.Recalled && c.Detail == "document" && (c.Part == 0 || c.Part == n+1)
			}) {
				d.Counts = false
				d.Text = "A document of these goods was recalled, and the summary does not say which."
			}
			if !slices.Contains(f.Filings, d) {
				f.Counts = d.Counts && (f.Counts || !f.OnRecord)
				f.OnRecord = true
				f.Filings = append(f.Filings, d)
			}
		}
		f.CannotTell = f.CannotTell && !f.OnRecord
	}
}

// filesOf returns the files of a part's latest documents, and those of its laboratory reports.
func filesOf(part summary.Part) []summary.File {
	files := slices.Clip(part.Files)
	for _, report := range part.Reports {
		files = append(files, summary.File{Kind: report.Document.Kind, Hash: report.Hash})
	}
	return files
}

// mayOmitFiles reports whether a part may have documents that count, but whose files its summary does not list.
func mayOmitFiles(s *summary.Summary, part summary.Part) bool {
	documentsCount := 0
	for _, d := range part.Documents {
		documentsCount += d.Count
	}
	mayBeMelted := part.Derived && part.Matter.Material == custodyv1.Material_MATERIAL_METAL
	return mayBeMelted || documentsCount > s.FilesMax()
}

func (files checkedFiles) write(w io.Writer) {
	for _, f := range files {
		switch {
		case f.CannotTell:
			fmt.Fprintf(w, "CANNOT TELL whether %s is on record: no summary lists this file, but the goods have more documents "+
				"than a summary lists, or have metal that may have been melted since the file was recorded.\n", f.File)
		case !f.OnRecord && f.inSummaries:
			fmt.Fprintf(w, "%s is NOT listed: no summary has this file among the documents that still count. "+
				"A new scan or a copy saved again is another file.\n", f.File)
		case !f.OnRecord:
			fmt.Fprintf(w, "%s is NOT on record: no document of these goods is this file. A new scan or a copy saved again is another file.\n", f.File)
		}
		for _, d := range f.Filings {
			fmt.Fprintf(w, "%s is on record as the %s, for item %.8s. %s\n", f.File, d.Document, d.Item, d.Text)
		}
	}
	if len(files) > 0 {
		fmt.Fprintln(w)
	}
}

// doubt returns an error if the summaries cannot tell whether a file is on record.
func (files checkedFiles) doubt() error {
	for _, f := range files {
		if f.CannotTell {
			return &cli.ExitError{
				Err: fault.New(codeCannotTell, "", "the summaries cannot tell whether %s is a document of these goods", f.File), Code: cli.ExitNotChecked,
				Hint: "That is no sign of forgery. Ask the document's issuer, or ask the seller's association for the full history of the goods.",
			}
		}
	}
	return nil
}

// refusal returns an error if a file is not on record, or does not count.
func (files checkedFiles) refusal() error {
	for _, f := range files {
		if f.CannotTell {
			continue
		}
		if !f.Counts && f.inSummaries {
			return &cli.ExitError{
				Err: errors.New(f.File + " is not listed as a document of these goods"), Code: cli.ExitTampered,
				Hint: "The summaries themselves verify. The full history of the goods may have the file.",
			}
		}
		if !f.Counts {
			return &cli.ExitError{Err: errors.New(f.File + " is not a document that counts for these goods"), Code: cli.ExitTampered, Hint: "The record itself verifies."}
		}
	}
	return nil
}
