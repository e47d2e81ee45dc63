package declaration

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
)

// Match says how far a document was checked.
type Match int

const (
	// Recomputed means that this program renders the same document from the bundles.
	Recomputed Match = iota + 1
	// Recorded means that the manifest has the document's hash, but that its text was not checked. Another release
	// worded it, or somebody changed both file and hash. The facts in the JSON were checked.
	Recorded
	// Uncovered means that nothing of the document was checked, because an archive of version 1 covers no document.
	Uncovered
)

// sizeMax bounds a document of another release by the size of this program's.
func sizeMax(own int64) int64 { return 4*own + 64<<20 }

var errMuchLonger = errors.New("is much longer than what the proof gives")

// Compare checks a document against the proof. Text may have gained a byte order mark and Windows line ends, and the
// workbook may be packed again. The error's text continues a sentence that begins with the file's name.
func (p *Proof) Compare(r io.Reader, file string) (Match, error) {
	want, err := p.rendering.file(file)
	if err != nil {
		return 0, fmt.Errorf("cannot be computed: %w", err)
	}
	r, same, err := want.matches(r)
	if err != nil {
		return 0, fmt.Errorf("cannot be read: %w", err)
	}
	if same {
		return Recomputed, nil
	}
	if p.manifest.Format == releasedFormat {
		return Uncovered, nil
	}
	bytesMax := sizeMax(want.size)
	got, err := keep(file, bytesMax, func(w io.Writer) error {
		n, err := io.Copy(w, io.LimitReader(r, bytesMax+1))
		if err == nil && n > bytesMax {
			return errMuchLonger
		}
		return err
	})
	recorded := cmp.Or(p.manifest.Files[file], want.hash)
	switch {
	case errors.Is(err, errMuchLonger):
		return 0, err
	case err != nil:
		return 0, fmt.Errorf("cannot be read: %w", err)
	case got.hash == want.hash:
		return Recomputed, nil
	case got.hash == recorded && file != JSONFile:
		return Recorded, nil
	case file == WorkbookFile:
		return 0, errors.New("is not the workbook that the proof gives: it was changed, or saved again by a spreadsheet")
	case got.hash != recorded && recorded != want.hash: // the first difference may be one of wording
		return 0, errors.New("differs from what the proof gives, and from the file that the manifest records")
	}
	content, contentErr := io.ReadAll(got.open())
	own, err := io.ReadAll(want.open())
	if err := cmp.Or(contentErr, err); err != nil {
		return 0, fmt.Errorf("cannot be computed: %w", err)
	}
	if got.hash != recorded {
		return 0, firstDifference(trimText(content), trimText(own))
	}
	if err := compareFacts(trimText(content), own); err != nil {
		return 0, err
	}
	return Recorded, nil
}

func firstDifference(got, want []byte) error {
	var g, w []byte
	line := 0
	for ; bytes.Equal(g, w) && len(got)+len(want) > 0; line++ {
		g, got, _ = bytes.Cut(got, []byte("\n"))
		w, want, _ = bytes.Cut(want, []byte("\n"))
		g = bytes.TrimSuffix(g, []byte("\r"))
		w = bytes.TrimSuffix(w, []byte("\r"))
	}
	return differs(fmt.Sprint("line ", line), g, w)
}

// differs quotes two texts from shortly before their first difference.
func differs(where string, got, want []byte) error {
	const context = 30
	common := 0
	for common < min(len(got), len(want)) && got[common] == want[common] {
		common++
	}
	from := max(0, common-context)
	return fmt.Errorf("differs from what the proof gives: %s has %.70q, expected %.70q",
		where, bytes.TrimSpace(got[from:]), bytes.TrimSpace(want[from:]))
}
