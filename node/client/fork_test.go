package client_test

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// growing is a ledger with three final checkpoints, and a node that shows whichever checkpoint the test chooses.
type growing struct {
	*apitest.World
	node   *apitest.Server
	liar   *liar
	notes  [3][]byte
	last   ledger.SignedEvent
	proofs atomic.Int32 // how many proofs of consistency the node has given
}

func newGrowing(t *testing.T) *growing {
	g := &growing{World: apitest.New(t)}
	dealer := g.Dealer()
	for i := range g.notes {
		g.last = g.Register(dealer)
		g.Record(g.last)
		g.notes[i] = g.Finalize()
	}
	_, g.node, g.liar = serveLiar(t, g.World)
	return g
}

// shows makes the node show a note. withhold, if set, is called for each proof, which is then useless.
func (g *growing) shows(note []byte, withhold func()) {
	g.liar.tells(func(m proto.Message) {
		switch m := m.(type) {
		case *custodyv1.GetCheckpointResponse:
			m.Final = note
		case *custodyv1.GetConsistencyProofResponse:
			g.proofs.Add(1)
			if withhold != nil {
				m.Proof = nil
				withhold()
			}
		}
	})
}

func (g *growing) final(c *client.Client, note []byte) error {
	g.shows(note, nil)
	_, _, err := c.Final(g.TB.Context())
	return err
}

// rival returns a final checkpoint of another history, with the size of one of the notes.
func (g *growing) rival(at int) []byte {
	return g.Note(must(checkpoint.ParseNote(g.notes[at])).Size, merkle.LeafHash([]byte("another history")))
}

func TestForkIsRefused(t *testing.T) {
	g := newGrowing(t)
	for name, notes := range map[string][2][]byte{
		"the same size": {g.notes[1], g.rival(1)},
		"smaller":       {g.notes[1], g.rival(0)},
		"larger":        {g.rival(0), g.notes[1]},
	} {
		c := g.Client(nil, g.node)
		if err := g.final(c, notes[0]); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		err := g.final(c, notes[1])
		fork, isFork := errors.AsType[*client.Fork](err)
		if !isFork || !errors.Is(err, client.ErrTampered) {
			t.Fatalf("%s: %v, want a fork", name, err)
		}
		if string(fork.Known.Encode()) != string(notes[0]) || string(fork.Shown.Encode()) != string(notes[1]) {
			t.Errorf("%s: the error has other notes than the two: %v", name, fork)
		}
		if err := g.final(c, notes[0]); err != nil {
			t.Errorf("%s: the known history after the refusal: %v", name, err)
		}
	}
}

func TestEveryProvenAnswerIsCompared(t *testing.T) {
	g := newGrowing(t)
	c, ctx, item := g.Client(nil, g.node), t.Context(), client.RegisteredItem(g.last)
	if err := g.final(c, g.rival(0)); err != nil {
		t.Fatal(err)
	}
	errs := map[string]error{}
	_, errs["receipt"] = c.ReceiptState(ctx, client.ReceiptQuery{Event: g.last.ID()})
	_, errs["receipt of a known event"] = c.ReceiptState(ctx, client.ReceiptQuery{Event: g.last.ID(), Signed: &g.last})
	_, _, errs["write"] = c.AppendFinal(ctx, g.last)
	_, _, errs["members"] = c.PolicyBundle(ctx)
	_, errs["summaries"] = c.Summaries(ctx, item)
	for name, err := range errs {
		if _, isFork := errors.AsType[*client.Fork](err); !isFork {
			t.Errorf("%s: %v, want a fork", name, err)
		}
	}
}

// Answers of one history pass in any order, and each new checkpoint costs one proof, however many calls see it.
func TestOneHistoryPasses(t *testing.T) {
	g := newGrowing(t)
	c := g.Client(nil, g.node)
	for _, at := range []int{1, 2, 0, 1, 2, 0} {
		g.shows(g.notes[at], nil)
		var calls sync.WaitGroup
		for range 8 {
			calls.Go(func() {
				if _, _, err := c.Final(t.Context()); err != nil {
					t.Errorf("checkpoint %d: %v", at, err)
				}
			})
		}
		calls.Wait()
	}
	if got := g.proofs.Load(); got != 2 {
		t.Errorf("%d proofs for three checkpoints, want 2", got)
	}
}

func TestMissingProofIsNoFork(t *testing.T) {
	g := newGrowing(t)
	c := g.Client(nil, g.node)
	if err := g.final(c, g.notes[1]); err != nil {
		t.Fatal(err)
	}
	g.shows(g.notes[0], func() {})
	if _, _, err := c.Final(t.Context()); err != nil {
		t.Errorf("a smaller checkpoint without a proof: %v", err)
	}

	// A larger checkpoint is asked for again, until the node proves it.
	before := g.proofs.Load()
	g.shows(g.notes[2], func() { g.shows(g.notes[2], nil) })
	if _, _, err := c.Final(t.Context()); err != nil || g.proofs.Load() != before+2 {
		t.Errorf("a larger checkpoint: %v after %d proofs, want none after 2", err, g.proofs.Load()-before)
	}
}

func TestOnRecordedHearsEveryWrite(t *testing.T) {
	w := apitest.New(t)
	dealer := w.Dealer()
	var heard []ledger.EventID
	c := w.Client(func(c *client.Config) {
		c.OnRecorded = func(_ context.Context, event ledger.SignedEvent, receipt ledger.Receipt) {
			if event.ID() == receipt.Event {
				heard = append(heard, receipt.Event)
			}
		}
	}, w.Serve(0, w.Backend, nil))
	single, streamed := w.Register(dealer), w.Register(dealer)
	must(c.Append(t.Context(), single))
	stream := c.Stream(t.Context(), 0, func(client.Result) {})
	must(stream.Send(client.Write{Event: streamed}))
	if err := stream.Close(); err != nil || !slices.Equal(heard, []ledger.EventID{single.ID(), streamed.ID()}) {
		t.Errorf("heard %v, %v", heard, err)
	}
}
