package api

import (
	"context"
	"errors"
	"fmt"
	"io"
	"runtime/debug"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/api/access"
	"github.com/custodyledger/custodyledger/node/contract"
)

// deadlineTrailer says how long a call may take, where that was less than its
// caller allowed.
const deadlineTrailer = "custody-deadline-ms"

// guard stands before every method of every service: policy, decoding, time
// limits, panics, figures. It is a grpc.ServiceRegistrar: services registered
// through it have every method served as a stream of frames, also the unary
// ones, because grpc answers a unary call without a request with INTERNAL.
type guard struct {
	cache  access.Cache
	server *grpc.Server
	config Config
	reader reader // for finding out who is calling
	calls  *metrics
	begun  atomic.Uint64 // calls
	// sessions are the streams that end when their caller's rights do.
	sessions sessions
	long     longReads
	// stop ends when the server is asked to stop.
	stop context.Context
	// handlers counts handlers that may outlive their call.
	handlers sync.WaitGroup
	// backgroundWrites has a place for each promised event; background ends when no more
	// time is left for them.
	backgroundWrites chan struct{}
	background       context.Context
}

// RegisterService registers a service behind the guard.
func (g *guard) RegisterService(desc *grpc.ServiceDesc, impl any) {
	guarded := *desc
	guarded.Methods, guarded.Streams = nil, nil
	for _, m := range desc.Methods {
		handle := func(stream *guardedStream) error { return g.unary(impl, m, stream) }
		guarded.Streams = append(guarded.Streams, g.stream("/"+desc.ServiceName+"/"+m.MethodName, m.MethodName, handle))
	}
	for _, s := range desc.Streams {
		fullMethod := "/" + desc.ServiceName + "/" + s.StreamName
		handle := func(stream *guardedStream) error { return g.streaming(fullMethod, impl, s, stream) }
		guarded.Streams = append(guarded.Streams, g.stream(fullMethod, s.StreamName, handle))
	}
	g.server.RegisterService(&guarded, impl)
}

func (g *guard) stream(fullMethod, name string, handle func(*guardedStream) error) grpc.StreamDesc {
	m, listed := methods[fullMethod]
	return grpc.StreamDesc{
		StreamName:    name,
		ClientStreams: true,
		ServerStreams: true,
		Handler: func(_ any, inner grpc.ServerStream) (err error) {
			started := time.Now()
			g.begun.Add(1)
			defer func() { g.calls.observe(fullMethod, status.Code(err), time.Since(started)) }()
			ctx, endSpan := g.config.Tracer.Call(inner.Context(), fullMethod)
			defer func() { endSpan(err) }()
			if c := connectionOf(inner.Context()); c != nil {
				c.raw.called.Store(true)
				g.noteContact(ctx, c, started)
			}
			caller, f := g.admit(ctx, m, listed)
			if f != nil {
				return f
			}
			ctx = context.WithValue(ctx, callerKey{}, caller)
			if m.long {
				c := clientOf(ctx, caller.party, true)
				if !g.long.enter(c) {
					return &fault{code: codes.ResourceExhausted, reason: contract.ReasonOverloaded, retry: retryCatchUp, message: "the node serves as many long reads for you as it may; end some, or ask another node"}
				}
				defer g.long.leave(c)
			}
			stream := &guardedStream{ServerStream: inner, guard: g, ctx: ctx, method: m}
			if caller.association {
				stream.ctx = context.WithValue(ctx, oversightKey{}, &stream.oversight)
			}
			return g.safely(fullMethod, m, func() error { return handle(stream) })
		},
	}
}

// admit finds out who is calling, where it matters, and whether that caller may ask what
// the method shows.
func (g *guard) admit(ctx context.Context, m method, listed bool) (caller, *fault) {
	if !listed || m.shows == 0 {
		return caller{}, &fault{code: codes.PermissionDenied, reason: contract.ReasonMethodClosed, message: "the method is not offered here"}
	}
	if f := g.knowsRules(ctx, m); f != nil {
		return caller{}, f
	}
	if _, isCopy := g.reader.backend.(copied); isCopy && m.write {
		return caller{}, readOnly()
	}
	if m.write && g.config.CheckWrite != nil {
		if err := g.config.CheckWrite(); err != nil {
			return caller{}, &fault{code: codes.FailedPrecondition, reason: contract.ReasonMethodClosed, message: printable(err.Error(), messageBytesMax)}
		}
	}
	if m.followers {
		return g.admitFollower(ctx, m)
	}
	if m.shows == access.Public {
		return caller{}, nil
	}
	identify := g.identify
	switch m.shows {
	case access.Requests:
		identify = g.identifyClerk
	case access.Mail:
		if g.config.Mail.hasLeft() {
			return g.admitAfterLeaving(ctx, m)
		}
		identify = g.identifyParty
	}
	found, f := identify(ctx)
	if f != nil {
		return caller{}, f
	}
	if m.stores && found.readOnly {
		return caller{}, &fault{code: codes.PermissionDenied, reason: ledger.MissingScope,
			message: "this key may only read; use one that may sign"}
	}
	if m.shows == access.Cases && found.association {
		found.kind = access.Reader // see withOversight
	}
	return found, mayAsk(found, m.shows)
}

