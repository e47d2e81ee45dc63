package advisory

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/sign"
)

const (
	// Magic begins a file of lists.
	Magic = "custody-advisories/v1\n"
	// Extension ends the name of such a file. The lists for ring.custody are in ring.advisories.
	Extension = ".advisories"
	// BytesMax bounds a file.
	BytesMax = 32 << 20

	signaturesMax = 64
)

// Signed is a list with the signatures of nodes over its payload.
type Signed struct {
	List
	Signatures []bundle.Signature // ascending by node
}

// Lists are lists by their item. An item without one is not known to be free of advisories.
type Lists map[ledger.ItemID]Signed

// Encode returns the file that holds the lists.
func (l Lists) Encode() ([]byte, error) {
	items := make([]ledger.ItemID, 0, len(l))
	for item := range l {
		items = append(items, item)
	}
	slices.SortFunc(items, func(a, b ledger.ItemID) int { return bytes.Compare(a[:], b[:]) })
	b := binary.BigEndian.AppendUint32([]byte(Magic), uint32(len(items)))
	for _, item := range items {
		s := l[item]
		if s.Item != item || len(s.Signatures) == 0 || len(s.Signatures) > signaturesMax {
			return nil, fmt.Errorf("%w: the list for item %s is of item %s and has %d signatures", ErrFormat, item, s.Item, len(s.Signatures))
		}
		payload := s.Payload()
		b = append(binary.BigEndian.AppendUint32(b, uint32(len(payload))), payload...)
		b = append(b, byte(len(s.Signatures)))
		for _, signature := range s.Signatures {
			b = append(append(b, signature.Node), signature.Bytes[:]...)
		}
	}
	if len(b) > BytesMax {
		return nil, fmt.Errorf("%w: %d lists take more than %d bytes", ErrFormat, len(items), BytesMax)
	}
	return b, nil
}

// ParseFile reads exactly what Encode writes. It checks no signature.
func ParseFile(file []byte) (Lists, error) {
	r := reader{rest: file}
	r.require(len(file) <= BytesMax, "the file has more than %d bytes", BytesMax)
	r.require(bytes.HasPrefix(file, []byte(Magic)), "the file does not begin with %q", Magic)
	r.take(len(Magic))
	lists := Lists{}
	var last ledger.ItemID
	for i, count := uint64(0), r.number(4); i < count; i++ {
		payload := r.take(int(r.number(4)))
		if r.err != nil {
			break
		}
		list, err := ParseList(payload)
		if err != nil {
			return nil, fmt.Errorf("list %d: %w", i+1, err)
		}
		r.require(i == 0 || bytes.Compare(last[:], list.Item[:]) < 0, "list %d is repeated or out of order", i+1)
		signed, n := Signed{List: list}, int(r.uint8())
		r.require(n >= 1 && n <= signaturesMax, "list %d has %d signatures", i+1, n)
		for range n {
			signature := bundle.Signature{Node: r.uint8()}
			copy(signature.Bytes[:], r.take(len(signature.Bytes)))
			signed.Signatures = append(signed.Signatures, signature)
		}
		lists[list.Item], last = signed, list.Item
	}
	if err := r.end(); err != nil {
		return nil, err
	}
	return lists, nil
}

// Verify returns the lists that a file has for the subjects of a verified bundle. Each is signed by a quorum under
// the trust that the bundle was verified with, is about the subject as the bundle leaves it, and is no older than the
// bundle. Lists of other items are ignored. A subject for which the file has no list is missing from the result.
func Verify(file []byte, report *bundle.Report) (Lists, error) {
	all, err := ParseFile(file)
	if err != nil {
		return nil, err
	}
	lists := Lists{}
	for _, item := range report.Items {
		signed, ok := all[item.ID]
		if !ok {
			continue
		}
		if err := signed.fits(report, item); err != nil {
			return nil, fmt.Errorf("the advisory list of item %s: %w", item.ID, err)
		}
		lists[item.ID] = signed
	}
	return lists, nil
}

func (s Signed) fits(report *bundle.Report, item bundle.Item) error {
	switch head := report.Checkpoint; {
	case s.Ledger != report.Ledger:
		return fmt.Errorf("it is of ledger %s, the bundle of ledger %s", s.Ledger, report.Ledger)
	case s.CutOff != item.LastIndex:
		return fmt.Errorf("it is about the item as of entry %d, the bundle as of entry %d; get both again", s.CutOff, item.LastIndex)
	case s.Size < head.Size:
		return fmt.Errorf("it is older than the bundle (%d entries against %d); get both again", s.Size, head.Size)
	case s.Size == head.Size && s.Root != head.Root:
		return fmt.Errorf("it has another root at size %d than the bundle", s.Size)
	}
	return report.CheckQuorum(sign.AdvisoriesPayloadType, s.Payload(), s.Signatures)
}
