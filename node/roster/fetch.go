package roster

import (
	"context"
	"crypto/tls"
	"io"
	"slices"
	"sync"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"

	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Fetch asks the client ports at some addresses, side by side, and gives the proofs of those
// that say they know later members. Whoever answers is not asked for a key: its key may be
// the very thing that has changed, and a proof stands by itself. Nothing is verified here.
func Fetch(ctx context.Context, addresses []string, known rules.Revision) [][]byte {
	proofs := make([][]byte, len(addresses))
	var asking sync.WaitGroup
	for i, address := range addresses {
		asking.Go(func() { proofs[i] = fetch(ctx, address, known) })
	}
	asking.Wait()
	return slices.DeleteFunc(proofs, func(proof []byte) bool { return proof == nil })
}

func fetch(ctx context.Context, address string, known rules.Revision) (proof []byte) {
	anybody := credentials.NewTLS(&tls.Config{MinVersion: tls.VersionTLS13, InsecureSkipVerify: true})
	conn, err := grpc.NewClient("passthrough:///"+address, grpc.WithTransportCredentials(anybody), grpc.WithNoProxy(), contract.WithRulesVersion())
	if err != nil {
		return nil
	}
	defer conn.Close()
	progress, err := custodyv1.NewGovernanceServiceClient(conn).GetProgress(ctx, &custodyv1.GetProgressRequest{})
	if err != nil || !(rules.Revision{Cluster: progress.Cluster, Index: progress.ChangedIndex}).After(known) {
		return nil
	}
	stream, err := custodyv1.NewAuditServiceClient(conn).GetPolicyProof(ctx, &custodyv1.GetPolicyProofRequest{})
	for err == nil && len(proof) <= bundle.BytesMax {
		var response *custodyv1.GetPolicyProofResponse
		response, err = stream.Recv()
		proof = append(proof, response.GetChunk()...)
	}
	if err != io.EOF {
		return nil
	}
	return proof
}
