package cosign

import (
	"context"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc/codes"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/contract/sigqueue"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	// stateHedge is how long the nodes that were asked for a statement have, before
	// one more is asked.
	stateHedge = 200 * time.Millisecond
	// stateHedgesMax ends the wait for statements, a second after that of the asked nodes for a final size.
	stateHedgesMax = int((statePatience + time.Second) / stateHedge)
	// stateTries is how often statements are gathered anew when the ledger moves on.
	stateTries = 4
	// statingAtOnce bounds the statements of one call that are gathered together.
	statingAtOnce = 16
)

// Statements gathers what as many associations as the policy asks for state about each
// item, all at one final size of at least size, which it waits for until ctx ends. What it
// gives is shared and must not be changed. The error is that of ctx, of a read, or a gRPC
// status; ReasonOf gives its reason.
func (s *Cosigner) Statements(ctx context.Context, size uint64, items ...ledger.ItemID) ([]*custodyv1.FinalStatement, error) {
	stated := make([]*custodyv1.FinalStatement, len(items))
	err := s.atFinal(ctx, size, func(final store.Final) (err error) {
		if len(items) == 1 { // a new goroutine would cost more than a kept statement
			stated[0], err = s.stateItem(ctx, final, items[0])
			return err
		}
		group, ctx := errgroup.WithContext(ctx)
		group.SetLimit(statingAtOnce)
		for i, item := range items {
			group.Go(func() (err error) {
				stated[i], err = s.stateItem(ctx, final, item)
				return err
			})
		}
		return group.Wait()
	})
	if err != nil {
		return nil, err
	}
	return stated, nil
}

func (s *Cosigner) stateItem(ctx context.Context, final store.Final, item ledger.ItemID) (*custodyv1.FinalStatement, error) {
	if kept := s.kept.get(final, item); kept != nil {
		return kept, nil
	}
	stated, err := s.gather(ctx, final, &custodyv1.StateRequest{Size: final.Size, Of: &custodyv1.StateRequest_Item{Item: item[:]}}, 0)
	if err == nil {
		s.kept.put(final, item, stated)
	}
	return stated, err
}

// Absence gathers what as many associations as the policy asks for state: that
// an event is not in the ledger of a final size whose last entry was recorded
// after the given unix milliseconds. It does not wait for such a one. Errors are
// as those of Statements.
func (s *Cosigner) Absence(ctx context.Context, event ledger.EventID, after uint64) (stated *custodyv1.FinalStatement, err error) {
	err = s.atFinal(ctx, 1, func(final store.Final) (err error) {
		stated, err = s.gather(ctx, final, &custodyv1.StateRequest{Size: final.Size, Of: &custodyv1.StateRequest_AbsentEvent{AbsentEvent: event[:]}}, after)
		return err
	})
	return stated, err
}

// atFinal waits for a final checkpoint of at least the given size, and calls try with the latest one. It tries
// again, up to stateTries times in all, if the ledger or the item moved on or no quorum agreed.
func (s *Cosigner) atFinal(ctx context.Context, least uint64, try func(store.Final) error) (err error) {
	for range stateTries {
		if err = s.awaitFinal(ctx, least); err != nil {
			return err
		}
		final, note, finalErr := s.final()
		if finalErr != nil {
			return finalErr
		}
		err = try(store.Final{Checkpoint: final.Checkpoint, Note: note})
		switch ReasonOf(err) {
		case MovedOn, NoQuorum:
		case ItemMoved:
			least, _ = s.ledger.Head()
		default:
			return err
		}
		if ctx.Err() != nil {
			return ctx.Err()
		}
	}
	return err
}

// gather has a quorum sign this node's answer to a request. A statement of absence must be dated later than after,
// in unix milliseconds.
func (s *Cosigner) gather(ctx context.Context, final store.Final, request *custodyv1.StateRequest, after uint64) (*custodyv1.FinalStatement, error) {
	payload, payloadType, err := s.state(request)
	if err != nil {
		return nil, err
	}
	if payloadType == sign.AbsencePayloadType {
		if absence, err := ledger.ParseAbsence(payload); err != nil || absence.At <= after {
			return nil, unstated(codes.FailedPrecondition, TooEarly, "the last final checkpoint is of time %d, not past %d", absence.At, after)
		}
	}
	policy, err := s.ledger.Policy()
	if err != nil {
		return nil, err
	}
	signatures := s.collect(ctx, policy, request, payload, payloadType)
	if len(signatures) < int(policy.Quorum) {
		return nil, unstated(codes.Unavailable, NoQuorum, "%d of %d nodes stated the same at size %d", len(signatures), policy.Quorum, request.Size)
	}
	return &custodyv1.FinalStatement{Note: final.Note, Payload: payload, Signatures: signatures}, nil
}

