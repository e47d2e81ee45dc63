package roster

import (
	"context"
	"crypto/tls"
	"slices"
	"sync"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"

	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/contract"
)

// Fetch asks the client ports at some addresses, side by side, and gives the proofs of those
// that say they know later members. Nothing is verified here.
func Fetch(ctx context.Context, addresses []string, known rules.Revision) [][]byte {
	return fetchEach(addresses, func(conn *grpc.ClientConn) []byte { return contract.FetchMembers(ctx, conn, known) })
}

// FetchAll is Fetch for every proof, new or not: under rules version 1 no node says that keys have changed.
func FetchAll(ctx context.Context, addresses []string) [][]byte {
	return fetchEach(addresses, func(conn *grpc.ClientConn) []byte { return contract.FetchPolicyProof(ctx, conn) })
}

func fetchEach(addresses []string, ask func(*grpc.ClientConn) []byte) [][]byte {
	proofs := make([][]byte, len(addresses))
	var asking sync.WaitGroup
	for i, address := range addresses {
		asking.Go(func() { proofs[i] = fetch(address, ask) })
	}
	asking.Wait()
	return slices.DeleteFunc(proofs, func(proof []byte) bool { return proof == nil })
}

func fetch(address string, ask func(*grpc.ClientConn) []byte) []byte {
	anybody := credentials.NewTLS(&tls.Config{MinVersion: tls.VersionTLS13, InsecureSkipVerify: true})
	conn, err := grpc.NewClient("passthrough:///"+address, grpc.WithTransportCredentials(anybody), grpc.WithNoProxy(), contract.WithRulesVersion())
	if err != nil {
		return nil
	}
	defer conn.Close()
	return ask(conn)
}
