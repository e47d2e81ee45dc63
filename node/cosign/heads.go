package cosign

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/ledger/merkle"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// treeHead is a size and a root. The zero value is no head, which every ledger contains.
type treeHead struct {
	size uint64
	root merkle.Hash
}

// heads has the head that this node shows, and what it knows of the heads of its peers. It is safe for concurrent use.
//
// One mutex orders all of it, which the comparison relies on: a node notes a question before it reads its own head for
// the answer, and it shows a head before it reads what it has heard. Of two nodes that sign at the same time, at least
// one therefore sees the other's head, even if only one question gets through.
type heads struct {
	cluster uint32 // the Raft cluster in which this process runs

	mu    sync.Mutex
	shown treeHead
	peers map[string]peerHead
}

// peerHead is what a node knows of one peer.
type peerHead struct {
	head treeHead
	// changes counts the replacements of head.
	changes uint64
	// blocksSince is when the peer's heads began to keep this node from cosigning; zero if they do not.
	blocksSince time.Time
}

func (h *heads) init(cluster uint32, stored treeHead) {
	h.cluster, h.shown, h.peers = cluster, stored, map[string]peerHead{}
}

// show makes a stored head the one that peers see, unless they see a larger one.
func (h *heads) show(head treeHead) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if head.size >= h.shown.size {
		h.shown = head
	}
}

// own returns this node's head for a question or an answer.
func (h *heads) own() *custodyv1.ShownHead {
	h.mu.Lock()
	defer h.mu.Unlock()
	head := h.shown
	return &custodyv1.ShownHead{Cluster: h.cluster, Size: head.size, Root: head.root[:]}
}

// read returns the head in a peer's message. A head of an earlier cluster, or a malformed one, counts as none.
func (h *heads) read(shown *custodyv1.ShownHead) treeHead {
	if shown.GetCluster() < h.cluster || len(shown.GetRoot()) != merkle.HashSize {
		return treeHead{}
	}
	return treeHead{shown.Size, merkle.Hash(shown.Root)}
}

// noteQuestion keeps the head that came with a peer's question. Questions may overtake each other, and an honest
// node's heads only grow, so the larger head stays.
func (h *heads) noteQuestion(node string, shown *custodyv1.ShownHead) {
	head := h.read(shown)
	h.update(node, func(peer *peerHead) {
		if head.size > peer.head.size {
			peer.replace(head)
		}
	})
}

// noteAnswer keeps the head with which a peer has answered. before is what was known when the question was sent.
// An answer that no other head has overtaken is the peer's last word, even if it is smaller, as it is after a rejoin.
func (h *heads) noteAnswer(node string, head treeHead, before peerHead) {
	h.update(node, func(peer *peerHead) {
		if head.size > peer.head.size || peer.changes == before.changes {
			peer.replace(head)
		}
	})
}

func (p *peerHead) replace(head treeHead) {
	if head != p.head {
		p.head = head
		p.changes++
	}
}

// setBlocking records whether a peer's head blocks signing, and returns for how long the peer's heads have done so.
func (h *heads) setBlocking(node string, blocks bool) (lasted time.Duration) {
	h.update(node, func(peer *peerHead) {
		switch {
		case !blocks:
			peer.blocksSince = time.Time{}
		case peer.blocksSince.IsZero():
			peer.blocksSince = time.Now()
		default:
			lasted = time.Since(peer.blocksSince)
		}
	})
	return lasted
}

// blockers returns the peers whose heads blocked signing when they were last judged.
func (h *heads) blockers() []string {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.DeleteFunc(slices.Sorted(maps.Keys(h.peers)), func(node string) bool { return h.peers[node].blocksSince.IsZero() })
}

func (h *heads) of(node string) peerHead {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.peers[node]
}

func (h *heads) update(node string, change func(*peerHead)) {
	h.mu.Lock()
	defer h.mu.Unlock()
	peer := h.peers[node]
	change(&peer)
	h.peers[node] = peer
}
