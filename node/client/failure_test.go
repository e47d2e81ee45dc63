package client_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// nobody gives an address at which nothing listens.
func nobody(t *testing.T) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	address := listener.Addr().String()
	if err := listener.Close(); err != nil {
		t.Fatal(err)
	}
	return address
}

func TestUnreachable(t *testing.T) {
	w := apitest.New(t)
	address := nobody(t)
	c := w.Client(func(c *client.Config) { c.Addresses = []string{address} })
	_, err := c.Append(t.Context(), w.Register(w.Dealer()))
	var unreachable *client.Unreachable
	if !errors.As(err, &unreachable) || !errors.Is(err, client.ErrUnreachable) || errors.Is(err, client.ErrOutcomeUnknown) {
		t.Fatalf("%v", err)
	}
	if len(unreachable.Causes) != 1 || unreachable.Causes[0].Node != address || unreachable.Ended != nil || !strings.Contains(err.Error(), "refused") {
		t.Errorf("%v", err)
	}
	if _, err := client.Dial(t.Context(), client.Config{Genesis: w.File, Addresses: []string{address}}); !errors.Is(err, client.ErrUnreachable) {
		t.Errorf("dial: %v", err)
	}
	err = c.Entries(t.Context(), 0, 1, func(uint64, []byte) error { return nil })
	if !errors.Is(err, client.ErrUnreachable) {
		t.Errorf("entries: %v", err)
	}
	for _, err := range c.Watch(t.Context(), 0, nil) {
		if !errors.Is(err, client.ErrUnreachable) {
			t.Errorf("watch: %v", err)
		}
	}
}

func TestPins(t *testing.T) {
	w := apitest.New(t)
	other := apitest.New(t) // same name, other TLS keys
	first, second, strange := w.Serve(0, w.Backend, nil), w.Serve(1, w.Backend, nil), other.Serve(0, other.Backend, nil)
	tests := []struct {
		address string
		ok      bool
	}{
		{first.Address, true},
		{second.Address, true},
		{"antwerp=" + first.Address, true},
		{"antwerp=" + second.Address, false},
		{"mumbai=" + second.Address, true},
		{strange.Address, false},
	}
	for _, test := range tests {
		c := w.Client(func(c *client.Config) { c.Addresses = []string{test.address} })
		_, err := c.Status(t.Context())
		if (err == nil) != test.ok {
			t.Errorf("%s: %v", test.address, err)
		}
		if !test.ok && !strings.Contains(err.Error(), "TLS key") {
			t.Errorf("%s: %v does not say that the key is wrong", test.address, err)
		}
	}
	for _, bad := range []string{"nowhere", ":1", "host:", "rome=127.0.0.1:1", ""} {
		if _, err := client.New(client.Config{Genesis: w.File, Addresses: []string{bad}}); err == nil {
			t.Errorf("address %q was taken", bad)
		}
	}
	if _, err := client.New(client.Config{Genesis: w.File[1:]}); !errors.Is(err, ledger.ErrGenesis) {
		t.Errorf("a spoiled genesis: %v", err)
	}
}

