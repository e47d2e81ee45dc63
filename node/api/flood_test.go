package api_test

import (
	"bytes"
	"compress/gzip"
	"context"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/api/share"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func noError(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func serves(t testing.TB, conn *grpc.ClientConn) {
	t.Helper()
	noError(t, invoke(t.Context(), conn, custodyv1.LedgerService_GetStatus_FullMethodName, nil))
}

// frames speaks HTTP/2 by hand, for what no gRPC client would send.
func frames(t testing.TB, server *apitest.Server) *http2.Framer {
	t.Helper()
	conn, err := tls.Dial("tcp", server.Address, &tls.Config{InsecureSkipVerify: true, NextProtos: []string{"h2"}})
	noError(t, err)
	t.Cleanup(func() { _ = conn.Close() })
	noError(t, conn.SetDeadline(time.Now().Add(time.Minute)))
	_, err = io.WriteString(conn, http2.ClientPreface)
	noError(t, err)
	framer := http2.NewFramer(conn, conn)
	framer.ReadMetaHeaders = hpack.NewDecoder(4096, nil)
	noError(t, framer.WriteSettings())
	return framer
}

// headers begin a call; more are names and values in turn.
func headers(stream uint32, path string, more ...string) http2.HeadersFrameParam {
	var block bytes.Buffer
	encoder := hpack.NewEncoder(&block)
	fields := append([]string{":method", "POST", ":scheme", "https", ":path", path, ":authority", "node.example.org", "content-type", "application/grpc"}, more...)
	for field := range slices.Chunk(fields, 2) {
		_ = encoder.WriteField(hpack.HeaderField{Name: field[0], Value: field[1]})
	}
	return http2.HeadersFrameParam{StreamID: stream, BlockFragment: block.Bytes(), EndHeaders: true}
}

func TestOthersAreServedDuringAFloodOfFrames(t *testing.T) {
	const path = custodyv1.LedgerService_Append_FullMethodName
	for name, send := range map[string]func(f *http2.Framer, i uint32) error{
		"pings":    func(f *http2.Framer, _ uint32) error { return f.WritePing(false, [8]byte{}) },
		"settings": func(f *http2.Framer, _ uint32) error { return f.WriteSettings() },
		"calls that are reset at once": func(f *http2.Framer, i uint32) error {
			return errors.Join(f.WriteHeaders(headers(2*i+1, path)), f.WriteRSTStream(2*i+1, http2.ErrCodeCancel))
		},
		"headers without an end": func(f *http2.Framer, i uint32) error {
			h := headers(1, path)
			if h.EndHeaders = false; i == 0 {
				return f.WriteHeaders(h)
			}
			return f.WriteContinuation(1, false, h.BlockFragment)
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := apitest.New(t)
			server := w.Serve(0, w.Backend, nil)
			flood, other := frames(t, server), connect(t, server)
			for i := uint32(0); i < 2000 && send(flood, i) == nil; i++ { // or until the node hangs up
				if i%200 == 0 {
					serves(t, other)
				}
			}
			serves(t, connect(t, server))
		})
	}
}

// Pings and endless headers belong to no call, so no share bounds what they cost.
func TestAFloodThatIsNoCallLosesItsConnection(t *testing.T) {
	const path = custodyv1.LedgerService_GetStatus_FullMethodName
	var padding bytes.Buffer
	noError(t, hpack.NewEncoder(&padding).WriteField(hpack.HeaderField{Name: "padding", Value: strings.Repeat("x", 1000), Sensitive: true}))
	// Errors of writing are left out: the node may hang up at any frame.
	for name, flood := range map[string]func(*http2.Framer){
		"pings": func(f *http2.Framer) {
			for range 40 {
				_ = f.WritePing(false, [8]byte{})
			}
		},
		"headers": func(f *http2.Framer) {
			h := headers(1, path)
			h.EndHeaders = false
			_ = f.WriteHeaders(h)
			for left := 200; left >= 0; left-- {
				_ = f.WriteContinuation(1, left == 0, padding.Bytes())
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := apitest.New(t)
			f := frames(t, w.Serve(0, w.Backend, nil))
			flood(f)
			for {
				frame, err := f.ReadFrame()
				if errors.Is(err, os.ErrDeadlineExceeded) {
					t.Fatal("the node keeps the connection")
				}
				if _, told := frame.(*http2.GoAwayFrame); told || err != nil {
					return
				}
			}
		})
	}
}

func TestIdleConnectionsShutNobodyOut(t *testing.T) {
	w := apitest.New(t)
	server := w.Serve(0, w.Backend, func(c *api.Config) { c.ConnectionsMax = 8 })
	watch, err := custodyv1.NewLedgerServiceClient(connect(t, server)).Watch(t.Context(), &custodyv1.WatchRequest{})
	noError(t, firstOf(watch, err))
	for range 20 {
		frames(t, server)                              // says nothing after the handshake
		silent, err := net.Dial("tcp", server.Address) // never begins one
		noError(t, err)
		defer silent.Close()
	}
	serves(t, connect(t, server))
	w.Dealer()
	noError(t, second(watch.Recv()))
}

// farWhile is a listener whose callers seem to come from another machine while far is set.
type farWhile struct {
	net.Listener
	far atomic.Bool
}

func (l *farWhile) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if l.far.Load() {
		return farConn{conn}, err
	}
	return conn, err
}

