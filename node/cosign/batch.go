package cosign

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"time"

	"google.golang.org/grpc/codes"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/contract/sigqueue"
	"github.com/custodyledger/custodyledger/node/store"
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
	large       bool // it may take long to compute
	// compute is called once the size is final.
	compute func(ctx context.Context, size uint64) ([][]byte, error)
	// ask requests another node's signatures.
	ask func(ctx context.Context, node string, size uint64, digest []byte) ([][]byte, error)
	// eager asks the other nodes at once, without a digest, so that all compute at the same time.
	eager bool
	// preferredSize, unless 0, is tried once before the last final size. Nodes keep no note of an earlier size, so a
	// batch of this size comes without a note.
	preferredSize uint64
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
		if preferred := b.preferredSize; preferred != 0 {
			b.preferredSize = 0
			if signed, err = s.collectBatch(ctx, b, preferred); err == nil {
				return nil
			}
		}
		note = final.Note
		signed, err = s.collectBatch(ctx, b, final.Size)
		return err
	})
	return note, signed, err
}

// signBatch answers another node's request to sign a batch. This node signs only payloads that it has computed
// itself, and none while its index lags. theirs is the digest of the caller's payloads; an eager request may lack
// it.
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
	if (len(theirs) > 0 || !b.eager) && !bytes.Equal(digest(payloads), theirs) {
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

// batchRound is the state of one collection of signatures.
type batchRound struct {
	batch
	size     uint64
	digest   []byte // nil until this node has computed the payloads
	unasked  []*ledger.PolicyNode
	answers  chan batchAnswer
	awaiting int
}

type batchAnswer struct {
	node       *ledger.PolicyNode
	signatures [][]byte
	err        error
}

// askUntil asks further nodes until so many answers are awaited.
func (r *batchRound) askUntil(ctx context.Context, awaiting int) {
	for ; len(r.unasked) > 0 && r.awaiting < awaiting; r.awaiting++ {
		node, digest := r.unasked[0], r.digest
		r.unasked = r.unasked[1:]
		go func() {
			signatures, err := r.ask(ctx, node.ID, r.size, digest)
			r.answers <- batchAnswer{node, signatures, err}
		}()
	}
}

// collectBatch returns the payloads with the verified signatures of a quorum. It asks no more nodes than that needs,
// unless one fails or is slow.
func (s *Cosigner) collectBatch(ctx context.Context, b batch, size uint64) ([]*custodyv1.FinalStatement, error) {
	policy, err := s.ledger.Policy()
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	r := &batchRound{batch: b, size: size, unasked: s.askOrder(policy), answers: make(chan batchAnswer, len(policy.Nodes))}
	quorum := int(policy.Quorum)
	if b.eager {
		r.askUntil(ctx, quorum-1)
	}
	began := time.Now()
	payloads, err := b.compute(ctx, size)
	if err != nil {
		return nil, err
	}
	if len(r.unasked) > 0 {
		r.digest = digest(payloads)
	}
	allowance := 2 * time.Since(began) // the others have the same work
	defer time.AfterFunc(listsPatience+allowance, cancel).Stop()
	hedge := time.NewTicker(listsHedge + allowance)
	defer hedge.Stop()

	// Sign this node's own payloads, then add other nodes' signatures until there is a quorum.
	statements := make([]*custodyv1.FinalStatement, len(payloads))
	for i, payload := range payloads {
		statements[i] = &custodyv1.FinalStatement{Payload: payload}
	}
	var signed int
	add := func(node string, signatures [][]byte) {
		for i, statement := range statements {
			statement.Signatures = append(statement.Signatures, &custodyv1.NodeSignature{NodeId: node, Signature: signatures[i]})
		}
		signed++
	}
	if keys, err := s.signerUnder(policy); err == nil {
		add(s.node, b.sign(keys.statement, payloads))
	}
	for signed < quorum {
		r.askUntil(ctx, quorum-signed)
		if r.awaiting == 0 {
			return nil, unstated(codes.Unavailable, NoQuorum, "%d of %d nodes signed the same %s at size %d", signed, quorum, b.name, size)
		}
		select {
		case a := <-r.answers:
			r.awaiting--
			if a.err != nil {
				s.logger.Debug("failed to get a batch signed", "kind", b.name, "node", a.node.ID, "error", a.err)
			} else if err := s.verifyBatch(b, a.node, payloads, a.signatures); err != nil {
				s.logger.Warn("peer "+b.name+" differ from local ones", "size", size, "node", a.node.ID)
			} else {
				add(a.node.ID, a.signatures)
			}
		case <-hedge.C:
			if len(r.unasked) > 0 {
				s.slow.Add(1)
				r.askUntil(ctx, r.awaiting+1)
			}
		}
	}
	return statements, nil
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
