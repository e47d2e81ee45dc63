package client

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// TreeHead is a size of the ledger with its Merkle root, as supplied by one node without proof.
type TreeHead struct {
	Size       uint64
	Root       merkle.Hash
	RecordedAt uint64 // of entry Size-1, unix milliseconds
	Node       string // address of the node that said so
}

// TreeHead returns the ledger's Merkle root at a size. A size of 0 means the current size. For a signed root, use
// [Client.Final].
func (c *Client) TreeHead(ctx context.Context, size uint64, consistency Consistency) (TreeHead, error) {
	var head TreeHead
	_, err := c.with(ctx, asking, func(ctx context.Context, n *node) error {
		response, err := n.audit.GetTreeHead(ctx, &custodyv1.GetTreeHeadRequest{Size: size, Consistency: consistency.message()})
		if err != nil {
			return err
		}
		message := response.Head
		if message.GetSize() == 0 || size != 0 && message.GetSize() != size || len(message.GetRoot()) != merkle.HashSize {
			return n.tampered("a tree head of size %d with a root of %d bytes, asked was size %d", message.GetSize(), len(message.GetRoot()), size)
		}
		head = TreeHead{Size: message.Size, Root: merkle.Hash(message.Root), RecordedAt: message.TimeMs, Node: n.address}
		return nil
	})
	return head, err
}

// Entries calls handle with the bytes of each entry whose index is at least from and less than to, in order. If to
// is 0, it reads up to the ledger's size at the start of the call. The caller must be allowed to see the entries.
//
// The entries are not verified, because this call is the input of an audit. If a node fails, another node continues
// with the next entry. The handler may keep the slice. If the handler returns an error, Entries stops and returns
// that error unchanged.
func (c *Client) Entries(ctx context.Context, from, to uint64, handle func(index uint64, entry []byte) error) error {
	return c.entries(ctx, from, to, func(_ *node, index uint64, entry []byte) error { return handle(index, entry) })
}

func (c *Client) entries(ctx context.Context, from, to uint64, handle func(n *node, index uint64, entry []byte) error) error {
	if to == 0 {
		head, err := c.TreeHead(ctx, 0, Linearizable)
		if err != nil {
			return err
		}
		to = head.Size
	}
	next := from
	return c.follow(ctx, func() uint64 { return next }, func(ctx context.Context, n *node) error {
		if next >= to {
			return nil
		}
		ctx, cancel := context.WithCancelCause(ctx)
		defer cancel(nil)
		silence := time.AfterFunc(c.attempt, func() { cancel(errSilent) })
		defer silence.Stop()
		stream, err := n.audit.Entries(ctx, &custodyv1.EntriesRequest{From: next, To: to})
		if err != nil {
			return err
		}
		for {
			response, err := stream.Recv()
			if errors.Is(err, io.EOF) && next == to {
				return nil
			}
			if errors.Is(err, io.EOF) {
				return n.tamperedAt(next, "the stream of entries [%d, %d) ends here", from, to)
			}
			if err != nil && errors.Is(context.Cause(ctx), errSilent) {
				return errSilent
			}
			if err != nil {
				return err
			}
			if len(response.Entries) == 0 && response.From == next {
				continue // empty messages must not keep a stream alive
			}
			silence.Stop()
			if response.From != next || uint64(len(response.Entries)) > to-next {
				return n.tamperedAt(response.From, "%d entries from %d, due was %d of [%d, %d)", len(response.Entries), response.From, next, from, to)
			}
			for _, entry := range response.Entries {
				if err := handle(n, next, entry); err != nil {
					return &handlerError{err}
				}
				next++
			}
			silence.Reset(c.attempt)
		}
	})
}

// Entry fetches and decodes one entry, and verifies the signatures of its event. That does not prove that the entry
// is in the ledger; see [Client.Inclusion].
func (c *Client) Entry(ctx context.Context, index uint64) (Entry, error) {
	entry, _, err := c.entry(ctx, index)
	return entry, err
}

func (c *Client) entry(ctx context.Context, index uint64) (entry Entry, from *node, err error) {
	ctx = context.WithValue(ctx, atNodeKey{}, true) // one entry alone does not show that it is in the ledger
	err = c.entries(ctx, index, index+1, func(n *node, index uint64, b []byte) (err error) {
		from = n
		entry, err = c.decodeEntry(n, &custodyv1.RawEntry{Index: index, Entry: b})
		return err
	})
	return entry, from, err
}

// InclusionProof shows that Leaf is the hash of entry Index in the tree that has Size entries and the root Root.
type InclusionProof struct {
	Index, Size uint64
	Root        merkle.Hash
	Leaf        merkle.Hash
	Path        []merkle.Hash
}