func TestFailover(t *testing.T) {
	w := apitest.New(t)
	dealer := w.Dealer()
	first, second := w.Serve(0, w.Backend, nil), w.Serve(1, w.Backend, nil)
	c := w.Client(nil, first, second)
	if _, err := c.Append(t.Context(), w.Register(dealer)); err != nil {
		t.Fatal(err)
	}
	apitest.Stop(first.Server, time.Second)
	for range 3 {
		if _, err := c.Append(t.Context(), w.Register(dealer)); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := c.TreeHead(t.Context(), 0, client.Linearizable); err != nil {
		t.Error(err)
	}
}

// counted is a node of the ledger that counts its writes and says who leads.
func counted(w *apitest.World, writes *atomic.Int32, leader func() string) *apitest.Hooked {
	return &apitest.Hooked{Backend: w.Backend, Leader: leader, Before: func(context.Context, ledger.Submission) error {
		writes.Add(1)
		return nil
	}}
}

func toLeader(c *client.Config) { c.ToLeader = true }

// TestWritesFollowTheLeader: the first write tells who leads, all others begin there
// until it is gone; reads stay where they were. Without ToLeader so do writes.
func TestWritesFollowTheLeader(t *testing.T) {
	w := apitest.New(t)
	dealer := w.Dealer()
	var atFirst, atSecond, reads atomic.Int32
	second := w.Serve(1, counted(w, &atSecond, nil), nil)
	var gone atomic.Bool
	follower := counted(w, &atFirst, func() string {
		if gone.Load() {
			return ""
		}
		return second.Node
	})
	follower.Reading = func(context.Context) error { reads.Add(1); return nil }
	first := w.Serve(0, follower, nil)
	for range 3 {
		if _, err := w.Client(nil, first, second).Append(t.Context(), w.Register(dealer)); err != nil {
			t.Fatal(err)
		}
	}
	if atFirst.Swap(0) != 3 || atSecond.Load() != 0 {
		t.Error("a client that does not ask for it writes to the leader")
	}
	c := w.Client(toLeader, first, second)
	write := func() {
		t.Helper()
		event := w.Register(dealer)
		if _, err := c.Append(t.Context(), event); err != nil {
			t.Fatal(err)
		}
		if _, err := c.GetItem(t.Context(), client.RegisteredItem(event), client.Linearizable); err != nil {
			t.Fatal(err)
		}
	}
	for range 4 {
		write()
	}
	if atFirst.Load() != 1 || atSecond.Load() != 3 || reads.Load() != 4 {
		t.Errorf("%d writes at the follower, %d at the leader, %d reads at the follower; expected 1, 3, 4", atFirst.Load(), atSecond.Load(), reads.Load())
	}
	apitest.Stop(second.Server, time.Second)
	gone.Store(true)
	write()
	write()
	if atFirst.Load() != 3 {
		t.Errorf("%d writes at the first node after the leader was gone, expected 3", atFirst.Load())
	}
}

func TestNoLeaderIsTriedAgain(t *testing.T) {
	w := apitest.New(t)
	dealer := w.Dealer()
	var calls atomic.Int32
	backend := &apitest.Hooked{Backend: w.Backend, Before: func(context.Context, ledger.Submission) error {
		if calls.Add(1) < 3 {
			return &consensus.NotLeaderError{Leader: "mumbai"}
		}
		return nil
	}}
	receipt, err := w.Client(nil, w.Serve(0, backend, nil)).Append(t.Context(), w.Register(dealer))
	if err != nil || receipt.Duplicate || calls.Load() != 3 {
		t.Errorf("%+v, %v after %d calls", receipt, err, calls.Load())
	}
}

func TestNoLeaderForGoodIsUnreachable(t *testing.T) {
	w := apitest.New(t)
	backend := &apitest.Hooked{Backend: w.Backend, Before: func(context.Context, ledger.Submission) error { return &consensus.NotLeaderError{} }}
	server, event := w.Serve(0, backend, nil), w.Register(w.Dealer())
	apitest.WithDeadlines(t, 300*time.Millisecond, func(limit time.Duration) error {
		// If patience ends while the node is being asked, the outcome is rightly unknown.
		_, err := w.Client(func(c *client.Config) { c.Patience = limit }, server).Append(t.Context(), event)
		if !errors.Is(err, client.ErrUnreachable) || !strings.Contains(err.Error(), "NO_LEADER") {
			return fmt.Errorf("got %v", err)
		}
		return nil
	})
}

func TestUnknownIsSettledByTheSameAgain(t *testing.T) {
	w := apitest.New(t)
	dealer := w.Dealer()
	before, _ := w.Backend.Store.Head()
	var calls atomic.Int32
	backend := &apitest.Hooked{Backend: w.Backend, After: func(context.Context, ledger.Submission) error {
		if calls.Add(1) == 1 {
			return consensus.ErrOutcomeUnknown
		}
		return nil
	}}
	receipt, err := w.Client(nil, w.Serve(0, backend, nil)).Append(t.Context(), w.Register(dealer))
	if err != nil || !receipt.Duplicate || receipt.Index != before {
		t.Errorf("%+v, %v", receipt, err)
	}
	if after, _ := w.Backend.Store.Head(); after != before+1 {
		t.Errorf("%d entries for one event", after-before)
	}
}

func TestOutcomeUnknown(t *testing.T) {
	w := apitest.New(t)
	event := w.Register(w.Dealer())
	backend := &apitest.Hooked{Backend: w.Backend, After: func(context.Context, ledger.Submission) error { return consensus.ErrOutcomeUnknown }}
	server := w.Serve(0, backend, nil)
	var unknown *client.OutcomeUnknown
	apitest.WithDeadlines(t, 200*time.Millisecond, func(limit time.Duration) error {
		_, err := w.Client(func(c *client.Config) { c.Patience = limit }, server).Append(t.Context(), event)
		if !errors.As(err, &unknown) || !errors.Is(err, client.ErrOutcomeUnknown) || unknown.Event != event.ID() {
			return fmt.Errorf("got %v", err)
		}
		if strings.Count(err.Error(), "send the same event again") != 1 {
			t.Errorf("want the advice once: %v", err)
		}
		if receipt, _, err := w.Client(nil, server).Receipt(t.Context(), event.ID(), client.Linearizable); err != nil || receipt == nil {
			return fmt.Errorf("its receipt: %v, %v", receipt, err)
		}
		return nil
	})
	ctx, cancel := context.WithCancelCause(t.Context())
	cause := errors.New("the user pressed a key")
	cancelling := &apitest.Hooked{Backend: w.Backend, After: func(context.Context, ledger.Submission) error { cancel(cause); return consensus.ErrOutcomeUnknown }}
	c := w.Client(nil, w.Serve(0, cancelling, nil))
	if _, err := c.Append(ctx, w.Register(w.Dealer())); !errors.As(err, &unknown) || !errors.Is(err, cause) {
		t.Errorf("cancelled: %v", err)
	}
}

func TestSilentNodeIsLeft(t *testing.T) {
	w := apitest.New(t)
	event := w.Register(w.Dealer())
	silent := &apitest.Hooked{Backend: w.Backend, Before: func(ctx context.Context, _ ledger.Submission) error {
		<-ctx.Done()
		return ctx.Err()
	}}
	c := w.Client(func(c *client.Config) { c.AttemptTimeout = 100 * time.Millisecond }, w.Serve(0, silent, nil), w.Serve(1, w.Backend, nil))
	if _, err := c.Append(t.Context(), event); err != nil {
		t.Error(err)
	}
}

func TestRefused(t *testing.T) {
	w := apitest.New(t)
	dealer, other := w.Dealer(), w.Dealer()
	registration := w.Register(dealer)
	w.Record(registration)
	item := client.RegisteredItem(registration)
	w.Record(w.Offer(dealer, item, registration.ID(), other.Party()))
	stale := w.Signed(dealer.Void(ledger.ItemRef{Item: item, Prev: registration.ID()}, custodyv1.VoidReason_VOID_REASON_MISTAKE))
	var calls atomic.Int32
	backend := &apitest.Hooked{Backend: w.Backend, Before: func(context.Context, ledger.Submission) error {
		if calls.Add(1) == 2 {
			return consensus.ErrOutcomeUnknown
		}
		return nil
	}}
	server := w.Serve(0, backend, nil)
	c := w.Client(nil, server)

	_, err := c.Append(t.Context(), stale)
	var refused *client.Refused
	if !errors.As(err, &refused) || !errors.Is(err, client.ErrRefused) || !errors.Is(err, &client.Refused{Reason: ledger.StalePrev}) || errors.Is(err, &client.Refused{Reason: ledger.NotHolder}) {
		t.Fatalf("%v", err)
	}
	if refused.Field == "" || refused.Message == "" || refused.Node != server.Address || refused.EarlierSendUnknown {
		t.Errorf("%+v", refused)
	}
	_, err = c.Append(t.Context(), stale)
	if !errors.As(err, &refused) || !refused.EarlierSendUnknown {
		t.Errorf("after a send without an answer: %v", err)
	}
	if _, err := c.GetItem(t.Context(), ledger.ItemID{1}, client.Linearizable); !errors.Is(err, &client.Refused{Reason: client.ReasonNotFound}) {
		t.Errorf("an unknown item: %v", err)
	}
	for _, err := range c.History(t.Context(), ledger.ItemID{1}, client.Linearizable) {
		if !errors.Is(err, client.ErrRefused) {
			t.Errorf("history of an unknown item: %v", err)
		}
	}
}

func TestGroup(t *testing.T) {
	w := apitest.New(t)
	dealer := w.Dealer()
	c := w.Client(nil, w.Serve(0, w.Backend, nil))
	g, err := client.NewGroup(w.Random(), 3)
	if err != nil {
		t.Fatal(err)
	}
	author := dealer.In(g)
	var writes []client.Write
	for range 3 {
		writes = append(writes, client.Write{Event: w.Register(author)})
	}
	if _, err := author.Register(apitest.Stone()); err == nil {
		t.Error("a fourth event of a group of three")
	}
	if _, err := c.AppendGroup(t.Context(), writes[:2]); !errors.Is(err, &client.Refused{Reason: ledger.GroupIncomplete}) {
		t.Errorf("two of three: %v", err)
	}
	receipts, err := c.AppendGroup(t.Context(), writes)
	if err != nil || len(receipts) != 3 || receipts[2].Index != receipts[0].Index+2 {
		t.Errorf("%v, %v", receipts, err)
	}
	again, err := c.AppendGroup(t.Context(), writes)
	if err != nil || !again[0].Duplicate || again[0].Leaf != receipts[0].Leaf {
		t.Errorf("the same again: %v, %v", again, err)
	}
	if _, err := c.AppendGroup(t.Context(), nil); err == nil {
		t.Error("an empty group was sent")
	}
	for _, count := range []int{1, ledger.GroupEventsMax + 1} {
		if _, err := client.NewGroup(w.Random(), count); err == nil {
			t.Errorf("a group of %d", count)
		}
	}
	huge := make([]client.Write, 20)
	for i := range huge {
		huge[i].Event.Event = make([]byte, ledger.EventBytesMax)
	}
	if _, err := c.AppendGroup(t.Context(), huge); !errors.Is(err, &client.Refused{Reason: ledger.TooLarge}) {
		t.Errorf("over the request's limit: %v", err)
	}
}

// TestWatchGoesOnAtTheNextNode loses the node it watches in the middle.
func TestWatchGoesOnAtTheNextNode(t *testing.T) {
	w := apitest.New(t)
	dealer := w.Dealer()
	first, second := w.Serve(0, w.Backend, nil), w.Serve(1, w.Backend, nil)
	c := w.Client(nil, first, second)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	want := uint64(0)
	for entry, err := range c.Watch(ctx, 0, nil) {
		if err != nil {
			if want != 5 || !errors.Is(err, context.Canceled) {
				t.Errorf("after %d entries: %v", want, err)
			}
			return
		}
		if entry.Index != want {
			t.Fatalf("entry %d, want %d", entry.Index, want)
		}
		want++
		switch want {
		case 2:
			apitest.Stop(first.Server, time.Second)
			w.Record(w.Register(dealer))
		case 3, 4:
			w.Record(w.Register(dealer))
		case 5:
			cancel()
		}
	}
}

// The caller's deadline says nothing about the node that serves a watch.
func TestDeadlineOfAHealthyWatch(t *testing.T) {
	w := apitest.New(t)
	c := w.Client(nil, w.Serve(0, w.Backend, nil), w.Serve(1, w.Backend, nil))
	if _, err := c.Status(t.Context()); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond)
	defer cancel()
	var last error
	for _, last = range c.Watch(ctx, 0, nil) {
	}
	if !errors.Is(last, context.DeadlineExceeded) || errors.Is(last, client.ErrUnreachable) {
		t.Errorf("the watch ended with %v", last)
	}
}

