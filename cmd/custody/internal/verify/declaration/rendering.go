package declaration

import (
	"archive/zip"
	"bytes"
	"cmp"
	"compress/flate"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"sync"
)

// documents are the files that have wording.
var documents = []string{DocumentFile, WorkbookFile, JSONFile}

type renderer interface {
	WriteDocument(io.Writer) error
	WriteWorkbook(io.Writer) error
	WriteJSON(io.Writer) error
}

// rendering is a declaration in the words of one release. It renders each file once.
type rendering struct {
	renderer
	files sync.Map // of func() (*rendered, error), by file name
}

// rendered is a file, compressed because the JSON of a large stock has 100 MB.
type rendered struct {
	digest
	deflated bytes.Buffer
}

func (f *rendered) open() io.Reader { return flate.NewReader(bytes.NewReader(f.deflated.Bytes())) }

// digest identifies a document, whatever its line ends or compression.
type digest struct {
	hash string
	size int64 // unpacked
}

func (r *rendering) file(name string) (*rendered, error) {
	once, _ := r.files.LoadOrStore(name, sync.OnceValues(func() (*rendered, error) { return r.render(name) }))
	return once.(func() (*rendered, error))()
}

func (r *rendering) render(name string) (_ *rendered, err error) {
	f := &rendered{}
	packer, _ := flate.NewWriter(&f.deflated, flate.BestSpeed) // the level is valid
	var content bytes.Buffer
	switch name {
	case DocumentFile:
		err = r.WriteDocument(io.MultiWriter(packer, &content))
	case WorkbookFile:
		err = r.WriteWorkbook(io.MultiWriter(packer, &content))
	case JSONFile: // it is in the form that digestOf hashes
		if err := cmp.Or(r.WriteJSON(packer), packer.Close()); err != nil {
			return nil, err
		}
		h := sha256.New()
		f.size, err = io.Copy(h, f.open())
		f.hash = hex.EncodeToString(h.Sum(nil))
		return f, err
	default:
		err = fmt.Errorf("a declaration has no document %q", name)
	}
	if err := cmp.Or(err, packer.Close()); err != nil {
		return nil, err
	}
	f.digest, err = digestOf(name, content.Bytes(), math.MaxInt64)
	return f, err
}

func digestOf(file string, content []byte, unpackedBytesMax int64) (digest, error) {
	if file == WorkbookFile {
		return workbookDigest(content, unpackedBytesMax)
	}
	h := sha256.New()
	for run := range bytes.SplitSeq(trimText(content), []byte("\r\n")) {
		h.Write(run)
		h.Write([]byte("\n"))
	}
	return digest{hex.EncodeToString(h.Sum(nil)), int64(len(content))}, nil
}

// trimText removes a byte order mark and final line ends.
func trimText(text []byte) []byte {
	return bytes.TrimRight(bytes.TrimPrefix(text, []byte("\ufeff")), "\r\n")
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