// collect gives the signatures of a quorum under a payload, this node's first; fewer if
// all nodes were asked and too few gave one, after stateHedgesMax hedges, or when ctx ends.
func (s *Cosigner) collect(ctx context.Context, policy ledger.Policy, request *custodyv1.StateRequest, payload []byte, payloadType string) (signatures []*custodyv1.NodeSignature) {
	signed := sign.PAE(payloadType, payload)
	if keys, err := s.signerUnder(policy); err == nil {
		signatures = append(signatures, &custodyv1.NodeSignature{NodeId: s.node, Signature: keys.statement.Sign(signed)})
	}
	others := s.askOrder(policy)
	answers := make(chan stateAnswer, len(others))
	waiting := 0
	ask := func() {
		n := others[0]
		others = others[1:]
		waiting++
		s.peers.AskState(ctx, n.ID, request, func(response *custodyv1.StateResponse, err error) { answers <- stateAnswer{n, response, err} })
	}
	hedge := time.NewTimer(stateHedge)
	defer hedge.Stop()
	for hedges := 0; len(signatures) < int(policy.Quorum) && hedges < stateHedgesMax; {
		// Ask only as many nodes as could complete the quorum. Each time the hedge timer fires, ask one more.
		for len(others) > 0 && len(signatures)+waiting < int(policy.Quorum) {
			ask()
		}
		if waiting == 0 {
			break
		}
		select {
		case a := <-answers:
			waiting--
			if s.agrees(a, request, payload) && s.holds(a.from, signed, a.response.Signature) {
				signatures = append(signatures, &custodyv1.NodeSignature{NodeId: a.from.ID, Signature: a.response.Signature})
			}
		case <-hedge.C:
			if hedges++; hedges == 1 || len(others) > 0 {
				s.slow.Add(1)
			}
			if len(others) > 0 {
				ask()
			}
			hedge.Reset(stateHedge)
		case <-ctx.Done():
			return signatures
		}
	}
	return signatures
}

// askOrder returns the other nodes in the order in which to ask them: those that follow this node in the policy
// first, and the busy leader last. The order rotates each time a node is slow. Callers ask no more nodes than the
// quorum needs, because each statement costs a signature and two verifications.
func (s *Cosigner) askOrder(policy ledger.Policy) []*ledger.PolicyNode {
	own := slices.IndexFunc(policy.Nodes, func(n ledger.PolicyNode) bool { return n.ID == s.node })
	leader := s.ledger.Leader()
	others := make([]*ledger.PolicyNode, 0, 2*len(policy.Nodes)) // with room for the rotation at the end
	var last []*ledger.PolicyNode
	for i := range policy.Nodes {
		switch n := &policy.Nodes[(own+1+i)%len(policy.Nodes)]; n.ID {
		case s.node:
		case leader:
			last = append(last, n)
		default:
			others = append(others, n)
		}
	}
	if others = append(others, last...); len(others) == 0 {
		return nil
	}
	first := int(s.slow.Load()) % len(others)
	return append(others[first:], others[:first]...)
}

// stateAnswer is what came of asking a node for its statement.
type stateAnswer struct {
	from     *ledger.PolicyNode
	response *custodyv1.StateResponse
	err      error
}

// agrees tells whether a node has answered with the payload.
func (s *Cosigner) agrees(a stateAnswer, request *custodyv1.StateRequest, payload []byte) bool {
	switch {
	case a.err != nil:
		s.logger.Debug("failed to get statement", "node", a.from.ID, "error", a.err)
		return false
	case string(a.response.Payload) != string(payload):
		s.logger.Warn("peer statement differs from local state", "node", a.from.ID, "size", request.Size)
		return false
	}
	return true
}

func (s *Cosigner) holds(n *ledger.PolicyNode, signed, signature []byte) bool {
	err := s.signatures.Verify(sigqueue.Claim{Key: n.Statement, Message: signed, Signature: signature})[0]
	if err != nil {
		s.logger.Debug("failed to get statement", "node", n.ID, "error", err)
	}
	return err == nil
}
