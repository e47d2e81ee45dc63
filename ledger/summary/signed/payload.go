// Package signed is the format of the summaries that nodes sign (SPEC.md, section 22).
//
// A signed summary tells a reader who lacks the entries what is true of an item, on the word of a quorum.
package signed

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"sync"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

const (
	// Version is the first version of the algorithm and of the body. It lacks late news.
	Version = 1
	// Version2 adds what was learned upstream after goods moved on (SPEC.md, section 24).
	Version2 = 2
	// Version3 adds the laboratory reports on single stones (SPEC.md, section 25).
	Version3 = 3
	// Version4 adds the makers of bars, and corrects several rules (SPEC.md, section 26).
	Version4 = 4
	// VersionNewest is the newest version that this release knows.
	VersionNewest = Version4
	// PayloadType is the DSSE payload type under which nodes sign every version.
	PayloadType = "application/vnd.custody.summary.v1"
	// PayloadBytesMax bounds one payload.
	PayloadBytesMax = 1 << 20
)

var (
	// ErrFormat is wrapped by errors about the bytes of a summary or a file.
	ErrFormat = errors.New("not a valid summary")
	// ErrVersion means that a summary needs a newer release.
	ErrVersion = errors.New("the summary is of a version that this release does not know; install a newer one")
	// ErrTooLarge means that a payload or a file would exceed its limit.
	ErrTooLarge = errors.New("too large for a summary")
)

// Subject says which goods a summary is about.
type Subject struct {
	Item ledger.ItemID
	// CutOff is the entry after which the goods are described. Later news of them counts.
	CutOff uint64
	// Portion means that CutOff is an offer of a part of the item, and that the summary is about that part.
	Portion bool
}

// Head is the start of a payload. Its fields are encoded in this order, big-endian.
type Head struct {
	Version uint8
	Ledger  ledger.LedgerID
	Subject
	Size uint64
	Root merkle.Hash
	At   uint64 // recorded time of entry Size-1, in Unix milliseconds
}

// Summary is a parsed payload with its signatures.
type Summary struct {
	Head
	Body       *summary.Summary
	Payload    []byte
	Signatures []bundle.Signature // ascending by node
}

// Compute returns the payload for a subject of a graph that was built with provenance.Reading.Advise and Late. The
// payload's version is the graph's edition.
func Compute(g *provenance.Graph, root merkle.Hash, subject Subject) ([]byte, error) {
	return ComputeWith(&summary.Cache{}, g, root, subject)
}

// ComputeWith is Compute with a cache that the subjects of one graph share.
func ComputeWith(cache *summary.Cache, g *provenance.Graph, root merkle.Hash, subject Subject) ([]byte, error) {
	item, err := g.AsOf(subject.Item, subject.CutOff, subject.Portion)
	if err != nil {
		return nil, err
	}
	body := cache.Disclose(item)
	return Encode(HeadOf(g, root, subject, body), body)
}

// HeadOf returns the head for the summary of a subject of a graph.
func HeadOf(g *provenance.Graph, root merkle.Hash, subject Subject, body *summary.Summary) Head {
	return Head{VersionOf(body), g.Ledger, subject, g.Size, root, g.Time}
}

// VersionOf returns the version of a body.
func VersionOf(body *summary.Summary) uint8 {
	switch {
	case !body.LateNews:
		return Version
	case !body.ListsReports:
		return Version2
	case !body.ListsMakers:
		return Version3
	}
	return Version4
}

// OldestVersion returns the lowest version of some summaries, or 0 if there are none.
func OldestVersion(summaries []*Summary) (oldest uint8) {
	for _, s := range summaries {
		if oldest == 0 || s.Version < oldest {
			oldest = s.Version
		}
	}
	return oldest
}

// Encode returns a payload.
func Encode(head Head, body *summary.Summary) ([]byte, error) {
	payload, err := binary.Append(make([]byte, 0, 1024), binary.BigEndian, head)
	if err != nil {
		return nil, err
	}
	payload = bodyLayout().append(payload, reflect.ValueOf(pack(*body)))
	if len(payload) > PayloadBytesMax {
		return nil, fmt.Errorf("item %s: %w: %d bytes, at most %d", head.Item, ErrTooLarge, len(payload), PayloadBytesMax)
	}
	return payload, nil
}

