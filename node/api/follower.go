package api

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/x509"
	"fmt"
	"slices"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/contract/delegation"
	"github.com/custodyledger/custodyledger/node/office/readlog"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	passLifetime  = time.Minute
	fetchWait     = time.Second
	fetchBytesMax = 512 << 10 // and one chunk more
	// statementsMax is the most that one bundle needs: the offers of a whole group.
	statementsMax = 1_000
)

// copied is the Backend of a read-only follower, which may be a moment behind its node.
type copied interface {
	// Reach returns when the copy has a size, or all that the ledger had at the call.
	Reach(ctx context.Context, size uint64) error
}

func readOnly() *fault {
	return &fault{
		code: codes.FailedPrecondition, reason: contract.ReasonMethodClosed,
		message: "this is a read-only follower; nothing was recorded; send events to a node of the genesis",
	}
}

// admitFollower asks at every call, so that a follower that is removed stops at once.
func (g *guard) admitFollower(ctx context.Context, m method) (caller, *fault) {
	shown := certificateOf(ctx)
	if shown != nil && m.pass {
		if node, ok := g.passSigner(ctx, shown); ok {
			return caller{follower: readlog.Reader{Kind: readlog.ForeignFollower, ID: node}}, nil
		}
	}
	if shown != nil && g.config.IsFollower(shown) {
		return caller{follower: readlog.Reader{Kind: readlog.Follower, ID: shown.Subject.CommonName}}, nil
	}
	return caller{}, &fault{
		code: codes.PermissionDenied, reason: contract.ReasonNotPermitted,
		message: "the caller is not among this node's followers; its operator adds one with 'custodyd follower add'",
	}
}

func certificateOf(ctx context.Context) *x509.Certificate {
	if c := connectionOf(ctx); c != nil && len(c.State.PeerCertificates) > 0 {
		return c.State.PeerCertificates[0]
	}
	return nil
}

// passSigner returns the node that signed the pass of a call, if the call has a valid pass.
func (g *guard) passSigner(ctx context.Context, shown *x509.Certificate) (node string, ok bool) {
	pass := cmp.Or(metadata.ValueFromIncomingContext(ctx, contract.MetadataPass)...)
	signer, err := delegation.VerifyPass(shown, []byte(pass), time.Now())
	members := g.config.Genesis.Members(g.config.Governance().InForce)
	at := slices.IndexFunc(members.Nodes, func(n ledger.PolicyNode) bool { return n.TLSKey == signer })
	if err != nil || at < 0 {
		return "", false
	}
	return members.Nodes[at].ID, true
}

// followerService is FollowerService.
type followerService struct {
	custodyv1.UnimplementedFollowerServiceServer
	node *ledgerService
}

// Fetch gives the next entries and the head that they lead to.
func (s followerService) Fetch(ctx context.Context, request *custodyv1.FetchRequest) (*custodyv1.FetchResponse, error) {
	response := &custodyv1.FetchResponse{}
	var consistency *custodyv1.Consistency
	if request.Linearizable {
		response.Status = s.node.backend.Status()
	} else {
		consistency = stale
		s.waitForNews(ctx, request)
	}
	err := s.node.with(ctx, consistency, func(snapshot *store.Snapshot) error {
		if request.From > snapshot.Size() {
			return beyond("from", request.From, snapshot.Size())
		}
		root := snapshot.Root()
		final, _ := snapshot.Final()
		response.Size, response.Root, response.Final = snapshot.Size(), root[:], final.Note
		for from, bytes := request.From, 0; from < response.Size && bytes < fetchBytesMax; {
			chunk, next, err := copyEntries(snapshot, from, response.Size)
			if err != nil {
				return err
			}
			for _, entry := range chunk {
				response.Entries = append(response.Entries, entry.bytes)
				bytes += len(entry.bytes)
			}
			from = next
		}
		return nil
	})
	if err == nil && response.Status.GetState() == custodyv1.NodeState_NODE_STATE_LEADER {
		response.Pass, err = delegation.NewPass(*s.node.config.Choose(), certificateOf(ctx), time.Now().Add(passLifetime), rand.Reader)
	}
	return answer(response, err)
}

// waitForNews returns at a new entry or final checkpoint, or after fetchWait without one.
func (s followerService) waitForNews(ctx context.Context, request *custodyv1.FetchRequest) {
	ctx, cancel := context.WithTimeout(ctx, fetchWait)
	defer cancel()
	defer context.AfterFunc(s.node.guard.stop, cancel)()
	go func() {
		defer cancel()
		_, _ = s.node.config.Finality.WaitFinal(ctx, request.FinalSize+1)
	}()
	_ = s.node.backend.WaitSize(ctx, request.From+1)
}

// GetStatements gathers statements on items, or on the absence of an event.
func (s followerService) GetStatements(ctx context.Context, request *custodyv1.GetStatementsRequest) (*custodyv1.GetStatementsResponse, error) {
	if request.Absence != nil {
		response, err := s.node.GetAbsence(ctx, request.Absence)
		return answer(&custodyv1.GetStatementsResponse{Statements: []*custodyv1.FinalStatement{response.GetAbsence()}}, err)
	}
	if len(request.Items) > statementsMax {
		return nil, invalid(ledger.TooLarge, "items", fmt.Sprintf("%d items, at most %d", len(request.Items), statementsMax))
	}
	var items []ledger.ItemID
	for _, id := range request.Items {
		if f := fixed(id, len(ledger.ItemID{}), "items", "an item id"); f != nil {
			return nil, f
		}
		items = append(items, ledger.ItemID(id))
	}
	statements, err := s.node.config.StatementSigner.Statements(ctx, max(request.Size, 1), items...)
	return answer(&custodyv1.GetStatementsResponse{Statements: statements}, err)
}