// mayAsk refuses a caller who may not ask about a subject at all.
func mayAsk(c caller, subject access.Subject) *fault {
	switch {
	case c.sees(subject):
		return nil
	case subject == access.Requests && c.kind == access.Reader:
		return &fault{code: codes.PermissionDenied, reason: contract.ReasonNotPermitted, message: "an auditor reads the ledger, and none of the association's own records; " +
			"a member of its staff needs the line 'role: staff' in the node's readers.yaml"}
	case subject == access.Requests:
		return &fault{code: codes.PermissionDenied, reason: contract.ReasonNotPermitted, message: "only the association that runs this node invites and admits here; sign with its governance key, and ask its own node"}
	case c.kind == access.Stranger:
		return &fault{code: codes.PermissionDenied, reason: contract.ReasonReadsClosed, message: "this node shows each member what concerns it, and knows members by their login certificates; log in first"}
	case subject == access.Mail:
		return &fault{code: codes.PermissionDenied, reason: contract.ReasonNotPermitted, message: "only a party has mail; log in with one of its keys"}
	case subject == access.Cases:
		return &fault{code: codes.PermissionDenied, reason: contract.ReasonNotPermitted, message: "only associations and a node's own readers get this list; use a governance key, or ask your association"}
	case subject == access.Log:
		return &fault{code: codes.PermissionDenied, reason: contract.ReasonNotPermitted, message: "only an association's own readers see every entry; ask about your items instead, or have the association add your key to its node's readers"}
	}
	return &fault{code: codes.PermissionDenied, reason: contract.ReasonNotPermitted, message: "no association stands for your party any more: it sees only what it has and what is offered to it"}
}

// safely turns every error of a handler into a fault, and a panic too.
func (g *guard) safely(fullMethod string, m method, handle func() error) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = g.panicked(fullMethod, p, m.write)
		}
	}()
	err = handle()
	if err == nil {
		return nil
	}
	s, isStatus := status.FromError(err)
	if g.stop.Err() != nil && (errors.Is(err, context.Canceled) || isStatus && s.Code() == codes.Canceled) {
		return stopping()
	}
	if isStatus && s.Code() != codes.Internal && s.Code() != codes.Unknown {
		return err // a fault, or what the services of grpc say by themselves
	}
	f, logged := infrastructureFault(err, m.write)
	if logged {
		g.config.Logger.Error("call failed with a server error", "method", fullMethod, "reason", string(f.reason), "error", err)
	}
	return f
}

// panicked reports a mistake of this program.
func (g *guard) panicked(where string, p any, write bool) *fault {
	err := fmt.Errorf("api: panic in %s: %v", where, p)
	g.config.Logger.Error("a handler panicked; the node is not healthy", "where", where, "panic", fmt.Sprint(p), "stack", string(debug.Stack()))
	g.config.OnFault(err)
	return nodeFault(write)
}

// unary serves a method of one request and one answer.
func (g *guard) unary(impl any, m grpc.MethodDesc, stream *guardedStream) error {
	ctx, cancel := g.capped(stream)
	defer cancel()
	answer, err := m.Handler(impl, ctx, stream.receiveOnly, nil)
	if err != nil {
		return err
	}
	stream.noteAnswer(answer)
	// A single message never waits for its reader: the transport keeps it.
	return stream.ServerStream.SendMsg(answer)
}

// capped bounds the time of a call and tells its caller if that is less than
// was asked for.
func (g *guard) capped(stream *guardedStream) (context.Context, context.CancelFunc) {
	deadline, has := stream.ctx.Deadline()
	if !has || time.Until(deadline) > g.config.CallTimeMax {
		stream.SetTrailer(metadata.Pairs(deadlineTrailer, strconv.FormatInt(g.config.CallTimeMax.Milliseconds(), 10)))
	}
	return context.WithTimeout(stream.ctx, g.config.CallTimeMax)
}