// Parse reads exactly what Encode writes. The result has no signatures, and shares the payload.
func Parse(payload []byte) (*Summary, error) {
	if len(payload) > 0 && payload[0] > VersionNewest {
		return nil, ErrVersion
	}
	s := &Summary{Payload: payload}
	if err := s.decode(); err != nil {
		return nil, fmt.Errorf("%w: %v", ErrFormat, err)
	}
	return s, nil
}

func (s *Summary) decode() error {
	n, err := binary.Decode(s.Payload, binary.BigEndian, &s.Head)
	if err != nil || s.Version == 0 || len(s.Payload) > PayloadBytesMax {
		return errors.New("its length or version is wrong")
	}
	if err := s.decodeBody(s.Payload[n:]); err != nil {
		return err
	}
	if again, _ := Encode(s.Head, s.Body); !bytes.Equal(again, s.Payload) {
		return errNotCanonical
	}
	return s.validate()
}

func (s *Summary) decodeBody(body []byte) error {
	if err := bodyLayout().decode(body, reflect.ValueOf(&s.Body).Elem(), 1); err != nil {
		return err
	}
	return unpack(s.Body)
}

// WithoutBody returns a copy of a parsed summary that takes a tenth of the memory.
func (s *Summary) WithoutBody() *Summary {
	return &Summary{Head: s.Head, Payload: s.Payload, Signatures: s.Signatures}
}

// WithBody undoes WithoutBody in a copy. It returns a summary that has its Body as it is.
func (s *Summary) WithBody() *Summary {
	if s.Body != nil {
		return s
	}
	whole := *s
	if err := whole.decodeBody(s.Payload[headBytes():]); err != nil {
		panic("signed: the payload of a parsed summary was changed: " + err.Error())
	}
	return &whole
}

var headBytes = sync.OnceValue(func() int { return binary.Size(Head{}) })

func (s *Summary) validate() error {
	if s.CutOff >= s.Size {
		return fmt.Errorf("its cut-off is entry %d of a ledger of %d", s.CutOff, s.Size)
	}
	if s.Body.Status == 0 || len(s.Body.Parts) == 0 {
		return errors.New("it has no status or no part")
	}
	hasLaterFields := s.Version < Version2 && hasLateFields(s.Body) ||
		s.Version < Version3 && (s.Body.ListsReports || s.Body.HasReports()) ||
		s.Version < Version4 && (s.Body.ListsMakers || hasOrigin(s.Body, func(o summary.Origin) bool { return len(o.Makers) > 0 }))
	if s.Version != VersionOf(s.Body) || hasLaterFields {
		return fmt.Errorf("its body is not of version %d", s.Version)
	}
	for i, c := range s.Body.Concerns {
		if c.Code == "" || c.Rank == 0 || c.Part < 0 || c.Part > len(s.Body.Parts) {
			return fmt.Errorf("concern %d has no code, no rank, or an unknown part", i+1)
		}
	}
	return nil
}

// hasLateFields reports whether a body has a field of version 2.
func hasLateFields(s *summary.Summary) bool {
	return slices.ContainsFunc(s.Concerns, func(c summary.Concern) bool { return c.Via != "" }) || hasOrigin(s, summary.Origin.HasLateNews)
}

// hasOrigin reports whether any origin of a body passes a test. Former origins count too.
func hasOrigin(s *summary.Summary, test func(summary.Origin) bool) bool {
	var passes func(summary.Origin) bool
	passes = func(o summary.Origin) bool {
		return test(o) || slices.ContainsFunc(o.Former, func(f summary.Former) bool { return passes(f.Origin) })
	}
	return slices.ContainsFunc(s.Parts, func(p summary.Part) bool { return slices.ContainsFunc(p.Origins, passes) })
}
