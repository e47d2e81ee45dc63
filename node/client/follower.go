package client

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// checkedConn is a connection at whose end a read-only follower may answer. A node's calls
// pass through. A follower's word counts for nothing: what it proves is taken if it is
// recent, other answers are compared with a node's, and writes go to a node.
type checkedConn struct {
	*grpc.ClientConn
	address string
	login   *login // that it shows, or nil
	nodes   *referees
	// source is the key of the node that signed the server's, once a follower has answered.
	source atomic.Pointer[pin]
	// failed: the follower lagged or differed, and is not asked over this connection again.
	failed atomic.Bool
}

// followerPatience is how long a follower has for an answer that a node can give too.
const followerPatience = 3 * time.Second

var writeMethods = []string{
	custodyv1.LedgerService_Append_FullMethodName,
	custodyv1.LedgerService_AppendGroup_FullMethodName,
	custodyv1.LedgerService_AppendStream_FullMethodName,
}

// provenStreams are verified by those who call them. Watch is not: nothing shows what it leaves out.
var provenStreams = []string{
	custodyv1.LedgerService_GetBundle_FullMethodName,
	custodyv1.AdvisoryService_GetAdvisories_FullMethodName,
	custodyv1.AuditService_Entries_FullMethodName,
	custodyv1.AuditService_GetPolicyProof_FullMethodName,
}

func (c *checkedConn) isFollower() bool { return c.source.Load() != nil }

// needsCheck tells whether answers come from a follower that is not trusted. Whoever may
// open its socket runs it, and has no login to show to a node.
func (c *checkedConn) needsCheck() bool {
	return c.isFollower() && !c.nodes.trustFollowers && !isSocket(c.address)
}

// Invoke implements grpc.ClientConnInterface.
func (c *checkedConn) Invoke(ctx context.Context, method string, request, reply any, options ...grpc.CallOption) error {
	if !c.isFollower() {
		// The handshake may be part of the call.
		if err := c.ClientConn.Invoke(ctx, method, request, reply, options...); !c.isFollower() {
			return err
		}
	}
	switch {
	case method == custodyv1.LedgerService_GetStatus_FullMethodName: // it describes whoever answers
		return c.ClientConn.Invoke(ctx, method, request, reply, options...)
	case c.passedOver(ctx), slices.Contains(writeMethods, method):
		return c.askNode(ctx, method, request, reply)
	case !c.needsCheck(), isStated(request):
		return c.ClientConn.Invoke(ctx, method, request, reply, options...)
	}
	return c.compare(ctx, method, request.(proto.Message), reply.(proto.Message))
}

// isStated tells whether the associations sign the answer to a request.
func isStated(request any) bool {
	item, ok := request.(*custodyv1.GetItemRequest)
	return ok && item.Consistency.GetFinal()
}

// NewStream implements grpc.ClientConnInterface.
func (c *checkedConn) NewStream(ctx context.Context, desc *grpc.StreamDesc, method string, options ...grpc.CallOption) (stream grpc.ClientStream, err error) {
	forNode := func() bool {
		return c.passedOver(ctx) || c.isFollower() && slices.Contains(writeMethods, method) ||
			c.needsCheck() && !slices.Contains(provenStreams, method)
	}
	if !forNode() {
		if stream, err = c.ClientConn.NewStream(ctx, desc, method, options...); !forNode() {
			return stream, err
		}
	}
	err = c.nodes.ask(ctx, c, c.login, false, func(conn *grpc.ClientConn) (err error) {
		stream, err = conn.NewStream(ctx, desc, method, options...)
		return err
	})
	return stream, err
}

func (c *checkedConn) askNode(ctx context.Context, method string, request, reply any) error {
	return c.nodes.ask(ctx, c, c.login, slices.Contains(writeMethods, method), func(conn *grpc.ClientConn) error {
		return conn.Invoke(ctx, method, request, reply)
	})
}

// compare asks the follower and a node, and gives the node's answer. That is read at the
// follower's size or later, for which the node need not ask the leader.
func (c *checkedConn) compare(ctx context.Context, method string, request, reply proto.Message) error {
	said, saidErr := c.askFollower(ctx, method, request, reply)
	err := c.askNode(ctx, method, atLeast(request, sizeOf(said)), reply)
	if reason := classify(err).reason; saidErr == nil && (reason == ReasonOutOfRange || reason == ReasonNotFound) {
		c.fail("shows something that a node does not have")
		return c.askNode(ctx, method, request, reply)
	}
	if err == nil && sizeOf(said) < sizeOf(reply) && classify(saidErr).reason != ReasonCatchingUp {
		said, saidErr = c.askFollower(ctx, method, atLeast(request, sizeOf(reply)), reply)
	}
	switch {
	case classify(saidErr).reason == ReasonCatchingUp:
		c.fail(fmt.Sprintf("is behind (it says %.300q)", classify(saidErr).message))
	case err != nil:
	case saidErr != nil && status.Code(saidErr) != codes.DeadlineExceeded:
		c.fail(fmt.Sprintf("refused what a node answers (it says %.300q)", classify(saidErr).message))
	case sizeOf(said) < sizeOf(reply):
		c.fail(fmt.Sprintf("is behind: it does not have the %d entries of a node", sizeOf(reply)))
	case sizeOf(said) == sizeOf(reply) && sizeOf(reply) > 0 && !proto.Equal(stateOf(said), stateOf(reply)):
		c.fail(fmt.Sprintf("gave another answer than a node about the same %d entries", sizeOf(reply)))
	}
	return err
}

