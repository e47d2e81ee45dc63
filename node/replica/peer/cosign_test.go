package peer

import (
	"context"
	"log/slog"
	"runtime"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// echo answers with what it was asked.
type echo struct{ proposals int }

func (echo) PrepareCosign(string, uint64, merkle.Hash) {}

func (echo) Cosign(_ context.Context, caller string, note []byte) *custodyv1.CosignResponse {
	return &custodyv1.CosignResponse{Refusal: caller, Own: note}
}

func (echo) Heads(caller string, request *custodyv1.HeadsRequest) (*custodyv1.HeadsResponse, error) {
	return &custodyv1.HeadsResponse{NowMs: 7, Yours: []byte(caller), Head: request.Head}, nil
}

func (echo) Addresses(caller string, own *custodyv1.NodeAddress) []*custodyv1.NodeAddress {
	return []*custodyv1.NodeAddress{{NodeId: caller, PeerAddress: own.PeerAddress}}
}

func (e echo) Proposals(node string, term, from uint64) []*custodyv1.SignedProposal {
	list := make([]*custodyv1.SignedProposal, e.proposals)
	for i := range list {
		list[i] = &custodyv1.SignedProposal{Payload: []byte(node), Signature: []byte{byte(term), byte(from)}}
	}
	return list
}

func (echo) State(_ context.Context, request *custodyv1.StateRequest) (*custodyv1.StateResponse, error) {
	if request.GetItem() == nil {
		return nil, status.Error(codes.FailedPrecondition, "nothing to state")
	}
	return &custodyv1.StateResponse{Payload: request.GetItem()}, nil
}

func TestNodesWatchEachOther(t *testing.T) {
	portA, portB := ports(t)
	server := Serve(portB.GRPC(), ServerConfig{Backend: &backend{}, Responder: echo{ProposalsMax + 1}, Logger: slog.New(slog.DiscardHandler)})
	t.Cleanup(server.Stop)
	client := NewClient(portA)
	t.Cleanup(func() { must(t, client.Close()) })

	// The caller is who holds the key, whatever it says.
	cosigned, err := client.Cosign(t.Context(), "b", make([]byte, checkpoint.NoteBytesMax), consensus.EntryID{})
	must(t, err)
	if cosigned.Refusal != "a" || len(cosigned.Own) != checkpoint.NoteBytesMax {
		t.Errorf("caller %q, %d bytes", cosigned.Refusal, len(cosigned.Own))
	}
	if _, err := client.Cosign(t.Context(), "b", make([]byte, checkpoint.NoteBytesMax+1), consensus.EntryID{}); status.Code(err) != codes.InvalidArgument {
		t.Errorf("a note that is too long: %v", err)
	}
	heads, err := client.Heads(t.Context(), "b", &custodyv1.HeadsRequest{Head: &custodyv1.ShownHead{Size: 5}})
	must(t, err)
	if string(heads.Yours) != "a" || heads.NowMs != 7 || heads.Head.GetSize() != 5 {
		t.Errorf("%v", heads)
	}
	known, err := client.Addresses(t.Context(), "b", &custodyv1.NodeAddress{PeerAddress: "192.0.2.1:7401"})
	must(t, err)
	if len(known) != 1 || known[0].NodeId != "a" || known[0].PeerAddress != "192.0.2.1:7401" {
		t.Errorf("%v", known)
	}
	proposals, err := client.Proposals(t.Context(), "b", "leader", 3, 5)
	must(t, err)
	if len(proposals) != ProposalsMax || string(proposals[0].Payload) != "leader" || string(proposals[0].Signature) != "\x03\x05" {
		t.Errorf("%d proposals", len(proposals))
	}
	stated, err := state(t, client, &custodyv1.StateRequest{Of: &custodyv1.StateRequest_Item{Item: []byte("item")}})
	must(t, err)
	if string(stated.Payload) != "item" {
		t.Errorf("%v", stated)
	}
	if _, err := state(t, client, &custodyv1.StateRequest{}); status.Code(err) != codes.FailedPrecondition {
		t.Errorf("%v", err)
	}
}

// slow states nothing until its caller gives up.
type slow struct {
	echo
	asked *atomic.Int32
}

func (s slow) State(ctx context.Context, _ *custodyv1.StateRequest) (*custodyv1.StateResponse, error) {
	s.asked.Add(1)
	<-ctx.Done()
	return nil, status.FromContextError(ctx.Err()).Err()
}

// TestStatementsLeaveRoom: however many statements clients ask for, of a node that
// does not get to them, it is still asked to cosign.
func TestStatementsLeaveRoom(t *testing.T) {
	portA, portB := ports(t)
	var reached atomic.Int32
	server := Serve(portB.GRPC(), ServerConfig{Backend: &backend{}, Responder: slow{asked: &reached}, Logger: slog.New(slog.DiscardHandler)})
	t.Cleanup(server.Stop)
	client := NewClient(portA)
	t.Cleanup(func() { must(t, client.Close()) })
	for range 4 * streamsMax {
		client.AskState(t.Context(), "b", &custodyv1.StateRequest{}, func(_ *custodyv1.StateResponse, err error) {
			if err == nil {
				t.Error("a statement that nobody made")
			}
		})
	}
	for reached.Load() < statesAtOnce {
		runtime.Gosched()
	}
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
	defer cancel()
	for range streamsMax {
		if _, err := client.Cosign(ctx, "b", nil, consensus.EntryID{}); err != nil {
			t.Fatal(err)
		}
	}
}
