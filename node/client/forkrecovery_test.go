package client

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"

	"google.golang.org/grpc"

	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/selfkept"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// proving is a node that proves the members with one file.
type proving struct {
	custodyv1.AuditServiceClient
	grpc.ClientStream
	file []byte
}

func (p proving) GetPolicyProof(context.Context, *custodyv1.GetPolicyProofRequest, ...grpc.CallOption) (grpc.ServerStreamingClient[custodyv1.GetPolicyProofResponse], error) {
	return &p, nil
}

func (p *proving) Recv() (*custodyv1.GetPolicyProofResponse, error) {
	response := &custodyv1.GetPolicyProofResponse{Chunk: p.file}
	if p.file = nil; response.Chunk == nil {
		return nil, io.EOF
	}
	return response, nil
}

// A client has verified a checkpoint that a recovery then drops, and first meets the recovery as a contradiction.
func TestRecoveryIsNoFork(t *testing.T) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	const vectors = "../../ledger/bundle/testdata/versions/"
	genesis, err := os.ReadFile(vectors + "genesis.json")
	check(err)
	file, err := os.ReadFile(vectors + "recovery.bundle")
	check(err)
	c, err := New(Config{Genesis: genesis, Addresses: []string{"unix:" + filepath.Join(t.TempDir(), "none")}})
	check(err)
	defer c.Close()
	recovered, err := bundle.Verify(file, c.trust)
	check(err)
	lost := &checkpoint.Note{Checkpoint: recovered.Checkpoint}
	lost.Root[0] ^= 1
	n := &node{place: &place{}, address: "n", audit: proving{file: file}}

	check(c.checkFork(t.Context(), n, lost))
	check(c.checkFork(t.Context(), n, recovered.Note))
	if _, isFork := errors.AsType[*Fork](c.checkFork(t.Context(), n, lost)); !isFork {
		t.Error("the lost checkpoint passes after the recovery")
	}

	// A shop on its own restores its backup without any entry.
	c.genesis.Name = selfkept.Host
	check(c.checkFork(t.Context(), n, lost))
}
