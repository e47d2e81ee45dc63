package auditor

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/node/client"
)

// newNodeSource returns an audit's source for the one node that c connects to.
func newNodeSource(c *client.Client, address string) *nodeSource {
	return &nodeSource{client: c, address: address}
}

// accessCheckEvery is how often a node that works is asked whether it still lets the auditor in.
const accessCheckEvery = time.Minute

// nodeSource is one node. It answers from what it has applied itself: an audit
// wants this node's ledger, not the leader's.
type nodeSource struct {
	client  *client.Client
	address string

	size     uint64    // of the last head
	unread   uint64    // the entry from which the node last failed to give entries; 0 if it gave them
	admitted time.Time // when CheckAccess last succeeded; zero after any failure
	wasOpen  bool      // CheckAccess has ever succeeded
}

var (
	_ audit.GuardedSource  = (*nodeSource)(nil)
	_ audit.ClosableSource = (*nodeSource)(nil)
)

func (s *nodeSource) Name() string { return "node " + s.address }

func (s *nodeSource) Head(ctx context.Context) (audit.TreeHead, error) {
	head, err := s.client.TreeHead(ctx, 0, client.Stale)
	if err != nil {
		s.admitted = time.Time{}
	}
	s.size = head.Size
	return audit.TreeHead{Size: head.Size, Root: head.Root}, err
}

// CheckAccess reads the entry at which the node last failed, and then the genesis. A node shows the genesis entry only
// to readers of the whole log, while any other entry might concern the caller's own party.
func (s *nodeSource) CheckAccess(ctx context.Context) error {
	discard := func([]byte) error { return nil }
	if s.unread != 0 && s.unread < s.size {
		if err := s.Entries(ctx, s.unread, s.unread+1, discard); err != nil {
			return err
		}
	}
	if time.Since(s.admitted) < accessCheckEvery {
		return nil
	}
	if err := s.Entries(ctx, 0, 1, discard); err != nil {
		return err
	}
	s.admitted, s.wasOpen = time.Now(), true
	return nil
}

// Refusal implements audit.ClosableSource. A node that ends the access during a watch does not count as closed,
// because the watch must raise an alarm.
func (s *nodeSource) Refusal(ctx context.Context) error {
	if s.wasOpen {
		return nil
	}
	if err := s.CheckAccess(ctx); isNotAdmitted(err) {
		return err
	}
	return nil // any other failure shows when the audit reads the node
}

// isNotAdmitted reports whether a node has refused its entries because of who asks for them.
func isNotAdmitted(err error) bool {
	refused, ok := errors.AsType[*client.Refused](err)
	return ok && slices.Contains([]ledger.Reason{client.ReasonNotPermitted, client.ReasonLoginInvalid, client.ReasonReadsClosed}, refused.Reason)
}

// ConsistencyProof lets an audit compare a lagging source without reading entries.
func (s *nodeSource) ConsistencyProof(ctx context.Context, from audit.TreeHead, to uint64) ([]merkle.Hash, error) {
	proof, err := s.client.Consistency(ctx, from.Size, from.Root, to)
	return proof.Path, err
}

func (s *nodeSource) Checkpoint(ctx context.Context) (final, own []byte, err error) {
	final, own, err = s.client.SignedHeads(ctx)
	if err != nil {
		s.admitted = time.Time{}
	}
	return final, own, err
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
		s.unread, s.admitted = from, time.Time{}
	}
	return err
}
