package proof

import (
	"context"

	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/node/client"
)

// NodeSource returns an audit's source for the one node that c connects to.
func NodeSource(c *client.Client, address string) audit.Source {
	return &nodeSource{client: c, address: address}
}

// nodeSource is one node. It answers from what it has applied itself: an audit
// wants this node's ledger, not the leader's.
type nodeSource struct {
	client  *client.Client
	address string
	unread  uint64 // the entry at which the node gave none last; 0 if it did
}

func (s *nodeSource) Name() string { return "node " + s.address }

// Head gives none while the node gives no entries: everybody may have its heads, and an
// audit that goes on would take a node with nothing new for one that it has read.
func (s *nodeSource) Head(ctx context.Context) (audit.TreeHead, error) {
	if s.unread != 0 {
		if err := s.Entries(ctx, s.unread, s.unread+1, func([]byte) error { return nil }); err != nil {
			return audit.TreeHead{}, err
		}
	}
	head, err := s.client.TreeHead(ctx, 0, client.Stale)
	return audit.TreeHead{Size: head.Size, Root: head.Root}, err
}

func (s *nodeSource) Checkpoint(ctx context.Context) (final, own []byte, err error) {
	return s.client.SignedHeads(ctx)
}

func (s *nodeSource) Entries(ctx context.Context, from, to uint64, yield func([]byte) error) error {
	judged := false
	err := s.client.Entries(ctx, from, to, func(_ uint64, entry []byte) error {
		err := yield(entry)
		judged = err != nil
		return err
	})
	s.unread = 0
	if err != nil && !judged {
		s.unread = max(from, 1)
	}
	return err
}