func TestOneAddressCannotTakeEveryPlace(t *testing.T) {
	w := apitest.New(t)
	inner, err := net.Listen("tcp", "127.0.0.1:0")
	noError(t, err)
	listener := &farWhile{Listener: inner}
	server := w.ServeOn(0, w.Backend, listener, func(c *api.Config) { c.ConnectionsMax, c.LongReadsMax = 4, 4 })
	watch := func() error {
		return firstOf(custodyv1.NewLedgerServiceClient(connect(t, server)).Watch(t.Context(), &custodyv1.WatchRequest{}))
	}
	for i, want := range []string{"", "", "OVERLOADED", "OVERLOADED"} {
		if got := problemOf(t, watch()); got.reason != want {
			t.Errorf("long read %d of one address: %+v", i, got)
		}
	}
	listener.far.Store(true)
	noError(t, watch())
}

// stalling holds the writes of one party until their calls end.
type stalling struct {
	api.Backend
	party ledger.PartyID
}

func (s stalling) Submit(ctx context.Context, submission ledger.Submission, wait contract.Wait) (ledger.Outcome, error) {
	if submission[0].Party == s.party {
		<-ctx.Done()
	}
	return s.Backend.Submit(ctx, submission, wait)
}

func TestOnlyWhoExceedsItsShareIsRefused(t *testing.T) {
	w := apitest.New(t)
	greedy, quiet := w.Dealer(), w.Dealer()
	server := w.Serve(0, stalling{w.Backend, greedy.Party()}, func(c *api.Config) { c.Shares = share.New(share.RateDefault, 3) })
	service := custodyv1.NewLedgerServiceClient(connect(t, server))
	request := appendRequest(w.Register(greedy))
	answers := make(chan error, share.WaitingMax+2) // one is open, and one too many
	for range cap(answers) {
		go func() { answers <- second(service.Append(t.Context(), request)) }()
	}
	if got := problemOf(t, <-answers); got != (problem{code: codes.ResourceExhausted, reason: "OVERLOADED"}) {
		t.Errorf("%+v", got)
	}
	noError(t, second(service.Append(t.Context(), appendRequest(w.Register(quiet)))))
}

func TestAPromisedWriteCountsUntilItIsRecorded(t *testing.T) {
	w := apitest.New(t)
	greedy := w.Dealer()
	server := w.Serve(0, stalling{w.Backend, greedy.Party()}, func(c *api.Config) {
		c.Shares, c.Signer = share.New(share.RateDefault, 3), apitest.Signer{World: w}
	})
	defer apitest.Stop(server.Server, 0)
	service := custodyv1.NewLedgerServiceClient(connect(t, server))
	request := appendRequest(w.Register(greedy))
	request.Wait = custodyv1.Wait_WAIT_RECEIVED
	noError(t, second(service.Append(t.Context(), request)))
	ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
	defer cancel()
	if _, err := service.Append(ctx, request); err == nil {
		t.Error("a second promise was given on the only place")
	}
}

// gRPC refuses these by itself, by a code that clients take for "nothing was recorded".
func TestWhatNeverBecomesACall(t *testing.T) {
	w := apitest.New(t)
	server := w.Serve(0, w.Backend, nil)
	var bomb bytes.Buffer
	packer, _ := gzip.NewWriterLevel(&bomb, gzip.BestCompression) // so that the bomb fits into one frame
	noError(t, errors.Join(second(packer.Write(make([]byte, 8*client.RequestBytesMax))), packer.Close()))
	if bomb.Len() > 16_000 {
		t.Fatalf("the bomb has %d bytes, so its frame would end the connection", bomb.Len())
	}
	valid := marshal(t, appendRequest(w.Register(w.Dealer())))
	before, _ := w.Backend.Store.Head()
	const path = custodyv1.LedgerService_Append_FullMethodName
	for name, c := range map[string]struct {
		headers    http2.HeadersFrameParam
		compressed byte
		message    []byte
	}{
		"a path without its slash": {headers(1, path[1:]), 0, valid},
		"a compressed bomb":        {headers(1, path, "grpc-encoding", "gzip"), 1, bomb.Bytes()},
	} {
		f := frames(t, server)
		noError(t, f.WriteHeaders(c.headers))
		noError(t, f.WriteData(1, true, append(binary.BigEndian.AppendUint32([]byte{c.compressed}, uint32(len(c.message))), c.message...)))
		var answer *http2.MetaHeadersFrame
		for answer == nil {
			frame, err := f.ReadFrame()
			noError(t, err)
			answer, _ = frame.(*http2.MetaHeadersFrame)
		}
		if !slices.Contains(answer.Fields, hpack.HeaderField{Name: "grpc-status", Value: strconv.Itoa(int(codes.Unimplemented))}) {
			t.Errorf("%s: %v", name, answer.Fields)
		}
	}
	var refused *client.Refused
	_, err := w.Client(nil, server).Append(t.Context(), ledger.SignedEvent{Event: make([]byte, client.RequestBytesMax+1)})
	if !errors.As(err, &refused) || refused.Reason != ledger.TooLarge || refused.EarlierSendUnknown {
		t.Errorf("a message over the limit: %v", err)
	}
	if after, _ := w.Backend.Store.Head(); after != before {
		t.Errorf("%d entries were recorded", after-before)
	}
}
