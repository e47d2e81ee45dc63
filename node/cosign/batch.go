package cosign

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/ledger/store"
	"github.com/custodyledger/custodyledger/node/sigqueue"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	// listsHedge is how long the nodes that were asked to sign lists have before one more is asked.
	listsHedge = time.Second
	// listsPatience bounds the wait for their signatures.
	listsPatience = 10 * time.Second
	// listsAtOnce bounds the requests for lists that a node has open with others, which share the
	// connection's streams with cosigning.
	listsAtOnce = 8
)

// batch is a list of payloads that every node computes alike for a final size.
type batch struct {
	name        string // plural
	payloadType string
	large       bool  // it may take long to compute
	unsupported error // for a quorum that runs an older release
	// compute is called once the size is final.
	compute func(ctx context.Context, size uint64) ([][]byte, error)
	// ask requests another node's signatures.
	ask func(ctx context.Context, node string, size uint64, digest []byte) ([][]byte, error)
	// took is how long compute ran here. The other nodes get twice as long on top of hedge and patience.
	took time.Duration
}

// gatherBatch has a quorum sign a batch at one final size of at least size.
func (s *Cosigner) gatherBatch(ctx context.Context, b batch, size uint64) (note []byte, signed []*custodyv1.FinalStatement, err error) {
	if b.large {
		select {
		case s.gatheringLarge <- struct{}{}:
			defer func() { <-s.gatheringLarge }()
		case <-ctx.Done():
			return nil, nil, ctx.Err()
		}
	}
	err = s.atFinal(ctx, size, func(final store.Final) error {
		select {
		case s.listing <- struct{}{}:
			defer func() { <-s.listing }()
		case <-ctx.Done():
			return ctx.Err()
		}
		began := time.Now()
		payloads, err := b.compute(ctx, final.Size)
		b.took = time.Since(began)
		if err != nil {
			return err
		}
		note = final.Note
		signed = make([]*custodyv1.FinalStatement, len(payloads))
		for i, payload := range payloads {
			signed[i] = &custodyv1.FinalStatement{Payload: payload}
		}
		return s.collectBatch(ctx, b, final.Size, payloads, func(node string, signatures [][]byte) {
			for i, statement := range signed {
				statement.Signatures = append(statement.Signatures, &custodyv1.NodeSignature{NodeId: node, Signature: signatures[i]})
			}
		})
	})
	return note, signed, err
}

// signBatch answers another node. It signs only payloads that equal its own, and none while its index lags.
func (s *Cosigner) signBatch(ctx context.Context, b batch, size uint64, theirs []byte) ([][]byte, error) {
	waiting, cancel := context.WithTimeout(ctx, statePatience)
	defer cancel()
	if err := s.awaitFinal(waiting, size); err != nil {
		return nil, err
	}
	payloads, err := b.compute(ctx, size)
	if err != nil {
		return nil, err
	}
	if !bytes.Equal(digest(payloads), theirs) {
		s.logger.Warn("peer "+b.name+" differ from local ones", "size", size)
		return nil, unstated(codes.FailedPrecondition, NotSigning, "this node has other %s at size %d", b.name, size)
	}
	keys, err := s.signer()
	if err != nil {
		return nil, unstated(codes.FailedPrecondition, NotSigning, "%v", err)
	}
	return b.sign(keys.statement, payloads), nil
}

func digest(payloads [][]byte) []byte {
	h := sha256.New()
	for _, payload := range payloads {
		h.Write(payload)
	}
	return h.Sum(nil)
}

func (b batch) sign(key sign.PrivateKey, payloads [][]byte) [][]byte {
	signatures := make([][]byte, len(payloads))
	for i, payload := range payloads {
		signatures[i] = key.Sign(sign.PAE(b.payloadType, payload))
	}
	return signatures
}

// collectBatch hands the verified signatures of each node to add until a quorum has signed. It asks no more nodes
// than that needs, unless one fails or is slow.
func (s *Cosigner) collectBatch(ctx context.Context, b batch, size uint64, payloads [][]byte, add func(string, [][]byte)) error {
	policy, err := s.ledger.Policy()
	if err != nil {
		return err
	}
	type answer struct {
		node       *ledger.PolicyNode
		signatures [][]byte
		err        error
	}
	ctx, cancel := context.WithTimeout(ctx, listsPatience+2*b.took)
	defer cancel()
	others := s.askOrder(policy)
	answers := make(chan answer, len(others))
	quorum, signed, waiting, older := int(policy.Quorum), 0, 0, 0
	ask := func() {
		node := others[0]
		others = others[1:]
		waiting++
		go func() {
			signatures, err := b.ask(ctx, node.ID, size, digest(payloads))
			answers <- answer{node, signatures, err}
		}()
	}
	if keys, err := s.config.Keys.under(policy, s.node); err == nil {
		add(s.node, b.sign(keys.statement, payloads))
		signed++
	}
	hedge := time.NewTicker(listsHedge + 2*b.took)
	defer hedge.Stop()
	for signed < quorum {
		for len(others) > 0 && signed+waiting < quorum {
			ask()
		}
		if len(policy.Nodes)-older < quorum {
			return b.unsupported
		}
		if waiting == 0 {
			return unstated(codes.Unavailable, NoQuorum, "%d of %d nodes signed the same %s at size %d", signed, quorum, b.name, size)
		}
		select {
		case a := <-answers:
			waiting--
			if status.Code(a.err) == codes.Unimplemented {
				older++
			}
			if a.err == nil {
				a.err = s.verifyBatch(b, a.node, payloads, a.signatures)
			}
			if a.err != nil {
				s.logger.Debug("failed to get a batch signed", "kind", b.name, "node", a.node.ID, "error", a.err)
				continue
			}
			add(a.node.ID, a.signatures)
			signed++
		case <-hedge.C:
			if len(others) > 0 {
				s.slow.Add(1)
				ask()
			}
		}
	}
	return nil
}

func (s *Cosigner) verifyBatch(b batch, node *ledger.PolicyNode, payloads, signatures [][]byte) error {
	if len(signatures) != len(payloads) {
		return errors.New("the number of signatures is wrong")
	}
	claims := make([]sigqueue.Claim, len(payloads))
	for i, payload := range payloads {
		claims[i] = sigqueue.Claim{Key: node.Statement, Message: sign.PAE(b.payloadType, payload), Signature: signatures[i]}
	}
	return errors.Join(s.signatures.Verify(claims...)...)
}
