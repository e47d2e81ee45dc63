package follower

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/contract"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	// cachedMax bounds the cached statements, about 700 bytes each.
	cachedMax = 32_768
	// Another node has otherPatience to answer, and is left alone for otherPause if it fails.
	otherPatience = 2 * time.Second
	otherPause    = time.Minute
)

// Statements gives what the associations state about items, at one final size of at least
// size. A node is asked once for each item and final size. The result must not be changed.
func (f *Follower) Statements(ctx context.Context, size uint64, items ...ledger.ItemID) ([]*custodyv1.FinalStatement, error) {
	if err := f.Behind(); err != nil {
		return nil, err
	}
	final, _ := f.Final()
	if cached, ok := f.statements.get(final, items); ok && final.Size >= size {
		return cached, nil
	}
	request := &custodyv1.GetStatementsRequest{Size: max(size, final.Size)}
	for _, item := range items {
		request.Items = append(request.Items, item[:])
	}
	statements, stated, err := f.stateElsewhere(ctx, request)
	if err != nil {
		statements, stated, err = f.state(ctx, f.config.Source, request)
	}
	if err == nil {
		f.statements.put(stated, items, statements)
	}
	return statements, err
}

// other is a node that is not the source.
type other struct {
	custodyv1.FollowerServiceClient
	failedAt *atomic.Int64 // unix seconds
}

// SetOthers names today's other nodes. While the source leads, they are asked for statements.
func (f *Follower) SetOthers(nodes []*grpc.ClientConn) {
	var others []other
	for _, conn := range nodes {
		others = append(others, other{custodyv1.NewFollowerServiceClient(conn), new(atomic.Int64)})
	}
	f.others.Store(&others)
}

// stateElsewhere spares a source that leads.
func (f *Follower) stateElsewhere(ctx context.Context, request *custodyv1.GetStatementsRequest) ([]*custodyv1.FinalStatement, uint64, error) {
	p, _ := f.current()
	for _, other := range *f.others.Load() {
		if p.pass == nil || time.Since(time.Unix(other.failedAt.Load(), 0)) < otherPause {
			continue
		}
		limited, cancel := context.WithTimeout(metadata.AppendToOutgoingContext(ctx, contract.MetadataPass, string(p.pass)), otherPatience)
		statements, size, err := f.state(limited, other, request)
		cancel()
		if err != nil && ctx.Err() == nil {
			other.failedAt.Store(time.Now().Unix())
		}
		return statements, size, err
	}
	return nil, 0, errors.New("follower: no other node is to be asked")
}

// state gives a node's statements and their size, verified, so that a rival's node cannot
// make this follower look like a liar.
func (f *Follower) state(ctx context.Context, node custodyv1.FollowerServiceClient, request *custodyv1.GetStatementsRequest) ([]*custodyv1.FinalStatement, uint64, error) {
	statements, err := gather(ctx, node, request, len(request.Items))
	if err != nil {
		return nil, 0, err
	}
	note, err := checkpoint.ParseNote(statements[0].Note)
	if err != nil {
		return nil, 0, err
	}
	if err := f.WaitSize(ctx, note.Size); err != nil { // proofs under that checkpoint are made here
		return nil, 0, err
	}
	policy := f.store.Governance().For(note.Size)
	if own, _ := f.Final(); !bytes.Equal(own.Note, statements[0].Note) {
		if _, err := policy.Checkpoint().Verify(note); err != nil {
			return nil, 0, err
		}
	}
	for i, s := range statements {
		said, err := ledger.ParseStatement(s.Payload)
		fits := bytes.Equal(said.Item[:], request.Items[i]) && said.Size == note.Size && said.Root == note.Root && note.Size >= request.Size
		if err != nil || !fits || !hasQuorum(policy, s) {
			return nil, 0, errors.New("follower: a node gave a statement that does not verify")
		}
	}
	return statements, note.Size, nil
}

func hasQuorum(policy ledger.Policy, statement *custodyv1.FinalStatement) bool {
	signed := map[string]bool{}
	for _, s := range statement.Signatures {
		node, ok := policy.Node(s.NodeId)
		if !ok || signed[node.Association] || sign.Verify(node.Statement, sign.PAE(sign.StatementPayloadType, statement.Payload), s.Signature) != nil {
			return false
		}
		signed[node.Association] = true
	}
	return len(signed) >= int(policy.Quorum)
}

// Absence gives the associations' statement that an event is not in the ledger.
func (f *Follower) Absence(ctx context.Context, event ledger.EventID, after uint64) (*custodyv1.FinalStatement, error) {
	absence := &custodyv1.GetAbsenceRequest{EventId: event[:], AfterMs: after}
	statements, err := gather(ctx, f.config.Source, &custodyv1.GetStatementsRequest{Absence: absence}, 1)
	if err != nil {
		return nil, err
	}
	return statements[0], nil
}

func gather(ctx context.Context, node custodyv1.FollowerServiceClient, request *custodyv1.GetStatementsRequest, count int) ([]*custodyv1.FinalStatement, error) {
	response, err := node.GetStatements(ctx, request)
	if err == nil && len(response.Statements) != count {
		err = fmt.Errorf("follower: the node gave %d statements, expected %d", len(response.Statements), count)
	}
	return response.GetStatements(), err
}

// statementCache has statements of the newest final size, without their notes.
type statementCache struct {
	mu    sync.Mutex
	size  uint64
	items map[ledger.ItemID]*custodyv1.FinalStatement
}

// get gives the statements on all items, or none.
func (c *statementCache) get(final store.Final, items []ledger.ItemID) (statements []*custodyv1.FinalStatement, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, item := range items {
		cached := c.items[item]
		if cached == nil || c.size != final.Size {
			return nil, false
		}
		statements = append(statements, &custodyv1.FinalStatement{Note: final.Note, Payload: cached.Payload, Signatures: cached.Signatures})
	}
	return statements, true
}

func (c *statementCache) put(size uint64, items []ledger.ItemID, statements []*custodyv1.FinalStatement) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if size < c.size {
		return
	}
	if c.items == nil || size > c.size || len(c.items) >= cachedMax {
		c.size, c.items = size, map[ledger.ItemID]*custodyv1.FinalStatement{}
	}
	for i, s := range statements {
		c.items[items[i]] = &custodyv1.FinalStatement{Payload: s.Payload, Signatures: s.Signatures}
	}
}