func TestReadsClosedIsRefused(t *testing.T) {
	w := apitest.New(t)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	c := w.Client(apitest.AsStranger, w.ServeOn(0, w.Backend, far{listener}, func(*api.Config) {}))
	if _, err := c.GetParty(t.Context(), ledger.PartyID{1}, client.Linearizable); !errors.Is(err, &client.Refused{Reason: client.ReasonReadsClosed}) {
		t.Errorf("%v", err)
	}
	if _, err := c.TreeHead(t.Context(), 0, client.Linearizable); err != nil {
		t.Errorf("a tree head: %v", err)
	}
}

type far struct{ net.Listener }

func (l far) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	return farConn{conn}, err
}

type farConn struct{ net.Conn }

func (farConn) RemoteAddr() net.Addr { return &net.TCPAddr{IP: net.IPv4(192, 0, 2, 1), Port: 4711} }

// What gRPC answers before a node's code runs has no reason and states no outcome. Its code
// tells whether the write can have been recorded.
func TestOutcomeOfWhatGRPCAnswersItself(t *testing.T) {
	w := apitest.New(t)
	event, node := w.Register(w.Dealer()), serveKnowing(t, w, 0, nil)
	c := w.Client(nil, &node.Server)
	for code, reason := range map[codes.Code]ledger.Reason{codes.ResourceExhausted: ledger.TooLarge, codes.Unimplemented: client.ReasonMethodClosed} {
		for _, before := range []codes.Code{codes.OK, codes.Internal} {
			var answered atomic.Bool
			node.refuses(func(string) error {
				if before != codes.OK && !answered.Swap(true) {
					return status.Error(before, "no reason")
				}
				return status.Error(code, "no reason")
			})
			_, err := c.Append(t.Context(), event)
			var refused *client.Refused
			if !errors.As(err, &refused) || refused.Reason != reason || refused.EarlierSendUnknown != (before != codes.OK) {
				t.Errorf("%v after %v: %#v", code, before, err)
			}
		}
	}
}
