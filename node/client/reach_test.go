package client_test

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"math/big"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// quick has addresses tried one right after the other.
func quick(c *client.Config) { c.HeadStart = time.Millisecond }

// inOrder has an address tried only when the one before it has failed.
func inOrder(c *client.Config) { c.HeadStart = time.Hour }

// held is a listener whose connections carry nothing until it is let go.
type held struct {
	net.Listener
	accepted atomic.Int32
	released chan struct{}
	letGo    func()
	closed   chan struct{} // gets one for each connection that was closed
}

func hold(t *testing.T) *held {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	h := &held{Listener: listener, released: make(chan struct{}), closed: make(chan struct{}, 100)}
	h.letGo = sync.OnceFunc(func() { close(h.released) })
	t.Cleanup(h.letGo)
	return h
}

func (h *held) Accept() (net.Conn, error) {
	conn, err := h.Listener.Accept()
	if err != nil {
		return nil, err
	}
	h.accepted.Add(1)
	return &heldConn{Conn: conn, listener: h}, nil
}

type heldConn struct {
	net.Conn
	listener *held
	once     sync.Once
}

func (c *heldConn) Read(b []byte) (int, error) {
	<-c.listener.released
	return c.Conn.Read(b)
}

func (c *heldConn) Close() error {
	c.once.Do(func() { c.listener.closed <- struct{}{} })
	return c.Conn.Close()
}

// loginRecorder is a node that asks its callers for a login and notes which it was shown.
type loginRecorder struct {
	apitest.Server
	*liar
	refuse atomic.Pointer[refusal] // nil: no call is refused
	cuts   chan error              // ends one stream that runs
	stop   func()

	mu    sync.Mutex
	shown map[string]int // guarded by mu: how many connections showed which certificate, "" for none
}

// refusal decides on a call by the certificate that was shown, "" for none.
type refusal func(shown string) error

// serveKnowing runs the node at a position of the genesis in front of an honest one.
func serveKnowing(t *testing.T, w *apitest.World, at int, listener net.Listener) *loginRecorder {
	t.Helper()
	behind := w.Serve(at, w.Backend, func(c *api.Config) {
		c.Finality, c.Signer, c.StatementSigner = w.Backend, apitest.Signer{World: w}, apitest.StatementSigner{World: w, Nodes: []int{2, 0}}
	})
	conn, err := grpc.NewClient("passthrough:///"+behind.Address, grpc.WithTransportCredentials(behind.AsAuditor()))
	if err != nil {
		t.Fatal(err)
	}
	if listener == nil {
		if listener, err = net.Listen("tcp", "127.0.0.1:0"); err != nil {
			t.Fatal(err)
		}
	}
	k := &loginRecorder{cuts: make(chan error), shown: map[string]int{}}
	k.Address, k.Node = listener.Addr().String(), w.Genesis.Nodes[at].ID
	k.liar = &liar{ledger: custodyv1.NewLedgerServiceClient(conn), audit: custodyv1.NewAuditServiceClient(conn)}
	k.tells(func(proto.Message) {})
	server := grpc.NewServer(
		grpc.Creds(credentials.NewTLS(&tls.Config{
			Certificates: []tls.Certificate{w.Certificate(at)}, ClientAuth: tls.RequestClientCert, SessionTicketsDisabled: true,
			VerifyConnection: func(state tls.ConnectionState) error {
				k.mu.Lock()
				defer k.mu.Unlock()
				k.shown[string(certificateOf(state))]++
				return nil
			},
		})),
		grpc.UnaryInterceptor(func(ctx context.Context, request any, _ *grpc.UnaryServerInfo, handle grpc.UnaryHandler) (any, error) {
			if err := k.admit(ctx); err != nil {
				return nil, err
			}
			return handle(ctx, request)
		}),
		grpc.StreamInterceptor(func(impl any, stream grpc.ServerStream, _ *grpc.StreamServerInfo, handle grpc.StreamHandler) error {
			if err := k.admit(stream.Context()); err != nil {
				return err
			}
			done := make(chan error, 1)
			go func() { done <- handle(impl, stream) }()
			select {
			case err := <-done:
				return err
			case err := <-k.cuts:
				return err
			}
		}),
	)
	custodyv1.RegisterLedgerServiceServer(server, k.liar)
	custodyv1.RegisterAuditServiceServer(server, k.liar)
	served := make(chan error, 1)
	go func() { served <- server.Serve(listener) }()
	k.stop = server.Stop
	t.Cleanup(func() {
		server.Stop()
		if err := <-served; err != nil {
			t.Error(err)
		}
		_ = conn.Close()
	})
	return k
}

