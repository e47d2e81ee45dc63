package contract

import (
	"context"
	"io"

	"google.golang.org/grpc"

	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// FetchMembers gives a node's proof of members, if the node says that it knows later ones;
// else nil. Nothing is verified here. The connection need not pin a key: the key may be the
// very thing that has changed, and a proof stands by itself.
func FetchMembers(ctx context.Context, conn grpc.ClientConnInterface, known rules.Revision) []byte {
	if !HasLaterMembers(ctx, conn, known) {
		return nil
	}
	return FetchPolicyProof(ctx, conn)
}

// HasLaterMembers reports whether a node says that it knows later members.
func HasLaterMembers(ctx context.Context, conn grpc.ClientConnInterface, known rules.Revision) bool {
	progress, err := custodyv1.NewGovernanceServiceClient(conn).GetProgress(ctx, &custodyv1.GetProgressRequest{})
	return err == nil && rules.Revision{Cluster: progress.Cluster, Index: progress.ChangedIndex}.After(known)
}

// FetchPolicyProof gives a node's proof of its policy, unverified; nil if it gives none.
func FetchPolicyProof(ctx context.Context, conn grpc.ClientConnInterface) (proof []byte) {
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
