package offline

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/status"

	"github.com/custodyledger/custodyledger/node/host/config"
	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/host/reach"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// StopWaiting has the node of a configuration, on this machine, end its wait for one peer. It returns the peers that
// the node still waits for.
func StopWaiting(ctx context.Context, config config.Config, peer string) (waitsFor []string, err error) {
	socket := datadir.ClientSocket(config)
	conn, err := grpc.NewClient("passthrough:///localhost",
		// Only the node's own user can put a socket there, so its key needs no check.
		grpc.WithTransportCredentials(credentials.NewTLS(&tls.Config{MinVersion: tls.VersionTLS13, InsecureSkipVerify: true})),
		grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, "unix", socket)
		}))
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	ctx, cancel := context.WithTimeout(ctx, reach.Timeout)
	defer cancel()
	response, err := custodyv1.NewStartServiceClient(conn).StopWaiting(ctx, &custodyv1.StopWaitingRequest{Peer: peer})
	switch failure := status.Convert(err); failure.Code() {
	case codes.OK:
		return response.WaitsFor, nil
	case codes.Unimplemented: // a read-only follower
		return nil, errors.New("the node is not waiting for any peer")
	case codes.InvalidArgument:
		return nil, errors.New(failure.Message())
	default:
		return nil, fmt.Errorf("no node answers at %s: %s; run this command as the node's user, while the node runs", socket, failure.Message())
	}
}