// askFollower gives the follower's answer, in a new message of the type of reply.
func (c *checkedConn) askFollower(ctx context.Context, method string, request, reply proto.Message) (proto.Message, error) {
	ctx, cancel := context.WithTimeout(ctx, followerPatience)
	defer cancel()
	said := reply.ProtoReflect().New().Interface()
	return said, c.ClientConn.Invoke(ctx, method, request, said)
}

// recent runs a read that the associations sign, which gives the size they signed. Old
// signatures hold for ever, so a follower must be as far as a node was before the read.
// Otherwise, and after a refusal, which proves nothing, the read is repeated at a node.
func (c *checkedConn) recent(ctx context.Context, read func(context.Context) (size uint64, err error)) error {
	if failed := c.failed.Load(); failed || !c.needsCheck() {
		if _, err := read(ctx); failed || !c.needsCheck() {
			return err
		}
	}
	node := &custodyv1.GetStatusResponse{}
	err := c.nodes.ask(ctx, c, nil, false, func(conn *grpc.ClientConn) error {
		return conn.Invoke(ctx, custodyv1.LedgerService_GetStatus_FullMethodName, &custodyv1.GetStatusRequest{}, node)
	})
	if err != nil {
		return err
	}
	if !c.catchesUp(ctx, node) {
		c.fail(fmt.Sprintf("is behind: it is not as far as a node, which has %d entries", node.Size))
	} else if size, err := read(ctx); isTampered(err) || err == nil && size >= node.FinalSize {
		return err
	} else if err == nil {
		c.fail(fmt.Sprintf("showed an old state, of %d entries where %d are final", size, node.FinalSize))
	}
	_, err = read(context.WithValue(ctx, atNodeKey{}, true))
	return err
}

// catchesUp tells whether the follower says in time that it is as far as a node was.
func (c *checkedConn) catchesUp(ctx context.Context, node *custodyv1.GetStatusResponse) bool {
	ctx, cancel := context.WithTimeout(ctx, followerPatience)
	defer cancel()
	for {
		said, err := custodyv1.NewLedgerServiceClient(c.ClientConn).GetStatus(ctx, &custodyv1.GetStatusRequest{})
		if err != nil || said.State == custodyv1.NodeState_NODE_STATE_CATCHING_UP {
			return false
		}
		if said.Size >= node.Size && said.FinalSize >= node.FinalSize {
			return true
		}
		time.Sleep(retryDelayMin)
	}
}

// atNodeKey marks the context of a call that no follower may answer.
type atNodeKey struct{}

func (c *checkedConn) passedOver(ctx context.Context) bool {
	return c.failed.Load() || c.isFollower() && ctx.Value(atNodeKey{}) != nil
}

func (c *checkedConn) fail(what string) {
	if !c.failed.Swap(true) && c.nodes.warn != nil {
		c.nodes.warn(fmt.Errorf("the read-only follower %s %s; a node is asked instead. Tell the association that runs it", c.address, what))
	}
}

// sizeOf gives the size of the ledger that an answer is about; 0 if it does not say.
func sizeOf(answer proto.Message) uint64 {
	switch answer := answer.(type) {
	case interface{ GetReadAt() *custodyv1.ReadAt }:
		return answer.GetReadAt().GetSize()
	case *custodyv1.GetTreeHeadResponse:
		return answer.Head.GetSize()
	}
	return 0
}

// stateOf leaves out of an answer what depends on the last final checkpoint, and what a
// later release may have added.
func stateOf(answer proto.Message) proto.Message {
	state := proto.Clone(answer).ProtoReflect()
	state.SetUnknown(nil)
	for _, name := range []protoreflect.Name{"read_at", "proof", "last", "status"} {
		if field := state.Descriptor().Fields().ByName(name); field != nil {
			state.Clear(field)
		}
	}
	return state.Interface()
}

// atLeast gives a request that asks for at least a size, unless that is 0.
func atLeast(request proto.Message, size uint64) proto.Message {
	asked, ok := request.(interface{ GetConsistency() *custodyv1.Consistency })
	_, isHead := request.(*custodyv1.GetTreeHeadRequest) // a stale head would look like a loss of entries
	if !ok || isHead || size <= asked.GetConsistency().GetAtLeastSize() {
		return request
	}
	changed := proto.Clone(request).ProtoReflect()
	changed.Set(changed.Descriptor().Fields().ByName("consistency"), protoreflect.ValueOfMessage(AtLeastSize(size).message().ProtoReflect()))
	return changed.Interface()
}