func certificateOf(state tls.ConnectionState) []byte {
	if len(state.PeerCertificates) == 0 {
		return nil
	}
	return state.PeerCertificates[0].Raw
}

func (k *loginRecorder) admit(ctx context.Context) error {
	refuse := k.refuse.Load()
	if refuse == nil {
		return nil
	}
	from, _ := peer.FromContext(ctx)
	return (*refuse)(string(certificateOf(from.AuthInfo.(credentials.TLSInfo).State)))
}

func (k *loginRecorder) refuses(refuse refusal) { k.refuse.Store(&refuse) }

// saw gives how many connections showed a login, and how many did not.
func (k *loginRecorder) saw() (logins, none int) {
	k.mu.Lock()
	defer k.mu.Unlock()
	for shown, times := range k.shown {
		if shown == "" {
			none += times
		} else {
			logins += times
		}
	}
	return logins, none
}

// refused is how a node refuses a caller.
func refused(code codes.Code, reason ledger.Reason) error {
	s, err := status.New(code, "no").WithDetails(&errdetails.ErrorInfo{Domain: client.ErrorDomain, Reason: string(reason)})
	if err != nil {
		panic(err)
	}
	return s.Err()
}

// desk makes certificates and keeps count. What they say of the caller is no matter here.
type desk struct {
	mu   sync.Mutex
	made []string // guarded by mu
}

func (d *desk) login(context.Context) (*tls.Certificate, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	template := &x509.Certificate{SerialNumber: big.NewInt(1)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		return nil, err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.made = append(d.made, string(der))
	return &tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}, nil
}

func (d *desk) count() int {
	d.mu.Lock()
	defer d.mu.Unlock()
	return len(d.made)
}

func (d *desk) open(c *client.Config) { c.Login = d.login }

// registered records a stone and gives its id.
func registered(w *apitest.World) ledger.ItemID {
	event := w.Register(w.Dealer())
	w.Record(event)
	return client.RegisteredItem(event)
}

// TestDeadAddresses: one address takes connections and never says a word, at another one
// nobody listens. Every kind of call comes through, and the silent one is not tried at each.
func TestDeadAddresses(t *testing.T) {
	w := apitest.New(t)
	dealer := w.Dealer()
	item := registered(w)
	w.Finalize()
	events := chains(w, 2, 1)
	calls := map[string]func(*client.Client) error{
		"status": func(c *client.Client) error { _, err := c.Status(t.Context()); return err },
		"item":   func(c *client.Client) error { _, err := c.GetItem(t.Context(), item, client.Linearizable); return err },
		"final":  func(c *client.Client) error { _, err := c.FinalItem(t.Context(), item); return err },
		"write":  func(c *client.Client) error { _, err := c.Append(t.Context(), w.Register(dealer)); return err },
		"watch": func(c *client.Client) error {
			for _, err := range c.Watch(t.Context(), 0, nil) {
				return err
			}
			return nil
		},
		"entries": func(c *client.Client) error {
			return c.Entries(t.Context(), 0, 1, func(uint64, []byte) error { return nil })
		},
		"receipt that waits": func(c *client.Client) error {
			event := w.Register(dealer)
			w.Record(event)
			w.Finalize()
			_, err := c.ReceiptState(t.Context(), client.ReceiptQuery{Event: event.ID(), WaitFinal: true})
			return err
		},
		"stream": func(c *client.Client) error {
			var got collected
			sendAll(t, c.Stream(t.Context(), 0, got.take), events)
			return nil
		},
	}
	for first := range calls {
		silent := hold(t)
		go func() {
			for {
				if _, err := silent.Accept(); err != nil {
					return
				}
			}
		}()
		live := serveKnowing(t, w, 1, nil)
		c := w.Client(func(c *client.Config) {
			c.Addresses = []string{silent.Addr().String(), nobody(t), live.Address}
			quick(c)
		})
		if err := calls[first](c); err != nil {
			t.Errorf("%s: %v", first, err)
		}
		for what, call := range calls {
			if err := call(c); err != nil {
				t.Errorf("%s after %s: %v", what, first, err)
			}
		}
		// Where this machine keeps the live node from answering in time, the search goes round once more.
		if tried := int(silent.accepted.Load()); tried < 1 || tried > len(calls)/2 {
			t.Errorf("beginning with %s: the silent address was tried %d times in %d calls", first, tried, len(calls)+1)
		}
		_ = silent.Listener.Close()
	}
}

