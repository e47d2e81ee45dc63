// Package reach calls the client ports of a ledger's nodes, whose TLS keys it pins.
package reach

import (
	"context"
	"crypto/tls"
	"encoding/hex"
	"fmt"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/keepalive"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Timeout is how long a question to a node may take.
const Timeout = 3 * time.Second

// Dial pins a node's TLS key and shows it a certificate. It connects at the first call.
func Dial(node ledger.Node, shown tls.Certificate) (*grpc.ClientConn, error) {
	security := &tls.Config{MinVersion: tls.VersionTLS13, InsecureSkipVerify: true, Certificates: []tls.Certificate{shown}}
	security.VerifyConnection = func(state tls.ConnectionState) error {
		if key := consensus.HashKey(state.PeerCertificates[0]); hex.EncodeToString(key[:]) != node.TLSKeySHA256 {
			return fmt.Errorf("it shows another TLS key than %s had; if that has changed, add the follower anew", node.ID)
		}
		return nil
	}
	retry := backoff.DefaultConfig
	retry.BaseDelay, retry.MaxDelay = 100*time.Millisecond, 500*time.Millisecond
	return grpc.NewClient("passthrough:///"+node.ClientAddress,
		grpc.WithTransportCredentials(credentials.NewTLS(security)), grpc.WithDisableServiceConfig(), contract.WithRulesVersion(),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(contract.AnswerBytesMax)),
		grpc.WithConnectParams(grpc.ConnectParams{Backoff: retry, MinConnectTimeout: 5 * time.Second}),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 30 * time.Second, Timeout: 10 * time.Second}))
}

// Node gives what it takes to call a node.
func Node(n ledger.PolicyNode) ledger.Node {
	return ledger.Node{ID: n.ID, Association: n.Association, PeerAddress: n.PeerAddress, ClientAddress: n.ClientAddress, TLSKeySHA256: hex.EncodeToString(n.TLSKey[:])}
}

// ClientAddresses returns the addresses that the ledger has for the members' client ports.
func ClientAddresses(state rules.PolicyState) (addresses []string) {
	for _, node := range state.Nodes() {
		addresses = append(addresses, node.ClientAddress)
	}
	return addresses
}

// AskStatuses asks some nodes at once, and returns the statuses of the nodes that answer.
func AskStatuses(ctx context.Context, nodes []ledger.Node) []*custodyv1.GetStatusResponse {
	ctx, cancel := context.WithTimeout(ctx, Timeout)
	defer cancel()
	statuses := make([]*custodyv1.GetStatusResponse, len(nodes))
	var asking sync.WaitGroup
	for i, node := range nodes {
		asking.Go(func() {
			conn, err := Dial(node, tls.Certificate{})
			if err != nil {
				return
			}
			defer conn.Close()
			statuses[i], _ = custodyv1.NewLedgerServiceClient(conn).GetStatus(ctx, &custodyv1.GetStatusRequest{})
		})
	}
	asking.Wait()
	return slices.DeleteFunc(statuses, func(s *custodyv1.GetStatusResponse) bool { return s == nil })
}
