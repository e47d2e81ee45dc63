package mail

import (
	"bytes"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/bits"
	"slices"
	"unicode/utf8"

	"filippo.io/age"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/contract"
)

// An envelope is
//
//	magic | salt | hash of salt, ledger and receiver | age( body | files | zeros | header | signature | header length )
//
// The header is last so that sealing takes one pass. age allows random access, so a file is read without the others.
const (
	magic       = "custody-mail/v1\n"
	saltBytes   = 16
	prefixBytes = len(magic) + 2*saltBytes
	tailBytes   = sign.SignatureSize + 4
)

// Limits of a message or book object, when sealing and when opening.
const (
	FileBytesMax = 25 << 20 // of each file, and of a message's body
	FilesMax     = 10_000
	NameBytesMax = 255
	// ContentBytesMax bounds body and files together, and a book object's body. With its padding, that much fits
	// a sender's default share of a mailbox.
	ContentBytesMax = 480 << 20

	headerBytesMax = 8 << 20
	paddedBytesMin = 4 << 10
)

// File is a file to send.
type File struct {
	Name string
	// Read returns the contents. It is called once for each sealing, one file at a time.
	Read func() ([]byte, error)
}

// FileInfo describes a received file. Name is the sender's text: never use it as a path.
type FileInfo struct {
	Name   string `json:"name,omitempty"`
	Size   int64  `json:"size"`
	SHA256 []byte `json:"sha256"`
}

type header struct {
	Ledger      []byte      `json:"ledger"`
	From        []byte      `json:"from"`
	To          []byte      `json:"to"`
	ID          []byte      `json:"id,omitempty"`    // of a message
	Trade       []byte      `json:"trade,omitempty"` // of a message
	Name        string      `json:"name,omitempty"`  // of a book object
	Body        FileInfo    `json:"body"`
	Files       []FileInfo  `json:"files,omitempty"`
	Certificate certificate `json:"certificate"`
}

func (h *header) bodyBytesMax() int64 {
	if h.Name != "" {
		return ContentBytesMax
	}
	return FileBytesMax
}

// check returns the size of the contents.
func (h *header) check() (int64, error) {
	total := h.Body.Size
	if total < 0 || total > h.bodyBytesMax() {
		return 0, fault.New(TooLarge, "", "its contents exceed %d MiB", h.bodyBytesMax()>>20)
	}
	if len(h.Files) > FilesMax {
		return 0, fault.New(TooLarge, "", "it has more than %d files", FilesMax)
	}
	for _, f := range h.Files {
		if err := checkFile(f, total); err != nil {
			return 0, err
		}
		total += f.Size
	}
	return total, nil
}

func checkFile(f FileInfo, before int64) error {
	switch {
	case len(f.Name) > NameBytesMax:
		return fault.New(TooLarge, "", "the file name %.40q is longer than %d bytes", f.Name, NameBytesMax)
	case !utf8.ValidString(f.Name):
		return fault.New(fault.Invalid, "", "the file name %q is not valid text", f.Name)
	case f.Size < 0 || f.Size > FileBytesMax:
		return fault.New(TooLarge, "", "the file %q is larger than %d MiB", f.Name, FileBytesMax>>20)
	case before+f.Size > ContentBytesMax:
		return fault.New(TooLarge, "", "the files together are larger than %d MiB", ContentBytesMax>>20)
	}
	return nil
}

func altered(why string) error { return fault.New(Altered, "", "it was damaged or altered: %s", why) }

func describe(name string, data []byte) FileInfo {
	sum := sha256.Sum256(data)
	return FileInfo{name, int64(len(data)), sum[:]}
}

func prefix(salt, ledgerID, to []byte) []byte {
	sum := sha256.Sum256(slices.Concat([]byte(magic), salt, ledgerID, to))
	return slices.Concat([]byte(magic), salt, sum[:saltBytes])
}

// padded rounds a size up to its five leading bits, which adds at most a sixteenth.
func padded(size int64) int64 {
	step := max(int64(1)<<max(bits.Len64(uint64(size))-5, 0), paddedBytesMin)
	return (size + step - 1) / step * step
}

func seal(w io.Writer, id *identity, to recipients, h header, body []byte, files []File) error {
	h.Body, h.Certificate, h.Files = describe("", body), id.Certificate, make([]FileInfo, len(files))
	total, err := h.check()
	if err != nil {
		return err
	}
	salt := make([]byte, saltBytes)
	rand.Read(salt)
	if _, err := w.Write(prefix(salt, h.Ledger, h.To)); err != nil {
		return err
	}
	plain, err := age.Encrypt(w, slices.Collect(maps.Values(to))...)
	if err != nil {
		return err
	}
	if _, err := plain.Write(body); err != nil {
		return err
	}
	for i, f := range files {
		data, err := f.Read()
		if err != nil {
			return fmt.Errorf("%s: %w", f.Name, err)
		}
		h.Files[i] = describe(f.Name, data)
		if err := checkFile(h.Files[i], total); err != nil {
			return err
		}
		if _, err := plain.Write(data); err != nil {
			return err
		}
		total += h.Files[i].Size
	}
	tail, err := json.Marshal(h)
	if err != nil {
		return err
	}
	if len(tail) > headerBytesMax {
		return fault.New(TooLarge, "", "the names of its files are too long")
	}
	tail = binary.BigEndian.AppendUint32(append(tail, id.subkey.Sign(sign.PAE(envelopeType, tail))...), uint32(len(tail)))
	total += int64(len(tail))
	if _, err := plain.Write(append(make([]byte, padded(total)-total), tail...)); err != nil {
		return err
	}
	return plain.Close()
}

