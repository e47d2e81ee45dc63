package node

import (
	"fmt"
	"testing"
)

// TestNodeMoves: a node that comes back at another address is found by the others and by
// clients without anybody's configuration, also after they were restarted.
func TestNodeMoves(t *testing.T) {
	t.Parallel()
	c := serve(t)
	moved, other := c.members[2], c.members[0]
	c.stop(moved)
	peer, client := freeAddress(t), freeAddress(t)
	moved.config.PeerListen, moved.config.ClientListen = peer, client
	moved.config.PeerAddress, moved.config.ClientAddress = peer, client
	c.start(moved)
	c.awaitReady(moved)
	knows := func() {
		t.Helper()
		eventually(t, func() error {
			at, err := other.running.peers.book.Peer(moved.id())
			if told := other.running.peers.book.Client(moved.id()); err != nil || at != peer || told != client {
				return fmt.Errorf("nodes reach it at %s, clients at %s: %v", at, told, err)
			}
			return nil
		})
	}
	knows()
	c.stop(other)
	c.start(other)
	if at, err := other.running.peers.book.Peer(moved.id()); err != nil || at != peer {
		t.Errorf("after a restart: %s, %v", at, err)
	}
	c.awaitReady(other)
}
