package summaries

import (
	"bytes"
	"sync"

	"github.com/custodyledger/custodyledger/ledger/summary/signed"
)

// cacheBytesMax bounds the cached payloads.
const cacheBytesMax = 16 << 20

// cache keeps payloads under the last head, since any later entry may change any summary.
type cache struct {
	mu       sync.Mutex
	head     signed.Head
	payloads map[signed.Subject][]byte
	bytes    int
}

// get returns nil unless it has every subject. The payloads are copies.
func (c *cache) get(head signed.Head, subjects []signed.Subject) (payloads [][]byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, subject := range subjects {
		if head != c.head || c.payloads[subject] == nil {
			return nil
		}
		payloads = append(payloads, bytes.Clone(c.payloads[subject]))
	}
	return payloads
}

func (c *cache) put(head signed.Head, subjects []signed.Subject, payloads [][]byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for i, payload := range payloads {
		if head != c.head || c.bytes+len(payload) > cacheBytesMax {
			c.head = head
			c.payloads = map[signed.Subject][]byte{}
			c.bytes = 0
		}
		c.payloads[subjects[i]] = bytes.Clone(payload)
		c.bytes += len(payload)
	}
}
