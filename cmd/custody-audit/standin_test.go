package main

import (
	"context"
	"crypto/tls"
	"net"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/status"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor/auditortest"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// standIn plays a node, or an export, that shows a made-up ledger.
type standIn struct {
	custodyv1.UnimplementedAuditServiceServer
	world auditortest.World
	final []byte // the checkpoint; nil for one of all entries

	isExport  bool
	isDown    bool // nothing listens at its address
	isJoining bool // it serves no head, like a restored node that has not caught up
	isClosed  bool // it has not admitted the auditor
	endsEarly bool // it ends each stream of entries one entry early, as if all were well

	onRound func() // is called when an audit begins to read it; may be nil
}

// start returns the flag and the value that name the stand-in as a source.
func (s standIn) start(t *testing.T, certificate tls.Certificate) []string {
	s.world.T = t
	if s.isExport {
		return []string{"--dir", s.world.Exported()}
	}
	if s.final == nil {
		s.final = s.world.Note().Encode()
	}
	folder, err := os.MkdirTemp("", "node") // a test's own folder is too long for a socket
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(folder) })
	socket := filepath.Join(folder, "socket")
	if !s.isDown {
		listener, err := net.Listen("unix", socket)
		if err != nil {
			t.Fatal(err)
		}
		server := grpc.NewServer(grpc.Creds(credentials.NewServerTLSFromCert(&certificate)))
		custodyv1.RegisterAuditServiceServer(server, s)
		go server.Serve(listener)
		t.Cleanup(server.Stop)
	}
	return []string{"--node", "unix:" + socket}
}

func (s standIn) GetCheckpoint(context.Context, *custodyv1.GetCheckpointRequest) (*custodyv1.GetCheckpointResponse, error) {
	if s.isJoining {
		return nil, status.Error(codes.Unavailable, "this node has not joined yet")
	}
	if s.onRound != nil {
		s.onRound()
	}
	return &custodyv1.GetCheckpointResponse{Final: s.final}, nil
}

func (s standIn) GetTreeHead(context.Context, *custodyv1.GetTreeHeadRequest) (*custodyv1.GetTreeHeadResponse, error) {
	root := s.world.Root()
	return &custodyv1.GetTreeHeadResponse{Head: &custodyv1.TreeHead{Size: s.world.Head.Size, Root: root[:]}}, nil
}

func (s standIn) GetConsistencyProof(_ context.Context, r *custodyv1.GetConsistencyProofRequest) (*custodyv1.GetConsistencyProofResponse, error) {
	proof, err := merkle.ConsistencyProof(s.world.Ledger, r.From, r.To)
	var tree merkle.Frontier
	for _, entry := range s.world.Ledger.Entries[:r.To] {
		tree.Append(merkle.LeafHash(entry), nil)
	}
	root := tree.Root()
	response := &custodyv1.GetConsistencyProofResponse{From: r.From, To: r.To, RootTo: root[:]}
	for _, hash := range proof {
		response.Proof = append(response.Proof, hash[:])
	}
	return response, err
}

func (s standIn) Entries(r *custodyv1.EntriesRequest, stream grpc.ServerStreamingServer[custodyv1.EntriesResponse]) error {
	if s.isClosed {
		refusal, _ := status.New(codes.PermissionDenied, "only readers see every entry").
			WithDetails(&errdetails.ErrorInfo{Domain: contract.ErrorDomain, Reason: string(contract.ReasonNotPermitted)})
		return refusal.Err()
	}
	entries := s.world.Ledger.Entries[r.From:r.To]
	if s.endsEarly {
		entries = entries[:len(entries)-1]
	}
	return stream.Send(&custodyv1.EntriesResponse{From: r.From, Entries: entries})
}

// afterCalls returns a function that closes a channel at its nth call.
func afterCalls(n int32) (call func(), done <-chan struct{}) {
	var calls atomic.Int32
	closed := make(chan struct{})
	return func() {
		if calls.Add(1) == n {
			close(closed)
		}
	}, closed
}
