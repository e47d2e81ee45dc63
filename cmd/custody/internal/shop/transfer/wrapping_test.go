package transfer

import (
	"archive/zip"
	"bytes"
	"cmp"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
)

// zipOf packs files, given as pairs of a name and its content.
func zipOf(t testing.TB, files ...string) string {
	t.Helper()
	var packed bytes.Buffer
	z := zip.NewWriter(&packed)
	for file := range slices.Chunk(files, 2) {
		w, err := z.Create(file[0])
		if err != nil {
			t.Fatal(err)
		}
		fmt.Fprint(w, file[1])
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return packed.String()
}

func attached(name, content string) string {
	return "Content-Type: application/octet-stream; name=" + name + "\nContent-Transfer-Encoding: base64\n\n" +
		base64.StdEncoding.EncodeToString([]byte(content)) + " \n"
}

// madeUpAnswer returns the answer to the request with some number.
func madeUpAnswer(request int) string {
	return fmt.Sprintf("Source,Country of mining,Request row\nmined,Peru,Q-7K3M-%08d-1\n", request)
}

func TestWrappings(t *testing.T) {
	both := zipOf(t, "all/a.csv", madeUpAnswer(1), "__MACOSX/all/._a.csv", "x", `all\b.csv`, madeUpAnswer(2), "terms.pdf", "%PDF")
	filler := slices.Repeat([]string{"empty", ""}, unpackedFilesMax-1)
	const answer fault.Code = ""
	for name, test := range map[string]struct {
		content string
		want    []fault.Code
		leftOut int
	}{
		"ZIP of attachments":   {both, []fault.Code{answer, answer}, 1},
		"ZIP in an e-mail":     {attached("all.zip", both), []fault.Code{answer, answer}, 1},
		"e-mail in a ZIP":      {zipOf(t, "a.eml", attached("a.csv", madeUpAnswer(1))), []fault.Code{answer}, 0},
		"zipped stock list":    {zipOf(t, "stock.csv", "SKU,Name\nR-1,Ring\n"), nil, 0},
		"winmail.dat":          {tnefSignature + both, []fault.Code{OutlookFile}, 0},
		"attached winmail.dat": {attached("winmail.dat", tnefSignature+"made up"), []fault.Code{OutlookFile}, 0},
		".msg":                 {compoundFileSignature + messageStreamPrefix, []fault.Code{OutlookFile}, 0},
		"at the limit":         {zipOf(t, slices.Concat(filler, []string{"a.csv", madeUpAnswer(1)})...), []fault.Code{answer}, 1},
		"too many files":       {zipOf(t, slices.Concat(filler, []string{"empty", "", "a.csv", madeUpAnswer(1)})...), []fault.Code{CutShort}, 1},
		"too large":            {zipOf(t, "a.csv", strings.Repeat(" ", unpackedBytesMax+1)), []fault.Code{CutShort}, 0},
	} {
		contents := ReadContents(book.File{Name: "file", Data: []byte(test.content)}, "")
		var got []fault.Code
		for _, e := range contents.Enclosures {
			if e.Returned != nil {
				got = append(got, answer)
			} else {
				got = append(got, cmp.Or(fault.CodeOf(e.Err), "no code"))
			}
		}
		if !slices.Equal(got, test.want) || len(contents.LeftOut) != test.leftOut {
			t.Errorf("%s: got %q, and left out %q; want %q", name, got, contents.LeftOut, test.want)
		}
	}
}

func FuzzUnpack(f *testing.F) {
	f.Add([]byte(zipOf(f, "a.eml", attached("b.zip", zipOf(f, "c.csv", madeUpAnswer(1))))))
	f.Fuzz(func(t *testing.T, content []byte) {
		var u unpacker
		u.add(parse.MailPart{Content: content}, 0)
		total := 0
		for _, part := range u.parts {
			total += len(part.Content)
		}
		if total > len(content)+unpackedBytesMax {
			t.Errorf("unpacked %d bytes", total)
		}
	})
}
