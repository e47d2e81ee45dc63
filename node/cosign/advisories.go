package cosign

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"slices"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/ledger/store"
	"github.com/custodyledger/custodyledger/node/contract"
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

// Lists returns the payload of each subject's advisory list under a head.
type Lists func(ctx context.Context, log store.Log, head advisory.List, subjects []*custodyv1.AdvisorySubject) ([][]byte, error)

// Advisories gathers a quorum's signatures on the list of each subject, all at one final size of at least size.
// Errors are as those of Statements, or contract.ErrNoAdvisories.
func (s *Cosigner) Advisories(ctx context.Context, size uint64, subjects []*custodyv1.AdvisorySubject) (response *custodyv1.GetAdvisoriesResponse, err error) {
	err = s.atFinal(ctx, size, func(final store.Final) error {
		select {
		case s.listing <- struct{}{}:
			defer func() { <-s.listing }()
		case <-ctx.Done():
			return ctx.Err()
		}
		request := &custodyv1.SignAdvisoriesRequest{Size: final.Size, Subjects: subjects}
		payloads, err := s.lists(ctx, request)
		if err != nil {
			return err
		}
		request.Digest = digest(payloads)
		response = &custodyv1.GetAdvisoriesResponse{Note: final.Note}
		for _, payload := range payloads {
			response.Lists = append(response.Lists, &custodyv1.FinalStatement{Payload: payload})
		}
		return s.collectLists(ctx, request, payloads, func(node string, signatures [][]byte) {
			for i, list := range response.Lists {
				list.Signatures = append(list.Signatures, &custodyv1.NodeSignature{NodeId: node, Signature: signatures[i]})
			}
		})
	})
	if err != nil {
		return nil, err
	}
	return response, nil
}

// SignAdvisories answers another node. It signs only lists that equal its own, and none while its index lags.
func (s *Cosigner) SignAdvisories(ctx context.Context, request *custodyv1.SignAdvisoriesRequest) ([][]byte, error) {
	waiting, cancel := context.WithTimeout(ctx, statePatience)
	defer cancel()
	if err := s.awaitFinal(waiting, request.Size); err != nil {
		return nil, err
	}
	payloads, err := s.lists(ctx, request)
	if err != nil {
		return nil, err
	}
	if !bytes.Equal(digest(payloads), request.Digest) {
		s.logger.Warn("peer advisory lists differ from local ones", "size", request.Size)
		return nil, unstated(codes.FailedPrecondition, NotSigning, "this node has other advisories at size %d", request.Size)
	}
	keys, err := s.signer()
	if err != nil {
		return nil, unstated(codes.FailedPrecondition, NotSigning, "%v", err)
	}
	return signLists(keys.statement, payloads), nil
}

// lists computes the payloads that every node signs alike. The caller has awaited the size.
func (s *Cosigner) lists(ctx context.Context, request *custodyv1.SignAdvisoriesRequest) ([][]byte, error) {
	malformed := func(subject *custodyv1.AdvisorySubject) bool {
		return len(subject.Item) != len(ledger.ItemID{}) || subject.CutOff >= request.Size
	}
	switch {
	case s.config.Lists == nil:
		return nil, contract.ErrNoAdvisories
	case len(request.Subjects) > contract.AdvisorySubjectsMax || slices.ContainsFunc(request.Subjects, malformed):
		return nil, status.Errorf(codes.InvalidArgument, "subjects: expected at most %d items, with cut-offs below the size", contract.AdvisorySubjectsMax)
	}
	snapshot := s.config.Snapshot()
	defer snapshot.Close()
	head, err := s.headAt(snapshot, request.Size)
	if err != nil {
		return nil, err
	}
	return s.config.Lists(ctx, snapshot, advisory.List{Ledger: s.config.LedgerID, Size: head.Size, Root: head.Root, At: head.at}, request.Subjects)
}

func digest(payloads [][]byte) []byte {
	h := sha256.New()
	for _, payload := range payloads {
		h.Write(payload)
	}
	return h.Sum(nil)
}

func signLists(key sign.PrivateKey, payloads [][]byte) [][]byte {
	signatures := make([][]byte, len(payloads))
	for i, payload := range payloads {
		signatures[i] = key.Sign(sign.PAE(sign.AdvisoriesPayloadType, payload))
	}
	return signatures
}

// collectLists hands the verified signatures of each node to add until a quorum has signed. It asks no more nodes
// than that needs, unless one fails or is slow.
func (s *Cosigner) collectLists(ctx context.Context, request *custodyv1.SignAdvisoriesRequest, payloads [][]byte, add func(string, [][]byte)) error {
	policy, err := s.ledger.Policy()
	if err != nil {
		return err
	}
	type answer struct {
		node       *ledger.PolicyNode
		signatures [][]byte
		err        error
	}
	ctx, cancel := context.WithTimeout(ctx, listsPatience)
	defer cancel()
	others := s.askOrder(policy)
	answers := make(chan answer, len(others))
	quorum, signed, waiting, older := int(policy.Quorum), 0, 0, 0
	ask := func() {
		node := others[0]
		others = others[1:]
		waiting++
		go func() {
			signatures, err := s.config.SignLists(ctx, node.ID, request)
			answers <- answer{node, signatures, err}
		}()
	}
	if keys, err := s.config.Keys.under(policy, s.node); err == nil {
		add(s.node, signLists(keys.statement, payloads))
		signed++
	}
	hedge := time.NewTicker(listsHedge)
	defer hedge.Stop()
	for signed < quorum {
		for len(others) > 0 && signed+waiting < quorum {
			ask()
		}
		if len(policy.Nodes)-older < quorum {
			return contract.ErrNoAdvisories
		}
		if waiting == 0 {
			return unstated(codes.Unavailable, NoQuorum, "%d of %d nodes signed the same advisories at size %d", signed, quorum, request.Size)
		}
		select {
		case a := <-answers:
			waiting--
			if status.Code(a.err) == codes.Unimplemented {
				older++
			}
			if a.err == nil {
				a.err = s.verifyLists(a.node, payloads, a.signatures)
			}
			if a.err != nil {
				s.logger.Debug("failed to get advisory lists signed", "node", a.node.ID, "error", a.err)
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

func (s *Cosigner) verifyLists(node *ledger.PolicyNode, payloads, signatures [][]byte) error {
	if len(signatures) != len(payloads) {
		return errors.New("the number of signatures is wrong")
	}
	claims := make([]sigqueue.Claim, len(payloads))
	for i, payload := range payloads {
		claims[i] = sigqueue.Claim{Key: node.Statement, Message: sign.PAE(sign.AdvisoriesPayloadType, payload), Signature: signatures[i]}
	}
	return errors.Join(s.signatures.Verify(claims...)...)
}