// source remembers a failure to read, so that a broken connection is not reported as tampering.
type source struct {
	io.ReaderAt
	err error
}

func (s *source) ReadAt(p []byte, offset int64) (int, error) {
	n, err := s.ReaderAt.ReadAt(p, offset)
	if err != nil && err != io.EOF {
		s.err = err
	}
	return n, err
}

func (s *source) failure(why string) error {
	if err := s.err; err != nil {
		s.err = nil
		return err
	}
	return altered(why)
}

// envelope is decrypted, and signed by the subkey in its header. Whose that is has not been checked.
type envelope struct {
	header
	source *source
	plain  io.ReaderAt
}

func unseal(r io.ReaderAt, size int64, id ledger.LedgerID, me ledger.PartyID, keys []age.Identity) (*envelope, error) {
	if size < 0 || size > contract.MailObjectBytesMax {
		return nil, fault.New(TooLarge, "", "it is larger than %d MiB", contract.MailObjectBytesMax>>20)
	}
	e := &envelope{source: &source{ReaderAt: r}}
	start := make([]byte, prefixBytes)
	if n, _ := io.NewSectionReader(e.source, 0, size).ReadAt(start, 0); n < prefixBytes || !bytes.HasPrefix(start, []byte(magic)) {
		return nil, e.source.failure("it does not begin as a file from this program does")
	}
	mine := bytes.Equal(start, prefix(start[len(magic):][:saltBytes], id[:], me[:]))
	wrongReceiver := fault.New(WrongReceiver, "", "it is addressed to another business, or belongs to another ledger")
	size -= int64(prefixBytes)
	plain, size, err := age.DecryptReaderAt(io.NewSectionReader(e.source, int64(prefixBytes), size), size, keys...)
	if _, noKey := errors.AsType[*age.NoIdentityMatchError](err); noKey {
		if !mine {
			return nil, wrongReceiver
		}
		return nil, fault.New(Unreadable, "", "it was sealed for other computers of this business, or for your key, which is locked")
	}
	if err != nil {
		return nil, e.source.failure("it does not decrypt")
	}
	e.plain = plain
	if err := e.readHeader(size); err != nil {
		return nil, err
	}
	if !bytes.Equal(e.Ledger, id[:]) || !bytes.Equal(e.To, me[:]) {
		return nil, wrongReceiver
	}
	if !mine {
		return nil, altered("its address was changed")
	}
	return e, nil
}

func (e *envelope) read(offset, size int64) ([]byte, error) {
	if offset < 0 {
		return nil, altered("it is too short")
	}
	data := make([]byte, size)
	if size == 0 {
		return data, nil
	}
	if n, _ := e.plain.ReadAt(data, offset); n < len(data) {
		return nil, e.source.failure("it does not decrypt")
	}
	return data, nil
}

func (e *envelope) readHeader(size int64) error {
	tail, err := e.read(size-tailBytes, tailBytes)
	if err != nil {
		return err
	}
	length := int64(binary.BigEndian.Uint32(tail[sign.SignatureSize:]))
	if length > headerBytesMax {
		return fault.New(TooLarge, "", "its list of files is too long")
	}
	size -= tailBytes + length
	encoded, err := e.read(size, length)
	if err != nil {
		return err
	}
	if bytes.Count(encoded, []byte(",")) > 16*FilesMax { // before decoding allocates for each element
		return fault.New(TooLarge, "", "its list of files is too long")
	}
	if json.Unmarshal(encoded, &e.header) != nil || len(e.From) != len(ledger.PartyID{}) || e.Certificate.Subkey.IsZero() {
		return altered("its list of contents cannot be read")
	}
	if sign.Verify(e.Certificate.Subkey, sign.PAE(envelopeType, encoded), tail[:sign.SignatureSize]) != nil {
		return altered("its signature does not match")
	}
	total, err := e.check()
	if err == nil && total > size {
		return altered("it is shorter than its list of contents says")
	}
	return err
}

func (e *envelope) part(offset int64, f FileInfo) ([]byte, error) {
	data, err := e.read(offset, f.Size)
	if err == nil && !bytes.Equal(describe("", data).SHA256, f.SHA256) {
		return nil, altered("its contents are not those that were signed")
	}
	return data, err
}