// TestOthersAreLeftWhileAStreamRuns: who was too late is not kept waiting for its end.
func TestOthersAreLeftWhileAStreamRuns(t *testing.T) {
	w := apitest.New(t)
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	left := make(chan struct{})
	go func() {
		conn, err := silent.Accept()
		if err == nil {
			_, _ = io.Copy(io.Discard, conn)
			_ = conn.Close()
		}
		close(left)
	}()
	live, desk := serveKnowing(t, w, 1, nil), &desk{}
	c := w.Client(func(c *client.Config) {
		c.Addresses = []string{silent.Addr().String(), live.Address}
		desk.open(c)
	})
	for _, err := range c.Watch(t.Context(), 0, nil) {
		if err != nil {
			t.Fatal(err)
		}
		<-left
		break
	}
}

// TestOnlyTheNodeThatIsAskedSeesTheLogin: the first address answers too late, when the
// second one is asked already. It never learns who called.
func TestOnlyTheNodeThatIsAskedSeesTheLogin(t *testing.T) {
	w := apitest.New(t)
	item := registered(w)
	slow := hold(t)
	rival, own := serveKnowing(t, w, 0, slow), serveKnowing(t, w, 1, nil)
	desk := &desk{}
	c := w.Client(func(c *client.Config) { quick(c); desk.open(c) }, &rival.Server, &own.Server)
	for range 2 {
		if _, err := c.GetItem(t.Context(), item, client.Linearizable); err != nil {
			t.Fatal(err)
		}
	}
	slow.letGo()
	<-slow.closed
	if logins, _ := rival.saw(); logins != 0 {
		t.Error("the node that came late saw the login")
	}
	if logins, none := own.saw(); logins != 1 || none != 0 || desk.count() != 1 {
		t.Errorf("the node that was asked saw %d logins, %d connections without one; %d were made", logins, none, desk.count())
	}
	if _, err := c.Append(t.Context(), w.Register(w.Dealer())); err != nil {
		t.Fatal(err)
	}
	atOwn, _ := own.saw()
	atRival, _ := rival.saw()
	if atOwn != 1 || atRival != 0 {
		t.Errorf("a write showed the login: %d connections did at one node, %d at the other", atOwn, atRival)
	}
}

// TestOneOfManySeesTheLogin has all nodes answer at once, and many calls begin at once.
func TestOneOfManySeesTheLogin(t *testing.T) {
	w := apitest.New(t)
	item := registered(w)
	nodes := []*loginRecorder{serveKnowing(t, w, 0, nil), serveKnowing(t, w, 1, nil), serveKnowing(t, w, 2, nil)}
	for range 20 {
		desk := &desk{}
		c := w.Client(func(c *client.Config) { c.HeadStart = 1; desk.open(c) }, &nodes[0].Server, &nodes[1].Server, &nodes[2].Server)
		var calls sync.WaitGroup
		for range 5 {
			calls.Go(func() {
				if _, err := c.GetItem(t.Context(), item, client.Linearizable); err != nil {
					t.Error(err)
				}
			})
		}
		calls.Wait()
		if desk.count() != 1 {
			t.Errorf("%d logins were made", desk.count())
		}
		var saw []string
		for _, k := range nodes {
			k.mu.Lock()
			if k.shown[desk.made[0]] > 0 {
				saw = append(saw, k.Node)
			}
			k.mu.Unlock()
		}
		if len(saw) != 1 {
			t.Errorf("nodes %v saw one login", saw)
		}
	}
}

