package demo

import (
	"bytes"
	"context"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/node/client"
)

// compare reads all entries of all nodes up to a head. It fails unless every
// node has the same bytes, no event stands twice, and every acknowledged event
// stands where its receipt says.
func (p *play) compare(ctx context.Context, head client.TreeHead) {
	nodes := p.net.Nodes()
	first := entriesOf(ctx, must(nodes[0].Client()), head.Size)
	for _, node := range nodes[1:] {
		for index, entry := range entriesOf(ctx, must(node.Client()), head.Size) {
			if !bytes.Equal(entry, first[index]) {
				failf("entry %d differs on nodes %s and %s", index, node.Member.Node, nodes[0].Member.Node)
			}
		}
	}
	p.findAcknowledged(first)
}

func entriesOf(ctx context.Context, c *client.Client, size uint64) (entries [][]byte) {
	check(c.Entries(ctx, 0, size, func(_ uint64, entry []byte) error {
		entries = append(entries, entry)
		return nil
	}))
	if uint64(len(entries)) != size {
		failf("%v has %d entries, expected %d", c.Addresses(), len(entries), size)
	}
	return entries
}

// findAcknowledged looks every receipt up in the entries.
func (p *play) findAcknowledged(entries [][]byte) {
	at := make(map[ledger.EventID]uint64, len(entries))
	for index, b := range entries[1:] {
		entry := must(ledger.DecodeEntry(b))
		id := entry.Signed.ID()
		if other, twice := at[id]; twice {
			failf("event %s stands in entry %d and again in entry %d", id, other, entry.Index)
		}
		at[id] = uint64(index) + 1
	}
	for id, receipt := range p.acknowledged {
		index, found := at[id]
		switch {
		case !found:
			failf("event %s was acknowledged as entry %d and is not in the ledger", id, receipt.Index)
		case index != receipt.Index || merkle.LeafHash(entries[index]) != receipt.Leaf:
			failf("event %s was acknowledged as entry %d and stands in entry %d", id, receipt.Index, index)
		}
	}
}
