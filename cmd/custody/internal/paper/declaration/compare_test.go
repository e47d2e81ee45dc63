package declaration

import (
	"archive/zip"
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"flag"
	"io"
	"slices"
	"testing"
	"testing/iotest"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

var update = flag.Bool("update", false, "add the vectors that are missing")

// Issued archives fail if their facts change. Rewording must leave this test green.
func TestFactsStay(t *testing.T) {
	t.Parallel()
	const dir = "testdata/c7ac53a6/wording"
	p := must(verifyWith(readIn(dir, "genesis.json"), readIn(dir, ArchiveFile)))
	var f facts
	must(0, decodeJSON(must(json.Marshal(p.Declaration)), &f))
	got := hashOf(must(json.Marshal(f)))
	if got != string(readIn("testdata", "facts.sha256")) {
		t.Errorf("the facts of %s changed; that takes a new format", manifestFormat)
	}
}

// reworded returns the sample as another release might write it.
func reworded(t testing.TB) sample {
	s := newSample(t)
	for _, c := range slices.Concat(s.Gaps, s.Warnings) {
		c.Text = "Other words."
	}
	for _, total := range s.Totals {
		total.Text = "from somewhere"
	}
	s.Items[0].Materials[0].Text = "from somewhere"
	s.Gaps = append(s.Gaps, &Cause{Code: s.Gaps[0].Code, Text: "A second sentence.", Items: s.Gaps[0].Items[:1]})
	slices.Reverse(s.Totals)
	slices.Reverse(s.Warnings)
	return s
}

func TestOtherWordingVerifiesAsUncheckedText(t *testing.T) {
	t.Parallel()
	s := reworded(t)
	p := must(s.verify(fileOf(s.Proof, ArchiveFile)))
	again := must(s.verify(fileOf(p, ArchiveFile)))
	if p.ArchivedJSON != Recorded || again.ArchivedJSON != Recomputed || again.Fingerprint != s.Fingerprint {
		t.Errorf("matches %d and %d, fingerprint %s", p.ArchivedJSON, again.ArchivedJSON, again.Fingerprint)
	}
	edited := reworded(t)
	edited.Items[0].Materials[0].Text = "from elsewhere"
	for _, file := range documents {
		for want, writer := range map[Match]*Proof{Recorded: s.Proof, Recomputed: p, 0: edited.Proof} {
			if got, err := p.Compare(bytes.NewReader(fileOf(writer, file)), file); got != want || (err != nil) != (want == 0) {
				t.Errorf("%s: match %d, want %d: %v", file, got, want, err)
			}
		}
	}
}

func TestOtherFactsFailDespiteTheirHash(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	for name, change := range map[string]func(sample){
		"country":     func(s sample) { s.Items[0].Materials[0].Countries = []string{"AU"} },
		"material":    func(s sample) { s.Items[0].Materials[0].Code = "metal/silver" },
		"mass":        func(s sample) { s.Totals[0].Mass.Micrograms++ },
		"total twice": func(s sample) { s.Totals = append(s.Totals, s.Totals[0]) },
		"day":         func(s sample) { s.ProofDay = "2040-01-01" },
		"route":       func(s sample) { s.Items[0].Route.Businesses = nil },
		"treatment":   func(s sample) { s.Items[0].Materials[0].Treatments = []string{"N"} },
		"rank":        func(s sample) { s.Concerns[0].Rank = summary.Note },
		"many values": func(s sample) { s.Limits = make([]string, 200_000) },
		"recall":      func(s sample) { s.Concerns = s.Concerns[1:] },
	} {
		s := reworded(t)
		change(s)
		if _, err := s.verify(fileOf(s.Proof, ArchiveFile)); err == nil {
			t.Errorf("%s passes", name)
		}
	}
}

func TestWorkbookIsComparedUnpacked(t *testing.T) {
	t.Parallel()
	const sheet = "xl/worksheets/sheet2.xml"
	s := newSample(t)
	file := fileOf(s.Proof, WorkbookFile)
	if match, err := s.Compare(bytes.NewReader(unpack(file).pack("xl/")), WorkbookFile); match != Recomputed {
		t.Error("packed again, it", err)
	}
	changed, short := unpack(file), unpack(file)
	changed.replace(sheet, "BW", "CA")
	delete(short, sheet)
	for name, content := range map[string][]byte{
		"changed": changed.pack(), "missing": short.pack(), "repeated": unpack(file).pack(sheet),
		"added": unpack(file).pack("xl/vbaProject.bin"), "cut": file[:len(file)/2],
	} {
		if _, err := s.Compare(bytes.NewReader(content), WorkbookFile); err == nil {
			t.Errorf("a %s member passes", name)
		}
	}
	if _, err := workbookDigest(file, must(s.rendering.file(WorkbookFile)).size-1); err == nil {
		t.Error("it unpacks beyond the limit")
	}
}

// FuzzCompare checks that a document with a recorded hash counts as recomputed only if it is.
func FuzzCompare(f *testing.F) {
	s, other := newSample(f), reworded(f)
	for i, file := range documents {
		f.Add(fileOf(other.Proof, file), uint8(i))
	}
	f.Fuzz(func(t *testing.T, content []byte, i uint8) {
		file := documents[int(i)%len(documents)]
		d, _ := digestOf(file, content, 1<<20)
		s.manifest.Files = map[string]string{file: d.hash}
		match, err := s.Compare(bytes.NewReader(content), file)
		if (match == 0) != (err != nil) || match == Recomputed && d.hash != must(s.rendering.file(file)).hash {
			t.Errorf("match %d, error %v", match, err)
		}
	})
}

func digestOf(file string, content []byte, bytesMax int64) (digest, error) {
	f, err := keep(file, bytesMax, func(w io.Writer) error {
		_, err := w.Write(content)
		return err
	})
	if err != nil {
		return digest{}, err
	}
	return f.digest, nil
}

// However a text is cut into writes, its digest is the one that the specification defines.
func FuzzTextDigest(f *testing.F) {
	for _, text := range []string{"", "a", "\ufeff", "\ufeffa\r\nb\r\r\n\n\rc\r\n\r\n", "\r\n\r\n", "\xef\xbb", "\n\ufeffa"} {
		for size := range uint8(4) {
			f.Add([]byte(text), size)
		}
	}
	f.Fuzz(func(t *testing.T, text []byte, size uint8) {
		d := &textDigest{hash: sha256.New()}
		for chunk := range slices.Chunk(text, int(size)+1) {
			d.Write(chunk)
		}
		want := digest{hashOf(append(bytes.ReplaceAll(trimText(text), []byte("\r\n"), []byte("\n")), '\n')), int64(len(text))}
		if got := d.sum(); got != want {
			t.Errorf("%q in writes of %d bytes: %v, want %v", text, size+1, got, want)
		}
	})
}

func TestMatchesLosesNoByte(t *testing.T) {
	t.Parallel()
	for _, size := range []int{1, 1<<16 - 1, 1 << 16, 1<<17 + 1} {
		own := bytes.Repeat([]byte("abcdefg"), size)[:size:size]
		f := must(keep(JSONFile, 0, func(w io.Writer) error {
			_, err := w.Write(own)
			return err
		}))
		for i, other := range [][]byte{own, nil, own[1:], own[:size-1], append(own, 'x'), append(own[:size-1:size-1], 'x')} {
			whole, same, err := f.matches(bytes.NewReader(other))
			if err != nil || same != (i == 0) || !same && !bytes.Equal(must(io.ReadAll(whole)), other) {
				t.Errorf("%d bytes, case %d: same is %v, error %v", size, i, same, err)
			}
		}
		if _, same, err := f.matches(io.MultiReader(bytes.NewReader(own), iotest.ErrReader(zip.ErrChecksum))); same || err != zip.ErrChecksum {
			t.Errorf("%d bytes with a wrong checksum: same is %v, error %v", size, same, err)
		}
	}
}