// TestARefusalIsNotTakenElsewhere: no other node is asked what one refused, nor learns who
// asked.
func TestARefusalIsNotTakenElsewhere(t *testing.T) {
	w := apitest.New(t)
	item := registered(w)
	own, rival := serveKnowing(t, w, 0, nil), serveKnowing(t, w, 1, nil)
	for _, test := range []struct {
		code   codes.Code
		reason ledger.Reason
	}{
		{codes.PermissionDenied, client.ReasonNotPermitted},
		{codes.PermissionDenied, client.ReasonReadsClosed},
		{codes.Unauthenticated, client.ReasonLoginInvalid},
		{codes.ResourceExhausted, client.ReasonTooManyQuestions},
	} {
		desk := &desk{}
		c := w.Client(func(c *client.Config) { inOrder(c); desk.open(c) }, &own.Server, &rival.Server)
		own.refuses(func(string) error { return refused(test.code, test.reason) })
		if _, err := c.GetItem(t.Context(), item, client.Linearizable); !errors.Is(err, &client.Refused{Reason: test.reason}) {
			t.Errorf("%s: %v", test.reason, err)
		}
		for _, err := range c.Watch(t.Context(), 0, &item) {
			if !errors.Is(err, &client.Refused{Reason: test.reason}) {
				t.Errorf("%s of a stream: %v", test.reason, err)
			}
		}
	}
	if logins, none := rival.saw(); logins+none != 0 {
		t.Errorf("another node was connected to %d times", logins+none)
	}
}

// TestWrongClockOfOneNodeLocksNobodyOut has a node take every login for ended, as it does if its clock is a day ahead.
func TestWrongClockOfOneNodeLocksNobodyOut(t *testing.T) {
	w := apitest.New(t)
	item := registered(w)
	own, other := serveKnowing(t, w, 0, nil), serveKnowing(t, w, 1, nil)
	ended := func(string) error { return refused(codes.Unauthenticated, client.ReasonLoginEnded) }
	own.refuses(ended)
	reads := map[string]func(*client.Client) error{
		"call": func(c *client.Client) error {
			_, err := c.GetItem(t.Context(), item, client.Linearizable)
			return err
		},
		"stream": func(c *client.Client) error {
			for _, err := range c.Watch(t.Context(), 0, &item) {
				return err
			}
			return errors.New("the stream is empty")
		},
	}
	for name, read := range reads {
		desk := &desk{}
		c := w.Client(func(c *client.Config) { inOrder(c); desk.open(c) }, &own.Server, &other.Server)
		if err := read(c); err != nil || desk.count() != 1 {
			t.Errorf("%s: %v, with %d logins", name, err, desk.count())
		}
	}

	// If all nodes refuse the login, the caller gets the refusal of the first node.
	other.refuses(ended)
	for name, read := range reads {
		desk := &desk{}
		c := w.Client(func(c *client.Config) { inOrder(c); desk.open(c) }, &own.Server, &other.Server)
		refusal, ok := errors.AsType[*client.Refused](read(c))
		if !ok || refusal.Reason != client.ReasonLoginEnded || !strings.Contains(refusal.Node, own.Address) || desk.count() != 1 {
			t.Errorf("%s: %+v, with %d logins", name, refusal, desk.count())
		}
	}
}

// TestLoginIsRenewed: a login that a node took ends, during a call and during a stream. The
// same node is shown the next one, and the stream goes on where it was.
func TestLoginIsRenewed(t *testing.T) {
	w := apitest.New(t)
	item := registered(w)
	own, rival := serveKnowing(t, w, 0, nil), serveKnowing(t, w, 1, nil)
	desk := &desk{}
	c := w.Client(func(c *client.Config) { inOrder(c); desk.open(c) }, &own.Server, &rival.Server)
	late := w.Register(w.Dealer())
	own.refuses(func(shown string) error {
		desk.mu.Lock()
		defer desk.mu.Unlock()
		if len(desk.made) == 4 {
			w.Record(late)
		}
		if slices.Index(desk.made, shown) < len(desk.made)-1 {
			return refused(codes.Unauthenticated, client.ReasonLoginEnded)
		}
		return nil
	})
	get := func() {
		t.Helper()
		if _, err := c.GetItem(t.Context(), item, client.Linearizable); err != nil {
			t.Error(err)
		}
	}
	get()
	if _, err := desk.login(t.Context()); err != nil { // the day is over: only a newer one counts
		t.Fatal(err)
	}
	get()
	if desk.count() != 3 {
		t.Errorf("%d logins were made", desk.count())
	}
	next := uint64(0)
	for entry, err := range c.Watch(t.Context(), 0, nil) {
		if err != nil || entry.Index != next {
			t.Fatalf("entry %d, want %d, %v", entry.Index, next, err)
		}
		if next++; next == 2 {
			own.cuts <- refused(codes.Unauthenticated, client.ReasonLoginEnded)
		}
		if entry.Event != nil && entry.Event.ID == late.ID() { // recorded when the fourth login came
			break
		}
	}
	if logins, none := rival.saw(); logins+none != 0 {
		t.Errorf("another node was connected to %d times", logins+none)
	}
}