// Inclusion fetches and verifies a proof that leaf is the hash of the entry at index, in the tree of the given
// size. A size of 0 means the current size. The node supplies the root, so compare it with a root that you trust.
// The error is a [*Tampered] if the node has another leaf at that index, or if its proof is invalid.
func (c *Client) Inclusion(ctx context.Context, index, size uint64, leaf merkle.Hash) (InclusionProof, error) {
	var proof InclusionProof
	_, err := c.with(ctx, asking, func(ctx context.Context, n *node) error {
		response, err := n.audit.GetInclusionProof(ctx, &custodyv1.GetInclusionProofRequest{Index: index, Size: size})
		if err != nil {
			return err
		}
		path, ok := hashes(response.Proof)
		root, rootOK := hash(response.Root)
		got, leafOK := hash(response.LeafHash)
		switch {
		case !ok || !rootOK || !leafOK:
			return n.tamperedAt(index, "an inclusion proof with a hash of the wrong length")
		case response.Index != index || size != 0 && response.Size != size:
			return n.tamperedAt(index, "a proof of index %d at size %d, asked was index %d at size %d", response.Index, response.Size, index, size)
		case got != leaf:
			return n.tamperedAt(index, "leaf %v stands there, expected %v", got, leaf)
		}
		if err := merkle.VerifyInclusion(index, response.Size, leaf, path, root); err != nil {
			return n.tamperedAt(index, "an inclusion proof does not hold").because(err)
		}
		proof = InclusionProof{Index: index, Size: response.Size, Root: root, Leaf: leaf, Path: path}
		return nil
	})
	return proof, err
}

// ConsistencyProof shows that the tree of size To begins with all entries of the tree of size From.
type ConsistencyProof struct {
	From, To         uint64
	RootFrom, RootTo merkle.Hash
	Path             []merkle.Hash
}

// Consistency fetches and verifies a proof that the ledger of size to begins with the ledger of size from, whose
// root the caller knows. If to is 0, it means the current size. The error is a [*Tampered] if the node's history
// differs.
func (c *Client) Consistency(ctx context.Context, from uint64, rootFrom merkle.Hash, to uint64) (ConsistencyProof, error) {
	var proof ConsistencyProof
	_, err := c.with(ctx, asking, func(ctx context.Context, n *node) error {
		response, err := n.audit.GetConsistencyProof(ctx, &custodyv1.GetConsistencyProofRequest{From: from, To: to})
		if err != nil {
			return err
		}
		path, ok := hashes(response.Proof)
		root, rootOK := hash(response.RootTo)
		switch {
		case !ok || !rootOK:
			return n.tampered("a consistency proof with a hash of the wrong length")
		case response.From != from || to != 0 && response.To != to:
			return n.tampered("a proof from size %d to size %d, asked was %d to %d", response.From, response.To, from, to)
		}
		if err := merkle.VerifyConsistency(from, response.To, rootFrom, root, path); err != nil {
			return n.tampered("its ledger does not begin with the one of size %d and root %v", from, rootFrom).because(err)
		}
		proof = ConsistencyProof{From: from, To: response.To, RootFrom: rootFrom, RootTo: root, Path: path}
		return nil
	})
	return proof, err
}

// VerifyReceipt fetches the entry that a receipt names, and checks its event, time and leaf hash against the
// receipt. It then verifies that the entry is included under the current root. One node supplies that root, so this
// does not show that the entry is final; [Client.ReceiptState] does. A mismatch is a [*Tampered].
func (c *Client) VerifyReceipt(ctx context.Context, receipt ledger.Receipt) (Entry, InclusionProof, error) {
	entry, from, err := c.entry(ctx, receipt.Index)
	if err != nil {
		return Entry{}, InclusionProof{}, err
	}
	switch {
	case entry.Event == nil || entry.Event.ID != receipt.Event:
		return Entry{}, InclusionProof{}, from.tamperedAt(receipt.Index, "the entry does not hold event %s", receipt.Event)
	case entry.Leaf != receipt.Leaf:
		return Entry{}, InclusionProof{}, from.tamperedAt(receipt.Index, "the entry's leaf is %v, the receipt says %v", entry.Leaf, receipt.Leaf)
	case entry.RecordedAt != receipt.RecordedAt:
		return Entry{}, InclusionProof{}, from.tamperedAt(receipt.Index, "the entry was recorded at %d, the receipt says %d", entry.RecordedAt, receipt.RecordedAt)
	}
	proof, err := c.Inclusion(ctx, receipt.Index, 0, entry.Leaf)
	return entry, proof, err
}

func hash(b []byte) (merkle.Hash, bool) {
	if len(b) != merkle.HashSize {
		return merkle.Hash{}, false
	}
	return merkle.Hash(b), true
}

func hashes(bs [][]byte) ([]merkle.Hash, bool) {
	out := make([]merkle.Hash, 0, len(bs))
	for _, b := range bs {
		h, ok := hash(b)
		if !ok {
			return nil, false
		}
		out = append(out, h)
	}
	return out, true
}
