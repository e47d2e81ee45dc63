package summaries

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"sync"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
)

const (
	// cacheBytesMax bounds the estimated memory of a cache.
	cacheBytesMax = 16 << 20
	// computedBytes is about the memory of an empty computation.
	computedBytes = 512
)

// computed is the answer to a request under one head. A cached one is never modified.
type computed struct {
	head    signed.Head
	results []Result
	inputs  *inputs
}

func (c *computed) size() int {
	n := computedBytes + c.inputs.bytes + len(c.inputs.items)*len(ledger.ItemID{})
	for _, r := range c.results {
		n += cap(r.Payload)
	}
	return n
}

// refresh returns the answer to c's request under the head of s. It computes the bodies only if c is nil, or their
// inputs may have changed. The payloads are not those of c.
func (c *computed) refresh(ctx context.Context, s Source, subjects []signed.Subject) (*computed, error) {
	if c != nil && c.head == s.Head {
		return &computed{c.head, cloneResults(c.results), c.inputs}, nil
	}
	if c == nil || c.head.Size >= s.Head.Size {
		return s.compute(ctx, subjects)
	}
	switch unchanged, err := c.inputs.unchanged(ctx, s, c.head.Size); {
	case err != nil:
		return nil, err
	case !unchanged:
		return s.compute(ctx, subjects)
	}
	results := cloneResults(c.results)
	for i, r := range results {
		head := s.Head
		head.Version, head.Subject = r.Payload[0], subjects[i]
		if _, err := binary.Encode(r.Payload, binary.BigEndian, head); err != nil {
			return nil, err
		}
	}
	return &computed{s.Head, results, c.inputs}, nil
}

func cloneResults(results []Result) []Result {
	clones := make([]Result, len(results))
	for i, r := range results {
		clones[i] = Result{bytes.Clone(r.Payload), r.Withheld}
	}
	return clones
}

// requestID is the hash of a version and a list of subjects.
type requestID [sha256.Size]byte

func requestOf(version uint8, subjects []signed.Subject) requestID {
	b := []byte{version}
	for _, s := range subjects {
		b = fmt.Appendln(append(b, s.Item[:]...), s.CutOff, s.Portion)
	}
	return sha256.Sum256(b)
}

// cache keeps the last answers to requests on the final entries of one ledger. It is safe for concurrent use.
type cache struct {
	mu      sync.Mutex
	answers map[requestID]*computed
	bytes   int
}

func (c *cache) get(id requestID) *computed {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.answers[id]
}

// put drops random answers to make room: by age, a stock list that does not quite fit would lose all of its own.
func (c *cache) put(id requestID, answer *computed) {
	size := answer.size()
	if size > cacheBytesMax {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.drop(id)
	for other := range c.answers {
		if c.bytes+size <= cacheBytesMax {
			break
		}
		c.drop(other)
	}
	if c.answers == nil {
		c.answers = map[requestID]*computed{}
	}
	c.answers[id] = answer
	c.bytes += size
}

func (c *cache) drop(id requestID) {
	if old := c.answers[id]; old != nil {
		c.bytes -= old.size()
		delete(c.answers, id)
	}
}
