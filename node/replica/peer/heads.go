package peer

import (
	"context"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/connectivity"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// headsConnectTimeout is longer than a question may take. A new connection needs three round trips before its first
// question, which between distant sites is more than a second.
const headsConnectTimeout = 2 * time.Second

// Heads shows a node this node's head, and asks for its time and the heads that it knows. Nothing in the answer is
// verified.
//
// The call has a connection of its own, so that no other traffic delays it. After a failure, that connection is
// replaced. The caller must not call Heads for one node concurrently.
func (c *Client) Heads(ctx context.Context, node string, request *custodyv1.HeadsRequest) (*custodyv1.HeadsResponse, error) {
	for {
		c.mu.Lock()
		conn, err := c.connIn(c.forHeads, node, headsConnectTimeout)
		c.mu.Unlock()
		if err != nil {
			return nil, err
		}
		isReused := conn.GetState() == connectivity.Ready
		response, err := custodyv1.NewPeerServiceClient(conn).Heads(ctx, request)
		if err == nil {
			return response, nil
		}

		// If the question has spent its time on making a new connection, that connection may serve the next question.
		state := conn.GetState()
		timedOutOnNewConnection := !isReused && ctx.Err() != nil
		isConnectionAlive := state == connectivity.Connecting || state == connectivity.Ready
		if !timedOutOnNewConnection || !isConnectionAlive {
			c.discard(node, conn)
		}
		// An old connection may have broken unnoticed, as when the node's machine has restarted.
		if !isReused || ctx.Err() != nil {
			return nil, err
		}
	}
}

func (c *Client) discard(node string, conn *grpc.ClientConn) {
	c.mu.Lock()
	delete(c.forHeads, node)
	c.mu.Unlock()
	_ = conn.Close() // it fails only if Close has closed it already
}
