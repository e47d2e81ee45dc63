package declaration

import (
	"archive/zip"
	"bufio"
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"hash"
	"io"
	"math"
	"slices"
	"strings"
	"sync"

	"github.com/klauspost/compress/s2"
)

// documents are the files that have wording.
var documents = []string{DocumentFile, WorkbookFile, JSONFile}

// rendering renders each file of a declaration once.
type rendering struct {
	declaration *Declaration
	files       sync.Map // of func() (*rendered, error), by file name
}

// rendered is a file, compressed because the JSON of a large stock has 100 MB.
type rendered struct {
	digest
	packed bytes.Buffer
}

func (f *rendered) open() io.Reader { return s2.NewReader(bytes.NewReader(f.packed.Bytes())) }

// matches reports whether r has exactly the file's bytes, which is much faster than a digest. If not, whole has all
// that r had.
func (f *rendered) matches(r io.Reader) (whole io.Reader, same bool, _ error) {
	const block = 64 << 10
	own, other := bufio.NewReaderSize(f.open(), block), bufio.NewReaderSize(r, block)
	for equal := int64(0); ; equal += block {
		want, _ := own.Peek(block) // it is in memory
		got, err := other.Peek(block)
		switch {
		case err != nil && err != io.EOF:
			return nil, false, err
		case !bytes.Equal(got, want):
			return io.MultiReader(io.LimitReader(f.open(), equal), other), false, nil
		case err == io.EOF:
			return nil, true, nil
		}
		_, _ = own.Discard(block)
		_, _ = other.Discard(block)
	}
}

// keep stores what write writes, and works out its digest. A workbook may unpack to at most bytesMax.
func keep(file string, bytesMax int64, write func(io.Writer) error) (_ *rendered, err error) {
	f := &rendered{}
	packer := s2.NewWriter(&f.packed, s2.WriterConcurrency(1))
	if file != WorkbookFile {
		text := &textDigest{hash: sha256.New()}
		if err := write(io.MultiWriter(packer, text)); err != nil {
			return nil, err
		}
		f.digest = text.sum()
		return f, packer.Close()
	}
	var content bytes.Buffer
	if err := write(io.MultiWriter(packer, &content)); err != nil {
		return nil, err
	}
	if err := packer.Close(); err != nil {
		return nil, err
	}
	f.digest, err = workbookDigest(content.Bytes(), bytesMax)
	return f, err
}

// digest identifies a document, whatever its line ends or compression.
type digest struct {
	hash string
	size int64 // unpacked
}

func (r *rendering) file(name string) (*rendered, error) {
	once, _ := r.files.LoadOrStore(name, sync.OnceValues(func() (*rendered, error) { return r.render(name) }))
	return once.(func() (*rendered, error))()
}

func (r *rendering) render(name string) (*rendered, error) {
	d := r.declaration
	write := map[string]func(io.Writer) error{DocumentFile: d.WriteDocument, WorkbookFile: d.WriteWorkbook, JSONFile: d.WriteJSON}[name]
	if write == nil {
		return nil, fmt.Errorf("a declaration has no document %q", name)
	}
	return keep(name, math.MaxInt64, write)
}

// textDigest hashes a text as trimText leaves it, with LF for each CR LF, and one LF at its end.
type textDigest struct {
	hash  hash.Hash
	size  int64
	begun bool   // past a byte order mark
	held  []byte // the first bytes, or line ends that may be the last
}

func (d *textDigest) Write(p []byte) (int, error) {
	d.size += int64(len(p))
	d.held = append(d.held, p...)
	if !d.begun && len(d.held) >= len(byteOrderMark) {
		d.begun, d.held = true, bytes.TrimPrefix(d.held, []byte(byteOrderMark))
	}
	if d.begun && len(bytes.TrimRight(p, "\r\n")) > 0 {
		d.flush()
	}
	return len(p), nil
}

func (d *textDigest) flush() {
	text := bytes.TrimRight(d.held, "\r\n")
	ends := d.held[len(text):]
	if bytes.IndexByte(text, '\r') >= 0 {
		text = bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n"))
	}
	d.hash.Write(text)
	d.held = append(d.held[:0], ends...)
}

func (d *textDigest) sum() digest {
	d.flush()
	d.hash.Write([]byte("\n"))
	return digest{hex.EncodeToString(d.hash.Sum(nil)), d.size}
}

const byteOrderMark = "\ufeff"

// trimText removes a byte order mark and final line ends.
func trimText(text []byte) []byte {
	return bytes.TrimRight(bytes.TrimPrefix(text, []byte(byteOrderMark)), "\r\n")
}

// workbookDigest hashes what sha256sum prints for the members in the order of their names.
func workbookDigest(content []byte, bytesMax int64) (d digest, err error) {
	z, err := openZIP(bytes.NewReader(content), int64(len(content)))
	if err != nil {
		return digest{}, err
	}
	slices.SortFunc(z.File, func(a, b *zip.File) int { return strings.Compare(a.Name, b.Name) })
	var list []byte
	for i, f := range z.File {
		switch {
		case strings.HasSuffix(f.Name, "/") && f.UncompressedSize64 == 0:
			continue
		case strings.Contains(f.Name, "\n"):
			return digest{}, fmt.Errorf("%.80q does not belong in it", f.Name)
		case i > 0 && f.Name == z.File[i-1].Name:
			return digest{}, fmt.Errorf("it has %.80q twice", f.Name)
		case f.UncompressedSize64 > uint64(bytesMax-d.size): // package zip unpacks no more than that
			return digest{}, fmt.Errorf("it unpacks to more than %d bytes", bytesMax)
		}
		h := sha256.New()
		r, err := f.Open()
		if err == nil {
			_, err = io.Copy(h, r)
			r.Close()
		}
		if err != nil {
			return digest{}, fmt.Errorf("%.80q: %w", f.Name, err)
		}
		d.size += int64(f.UncompressedSize64)
		list = fmt.Appendf(list, "%x  %s\n", h.Sum(nil), f.Name)
	}
	d.hash = hashOf(list)
	return d, nil
}