// streaming serves a method that streams. Its context ends with the call, and
// that of a reading one when the server stops.
func (g *guard) streaming(fullMethod string, impl any, s grpc.StreamDesc, stream *guardedStream) error {
	ctx, cancel := context.WithCancelCause(stream.ctx)
	defer cancel(nil)
	if !methods[fullMethod].write { // what may record something is ended by its handler
		defer context.AfterFunc(g.stop, func() { cancel(context.Canceled) })()
	}
	defer g.sessions.enter(ctx, callerOf(ctx), cancel)()
	stream.ctx = ctx
	stream.single = !s.ClientStreams
	return g.watched(fullMethod, stream, func() error { return s.Handler(impl, stream) })
}

// watched runs a handler and gives up on it when its caller does not take what
// it sends: the call ends, which ends the handler's sending a moment later.
func (g *guard) watched(fullMethod string, stream *guardedStream, handle func() error) error {
	stream.slow = make(chan struct{})
	var once sync.Once
	stream.sending = time.AfterFunc(time.Hour, func() { once.Do(func() { close(stream.slow) }) })
	stream.sending.Stop()
	stream.sendTime = g.config.SendTimeMax
	done := make(chan error, 1)
	g.handlers.Go(func() {
		defer func() {
			if p := recover(); p != nil {
				done <- g.panicked(fullMethod, p, methods[fullMethod].write)
			}
		}()
		done <- handle()
	})
	cut := stream.ctx.Done()
	for {
		select {
		case err := <-done:
			if f := cutBy(stream.ctx); f != nil {
				return f
			}
			return err
		case <-cut: // the handler may be waiting for its caller to take an answer
			if f := cutBy(stream.ctx); f != nil {
				return f
			}
			cut = nil
		case <-stream.slow:
			return &fault{code: codes.ResourceExhausted, reason: contract.ReasonSlowReader, retry: retrySoon, unknown: methods[fullMethod].write, message: fmt.Sprintf("the answers were not taken for %v; read them while sending", g.config.SendTimeMax)}
		}
	}
}

// cutBy gives the fault for which a stream was ended from outside, if it was.
func cutBy(ctx context.Context) *fault {
	var f *fault
	if errors.As(context.Cause(ctx), &f) {
		return f
	}
	return nil
}

// guardedStream is a call as its handler sees it.
type guardedStream struct {
	grpc.ServerStream
	guard  *guard
	ctx    context.Context
	single bool // exactly one request, then the end

	// These are for the record of reads.
	method    method
	request   any         // of a call with one request
	oversight atomic.Bool // an association has used its right to see others' goods

	sendTime time.Duration
	sending  *time.Timer   // runs while a message is being sent
	slow     chan struct{} // closed when it ran out
}

func (s *guardedStream) Context() context.Context { return s.ctx }

// RecvMsg receives and decodes one request.
func (s *guardedStream) RecvMsg(m any) error {
	if s.single {
		return s.receiveOnly(m)
	}
	var f frame
	if err := s.ServerStream.RecvMsg(&f); err != nil {
		if errors.Is(err, io.EOF) {
			return io.EOF
		}
		return received(err)
	}
	if fault := decode(f.bytes, m.(proto.Message)); fault != nil {
		return fault
	}
	return nil
}

// receiveOnly receives the one request of a call and the end after it.
func (s *guardedStream) receiveOnly(m any) error {
	var f, more frame
	switch err := s.ServerStream.RecvMsg(&f); {
	case errors.Is(err, io.EOF):
		return malformed("", "the call ended without a request")
	case err != nil:
		return received(err)
	}
	switch err := s.ServerStream.RecvMsg(&more); {
	case err == nil:
		return malformed("", "the call carries more than one request")
	case !errors.Is(err, io.EOF):
		return received(err)
	}
	if fault := decode(f.bytes, m.(proto.Message)); fault != nil {
		return fault
	}
	s.request = m
	return nil
}

// SendMsg sends an answer; only one call at a time.
func (s *guardedStream) SendMsg(m any) error {
	// A stream may have begun before the ledger moved on to rules that its reader does not know.
	if f := s.guard.knowsRules(s.ctx, s.method); f != nil {
		return f
	}
	s.noteAnswer(m)
	s.sending.Reset(s.sendTime)
	defer s.sending.Stop()
	return s.ServerStream.SendMsg(m)
}
