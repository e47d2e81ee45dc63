package peer

import (
	"context"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/custodyledger/custodyledger/consensus"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// stalling answers no request to cosign, and no question that says that a peer is missing.
type stalling struct {
	echo
	arrived chan struct{}
	release <-chan struct{}
}

func (s stalling) Cosign(context.Context, string, []byte) *custodyv1.CosignResponse {
	s.arrived <- struct{}{}
	<-s.release
	return &custodyv1.CosignResponse{}
}

func (s stalling) Heads(caller string, request *custodyv1.HeadsRequest) (*custodyv1.HeadsResponse, error) {
	if len(request.Missing) > 0 {
		s.arrived <- struct{}{}
		<-s.release
	}
	return s.echo.Heads(caller, request)
}

func TestHeadsHaveAConnectionOfTheirOwn(t *testing.T) {
	portA, portB := ports(t)
	responder := stalling{arrived: make(chan struct{}, streamsMax), release: t.Context().Done()}
	server := Serve(portB.GRPC(), ServerConfig{Backend: &backend{}, Responder: responder, Logger: slog.New(slog.DiscardHandler)})
	t.Cleanup(server.Stop)
	client := NewClient(portA)
	t.Cleanup(func() { must(t, client.Close()) })
	var dials atomic.Int32
	dial := client.dial
	client.dial = func(ctx context.Context, node string) (net.Conn, error) {
		dials.Add(1)
		return dial(ctx, node)
	}
	wantAnswer := func(when string, wantDials int32) {
		t.Helper()
		if _, err := client.Heads(t.Context(), "b", &custodyv1.HeadsRequest{}); err != nil || dials.Load() != wantDials {
			t.Fatalf("%s: %v after %d connections, expected %d", when, err, dials.Load(), wantDials)
		}
	}

	var calls sync.WaitGroup
	t.Cleanup(calls.Wait)
	for range streamsMax {
		calls.Go(func() { _, _ = client.Cosign(t.Context(), "b", nil, consensus.EntryID{}) })
		<-responder.arrived
	}
	wantAnswer("while other calls take every stream", 2)
	wantAnswer("a second time", 2)

	ctx, giveUp := context.WithCancel(t.Context())
	calls.Go(func() {
		<-responder.arrived
		giveUp()
	})
	if _, err := client.Heads(ctx, "b", &custodyv1.HeadsRequest{Missing: []string{"c"}}); err == nil {
		t.Fatal("a stalled question was answered")
	}
	wantAnswer("after a stalled question", 3)
}
