package advisory

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/merkle"
)

const (
	// Version is that of the algorithm which decides what a list contains.
	Version = 1
	// PerKindMax bounds the advisories of one kind with the scope Own in a list. The earliest are kept.
	PerKindMax = 32
)

// ErrFormat is wrapped by every error about the bytes of a list or a file.
var ErrFormat = errors.New("not a valid advisory list")

// List is everything that speaks against one item in the ledger of a final size. It names no node and no reader,
// so all nodes sign the same bytes.
type List struct {
	Version uint8
	Ledger  ledger.LedgerID
	Item    ledger.ItemID
	// CutOff is an entry on the item: the list is about the goods as they were then, with the parts that they had.
	// What was said of those goods later counts, up to Size.
	CutOff     uint64
	Size       uint64
	Root       merkle.Hash
	At         uint64     // recorded time of entry Size-1, unix milliseconds
	Advisories []Advisory // in the order of Compare, each once
}

// Red reports whether any advisory counts against the goods themselves.
func (l List) Red() bool { return slices.ContainsFunc(l.Advisories, Advisory.Red) }

// Compare orders advisories by their bytes: by scope, then by kind. The order says nothing about time.
func Compare(a, b Advisory) int { return bytes.Compare(a.Append(nil), b.Append(nil)) }

// Append appends the bytes that an advisory has in a list.
func (a Advisory) Append(b []byte) []byte {
	b = append(b, byte(a.Scope), byte(a.Kind))
	b = append(append(b, byte(len(a.Finding))), a.Finding...)
	b = append(append(b, byte(len(a.Detail))), a.Detail...)
	return append(append(b, a.Document[:]...), a.Handle[:]...)
}

// Payload returns the bytes that are signed under sign.AdvisoriesPayloadType.
func (l List) Payload() []byte {
	b := append(make([]byte, 0, 128), l.Version)
	b = append(append(b, l.Ledger[:]...), l.Item[:]...)
	b = binary.BigEndian.AppendUint64(b, l.CutOff)
	b = binary.BigEndian.AppendUint64(b, l.Size)
	b = append(b, l.Root[:]...)
	b = binary.BigEndian.AppendUint64(b, l.At)
	b = append(b, byte(len(l.Advisories)))
	for _, a := range l.Advisories {
		b = a.Append(b)
	}
	return b
}

// ParseList reads exactly what Payload writes.
func ParseList(payload []byte) (List, error) {
	r := reader{rest: payload}
	l := List{Version: r.uint8()}
	r.require(l.Version == Version, "it is of version %d, this release knows version %d", l.Version, Version)
	copy(l.Ledger[:], r.take(len(l.Ledger)))
	copy(l.Item[:], r.take(len(l.Item)))
	l.CutOff, l.Size = r.uint64(), r.uint64()
	copy(l.Root[:], r.take(len(l.Root)))
	l.At = r.uint64()
	r.require(l.CutOff < l.Size, "its cut-off is entry %d of a ledger of %d", l.CutOff, l.Size)
	for i := range int(r.uint8()) {
		a := r.advisory()
		r.require(i == 0 || Compare(l.Advisories[i-1], a) < 0, "advisory %d is repeated or out of order", i+1)
		l.Advisories = append(l.Advisories, a)
	}
	if err := r.end(); err != nil {
		return List{}, err
	}
	return l, nil
}

// Parse reads exactly what Advisory.Append writes.
func Parse(b []byte) (Advisory, error) {
	r := reader{rest: b}
	a := r.advisory()
	if err := r.end(); err != nil {
		return Advisory{}, err
	}
	return a, nil
}

// reader keeps the first problem of what it reads, and returns zeros after it.
type reader struct {
	rest []byte
	err  error
}

func (r *reader) require(ok bool, format string, args ...any) {
	if !ok && r.err == nil {
		r.err = fmt.Errorf("%w: %s", ErrFormat, fmt.Sprintf(format, args...))
	}
}

func (r *reader) take(n int) []byte {
	if r.require(n >= 0 && n <= len(r.rest), "it is cut short"); r.err != nil {
		return nil
	}
	b := r.rest[:n:n]
	r.rest = r.rest[n:]
	return b
}

func (r *reader) number(size int) (n uint64) {
	for _, b := range r.take(size) {
		n = n<<8 | uint64(b)
	}
	return n
}

func (r *reader) uint8() uint8   { return uint8(r.number(1)) }
func (r *reader) uint64() uint64 { return r.number(8) }

func (r *reader) text() string {
	s := string(r.take(int(r.uint8())))
	r.require(utf8.ValidString(s) && !strings.ContainsFunc(s, unicode.IsControl), "%.40q is not printable text", s)
	return s
}

func (r *reader) advisory() Advisory {
	a := Advisory{Scope: Scope(r.uint8()), Kind: Kind(r.uint8())}
	r.require(a.Scope >= Own && a.Scope <= BehindMelt, "unknown scope %d", a.Scope)
	r.require(a.Kind >= Withdrawn && a.Kind <= Reused, "unknown kind %d", a.Kind)
	a.Finding, a.Detail = Finding(r.text()), r.text()
	copy(a.Document[:], r.take(len(a.Document)))
	copy(a.Handle[:], r.take(len(a.Handle)))
	return a
}

func (r *reader) end() error {
	r.require(len(r.rest) == 0, "%d bytes follow its end", len(r.rest))
	return r.err
}