// TestTheNextNodeSeesTheLoginWhenOneIsGone loses the node during a stream.
func TestTheNextNodeSeesTheLoginWhenOneIsGone(t *testing.T) {
	w := apitest.New(t)
	late := w.Register(w.Dealer())
	own, other := serveKnowing(t, w, 0, nil), serveKnowing(t, w, 1, nil)
	desk := &desk{}
	c := w.Client(func(c *client.Config) { inOrder(c); desk.open(c) }, &own.Server, &other.Server)
	next := uint64(0)
	for entry, err := range c.Watch(t.Context(), 0, nil) {
		if err != nil || entry.Index != next {
			t.Fatalf("entry %d, want %d, %v", entry.Index, next, err)
		}
		if next++; next == 2 {
			if logins, none := other.saw(); logins+none != 0 {
				t.Error("the second node was connected to while the first one answered")
			}
			own.stop()
			w.Record(late)
		}
		if entry.Event != nil && entry.Event.ID == late.ID() {
			break
		}
	}
	if logins, _ := other.saw(); logins != 1 {
		t.Errorf("the second node saw %d logins", logins)
	}
}

func TestReadOnlyAtNeverAsksAnotherNode(t *testing.T) {
	w := apitest.New(t)
	item := registered(w)
	rival, own := serveKnowing(t, w, 0, nil), serveKnowing(t, w, 1, nil)
	var association string
	c := w.Client(func(c *client.Config) {
		inOrder(c)
		c.Known = map[string]string{rival.Node: rival.Address, own.Node: own.Address, w.Genesis.Nodes[2].ID: nobody(t)}
		c.ReadOnlyAt = func(context.Context) (string, error) { return association, nil }
	})
	read := func() error {
		_, err := c.GetItem(t.Context(), item, client.Linearizable)
		return err
	}
	if err := read(); err != nil || c.Answered() != rival.Address {
		t.Fatalf("without an association, %s answered: %v", c.Answered(), err)
	}
	association = w.Genesis.Associations[1].Name
	if err := read(); err != nil || c.Answered() != own.Address {
		t.Fatalf("with an association, %s answered: %v", c.Answered(), err)
	}
	own.stop()
	if err := read(); !errors.Is(err, client.ErrUnreachable) {
		t.Errorf("without the own node: %v", err)
	}
	if _, err := c.Append(t.Context(), w.Register(w.Dealer())); err != nil {
		t.Errorf("a write without the own node: %v", err)
	}
}

func TestReadsReturnToTheOwnNode(t *testing.T) {
	w := apitest.New(t)
	item := registered(w)
	rival, own := serveKnowing(t, w, 0, nil), serveKnowing(t, w, 1, nil)
	c := w.Client(func(c *client.Config) {
		inOrder(c)
		c.Association, c.Prefer = w.Genesis.Associations[1].Name, rival.Address
	}, &rival.Server, &own.Server)
	for _, want := range []string{rival.Address, own.Address, own.Address} {
		if _, err := c.GetItem(t.Context(), item, client.Linearizable); err != nil || c.Answered() != want {
			t.Fatalf("%s answered, want %s: %v", c.Answered(), want, err)
		}
		c.PassOwnNodeRetry()
	}
}

// TestNoLogin: an error of whoever gives logins ends the call as it is, before any node is
// asked; none at all is shown as none.
func TestNoLogin(t *testing.T) {
	w := apitest.New(t)
	item := registered(w)
	k := serveKnowing(t, w, 0, nil)
	asleep := errors.New("nobody is at the desk")
	for _, want := range []error{asleep, nil} {
		c := w.Client(func(c *client.Config) {
			c.Login = func(context.Context) (*tls.Certificate, error) { return nil, want }
		}, &k.Server)
		if _, err := c.GetItem(t.Context(), item, client.Linearizable); !errors.Is(err, want) {
			t.Errorf("%v, want %v", err, want)
		}
		if _, err := c.Status(t.Context()); err != nil {
			t.Error(err)
		}
	}
	if logins, none := k.saw(); logins != 0 || none != 3 {
		t.Errorf("%d connections with a login, %d without", logins, none)
	}
}
