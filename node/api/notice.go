package api

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"strings"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/health"
	healthv1 "google.golang.org/grpc/health/grpc_health_v1"

	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// noticeRequestBytesMax is enough for the two calls whose requests a Notice reads.
const noticeRequestBytesMax = 4 << 10

// NoticeConfig is what a Notice is made of.
type NoticeConfig struct {
	// Choose gives the key to show at a handshake.
	Choose func() *tls.Certificate
	// Status describes the node, and says why it does not serve.
	Status         func() *custodyv1.GetStatusResponse
	StopWaiting    StopWaitingFunc
	ConnectionsMax int
}

// Notice takes the place of a Server while a node cannot run one: during the start, and after a fork. It refuses
// every call at once and says why, so that no client waits for an answer that will not come.
type Notice struct {
	config NoticeConfig
	grpc   *grpc.Server
}

// NewNotice returns a Notice that serves nothing before Serve. The caller must call Stop.
func NewNotice(config NoticeConfig) *Notice {
	set(&config.ConnectionsMax, ConnectionsMaxDefault)
	n := &Notice{config: config}
	n.grpc = grpc.NewServer(
		grpc.Creds(credentials.NewTLS(&tls.Config{
			MinVersion:     tls.VersionTLS13,
			GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return config.Choose(), nil },
		})),
		grpc.UnknownServiceHandler(func(any, grpc.ServerStream) error { return n.refusal() }),
		grpc.MaxRecvMsgSize(noticeRequestBytesMax),
		grpc.MaxConcurrentStreams(StreamsPerConnectionDefault),
		grpc.MaxHeaderListSize(headerBytesMax),
		grpc.ConnectionTimeout(handshakeTimeMax),
	)
	notServing := health.NewServer()
	for _, service := range healthServices {
		notServing.SetServingStatus(service, healthv1.HealthCheckResponse_NOT_SERVING)
	}
	healthv1.RegisterHealthServer(n.grpc, notServing)
	custodyv1.RegisterStartServiceServer(n.grpc, startService{stopWaiting: config.StopWaiting})
	return n
}

// Serve answers calls on a listener until Stop, and closes the listener.
func (n *Notice) Serve(listener net.Listener) {
	_ = n.grpc.Serve(newLimited(listener, n.config.ConnectionsMax)) // the Server that follows reports a broken listener
}

// Stop closes the listeners at once. It returns when the refusals under way have been sent, or when ctx has ended and
// all connections are cut.
func (n *Notice) Stop(ctx context.Context) {
	defer context.AfterFunc(ctx, n.grpc.Stop)()
	n.grpc.GracefulStop()
}

// refusal says why the node serves nobody. Each of its reasons makes a client go on to the next node.
func (n *Notice) refusal() *fault {
	status := n.config.Status()
	f := &fault{code: codes.Unavailable, reason: contract.ReasonCatchingUp, retry: retrySoon, status: status}
	switch status.Hindrance {
	case custodyv1.Hindrance_HINDRANCE_WAITING:
		f.message = fmt.Sprintf("node %s is waiting for %s before it serves anybody", status.NodeId, strings.Join(status.WaitsFor, ", "))
	case custodyv1.Hindrance_HINDRANCE_FORKED:
		f.reason = contract.ReasonStopping
		f.message = fmt.Sprintf("node %s has stopped, because its ledger contradicts another node's", status.NodeId)
	default:
		f.message = fmt.Sprintf("node %s is starting", status.NodeId)
	}
	return f
}
