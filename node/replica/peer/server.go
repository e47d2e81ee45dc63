package peer

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/office/readlog"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	// streamsMax bounds the calls of one node that are open at a time. A node
	// needs a handful.
	streamsMax = 64
	// streamWorkers keep their stacks from call to call.
	streamWorkers = 32
	// proposalsOpenMax bounds the submissions of one stream that are worked on;
	// past it the stream is not read.
	proposalsOpenMax = 4096
	// verifyRunMax is how many submissions are verified together.
	verifyRunMax = 128
	// runBytes is how much a message of entries holds at least, private values counted,
	// but for the last. It goes past that by less than an entry.
	runBytes = 256 << 10

	headerBytesMax = 16 << 10
)

// Backend is what a node does for the others. Propose and ReadIndex answer at
// the leader only.
type Backend interface {
	Propose(context.Context, ledger.Submission, contract.Wait) (ledger.Outcome, consensus.EntryID, error)
	ReadIndex(context.Context) (consensus.EntryID, error)
	Entries(from, to uint64, each func(entry []byte, openings []ledger.Opening) error) error
	Consistency(from, to uint64) ([]merkle.Hash, error)
	Rejoin(context.Context, consensus.ServerID) error
	// Finalize returns when a size is final, with the last raft entry that is applied.
	Finalize(ctx context.Context, size uint64) (consensus.EntryID, error)
	// Committed takes a node's word that an entry is committed, if that node leads.
	Committed(ctx context.Context, caller string, entry consensus.EntryID)
}

// Responder answers the other nodes in this node's own name, also before raft runs.
type Responder interface {
	// Cosign answers a leader that asks for signatures under its head.
	Cosign(ctx context.Context, caller string, note []byte) *custodyv1.CosignResponse
	// PrepareCosign is told by a leader which head it is about to ask for.
	PrepareCosign(caller string, size uint64, root merkle.Hash)
	// Heads notes the caller's head, and gives this node's time and the heads that it knows.
	Heads(caller string, request *custodyv1.HeadsRequest) (*custodyv1.HeadsResponse, error)
	// Addresses notes where the caller says that it is reached, and gives where the
	// others are.
	Addresses(caller string, own *custodyv1.NodeAddress) []*custodyv1.NodeAddress
	// Proposals gives the signed commands of a leader as they reached this node,
	// ascending by counter.
	Proposals(node string, term, from uint64) []*custodyv1.SignedProposal
	// State gives this node's statement. The error is a gRPC status.
	State(ctx context.Context, request *custodyv1.StateRequest) (*custodyv1.StateResponse, error)
}

// windowBytes is fixed, because gRPC sizes a window by sending a ping after nearly every
// small message. It lets a catch-up have 10 MB a second at a round trip of 200 ms.
const windowBytes = 2 << 20

// Server answers the other nodes of the ledger.
type Server struct {
	grpc *grpc.Server
	// Serving ends when the listener is closed.
	serving sync.WaitGroup
}

// ServerConfig is what a Server is made of.
type ServerConfig struct {
	Backend    Backend
	Responder  Responder
	Governor   Governor     // nil: the node answers as a program that knows only rules version 1
	Adviser    Adviser      // nil: the node answers as a release without advisories
	Summarizer Summarizer   // nil: as a release without summaries
	Reads      *readlog.Log // nil: the entries that other nodes fetch are not recorded
	Logger     *slog.Logger
}

// Serve answers on the gRPC connections of a peer port until Stop.
func Serve(listener net.Listener, c ServerConfig) *Server {
	s := &Server{grpc: grpc.NewServer(
		grpc.Creds(established{}),
		grpc.WaitForHandlers(true), // they read the store, which is closed next
		grpc.MaxConcurrentStreams(streamsMax),
		grpc.NumStreamWorkers(streamWorkers),
		grpc.MaxRecvMsgSize(messageBytesMax),
		grpc.MaxSendMsgSize(messageBytesMax),
		grpc.MaxHeaderListSize(headerBytesMax),
		grpc.ConnectionTimeout(10*time.Second),
		grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{MinTime: keepaliveTime / 2, PermitWithoutStream: true}),
		grpc.KeepaliveParams(keepalive.ServerParameters{Time: keepaliveTime, Timeout: keepaliveTimeout}),
		grpc.StaticStreamWindowSize(windowBytes),
		grpc.StaticConnWindowSize(2*windowBytes),
		grpc.ReadBufferSize(64<<10),
		grpc.WriteBufferSize(64<<10),
	)}
	calls := &calls{backend: c.Backend, responder: c.Responder, reads: c.Reads, logger: c.Logger, verifier: sign.NewVerifier(sign.PreparedKeysDefault)}
	custodyv1.RegisterPeerServiceServer(s.grpc, calls)
	custodyv1.RegisterAuditServiceServer(s.grpc, proofs{backend: c.Backend})
	if c.Governor != nil {
		custodyv1.RegisterPeerGovernanceServiceServer(s.grpc, governance{governor: c.Governor})
	}
	if c.Summarizer != nil {
		custodyv1.RegisterSummaryPeerServiceServer(s.grpc, summaryService{summarizer: c.Summarizer})
	}
	if c.Adviser != nil {
		custodyv1.RegisterAdvisoryPeerServiceServer(s.grpc, advice{adviser: c.Adviser})
	}
	s.serving.Go(func() {
		if err := s.grpc.Serve(listener); err != nil && !errors.Is(err, grpc.ErrServerStopped) {
			c.Logger.Error("peer server failed", "error", err)
		}
	})
	return s
}

// Stop ends every call and connection.
func (s *Server) Stop() {
	s.grpc.Stop()
	s.serving.Wait()
}

// calls implements PeerService.
type calls struct {
	custodyv1.UnimplementedPeerServiceServer
	backend   Backend
	responder Responder
	reads     *readlog.Log
	verifier  *sign.Verifier
	logger    *slog.Logger
}

// Propose implements PeerService. Submissions are answered in any order.
func (c *calls) Propose(stream grpc.BidiStreamingServer[custodyv1.ProposeRequest, custodyv1.ProposeResponse]) error {
	ctx, cancel := context.WithCancel(stream.Context())
	defer cancel()
	requests := make(chan *custodyv1.ProposeRequest, verifyRunMax)
	responses := make(chan *custodyv1.ProposeResponse, verifyRunMax)
	var working, sending sync.WaitGroup
	working.Go(func() { c.work(ctx, requests, responses) })
	sending.Go(func() {
		for response := range responses {
			if err := stream.Send(response); err != nil {
				cancel()
			}
		}
	})
	err := receiveAll(ctx, stream, requests)
	close(requests)
	if err != nil {
		cancel()
	}
	working.Wait()
	close(responses)
	sending.Wait()
	return err
}

func receiveAll(ctx context.Context, stream grpc.BidiStreamingServer[custodyv1.ProposeRequest, custodyv1.ProposeResponse], into chan<- *custodyv1.ProposeRequest) error {
	for {
		request, err := stream.Recv()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		select {
		case into <- request:
		case <-ctx.Done():
			return status.FromContextError(ctx.Err()).Err()
		}
	}
}

// work verifies what has come in together and has each proposed. It returns
// when requests is closed and everything is answered.
func (c *calls) work(ctx context.Context, requests <-chan *custodyv1.ProposeRequest, responses chan<- *custodyv1.ProposeResponse) {
	var open sync.WaitGroup
	defer open.Wait()
	slots := make(chan struct{}, proposalsOpenMax)
	for request := range requests {
		run := gatherRun(request, requests)
		for i, admitted := range c.admit(run) {
			if admitted.rejection != nil {
				responses <- responseOf(admitted.sequence, ledger.Outcome{Rejection: admitted.rejection, At: admitted.at}, consensus.EntryID{}, nil)
				continue
			}
			slots <- struct{}{}
			open.Go(func() {
				outcome, entry, err := c.backend.Propose(ctx, admitted.submission, contract.WaitOf(run[i].WaitsForFinal))
				responses <- responseOf(admitted.sequence, outcome, entry, err)
				<-slots
			})
		}
	}
}

// gatherRun takes what else is there already.
func gatherRun(first *custodyv1.ProposeRequest, more <-chan *custodyv1.ProposeRequest) []*custodyv1.ProposeRequest {
	run := []*custodyv1.ProposeRequest{first}
	for len(run) < verifyRunMax {
		select {
		case request, ok := <-more:
			if !ok {
				return run
			}
			run = append(run, request)
		default:
			return run
		}
	}
	return run
}

// ReadIndex implements PeerService.
func (c *calls) ReadIndex(ctx context.Context, _ *custodyv1.ReadIndexRequest) (*custodyv1.ReadIndexResponse, error) {
	entry, err := c.backend.ReadIndex(ctx)
	if err != nil {
		return nil, statusOf(err)
	}
	return &custodyv1.ReadIndexResponse{RaftIndex: entry.Index, RaftTerm: entry.Term}, nil
}

// PeerEntries implements PeerService.
func (c *calls) PeerEntries(request *custodyv1.PeerEntriesRequest, stream grpc.ServerStreamingServer[custodyv1.PeerEntriesResponse]) error {
	if request.From >= request.To {
		return status.Errorf(codes.InvalidArgument, "entries %d to %d", request.From, request.To)
	}
	run, bytes := &custodyv1.PeerEntriesResponse{From: request.From}, 0
	caller, _ := callerOf(stream.Context())
	reader := readlog.Reader{Kind: readlog.Node, ID: caller}
	send := func() error {
		c.reads.Note(readlog.Read{Reader: reader, What: "entries", From: run.From, To: run.From + uint64(len(run.Entries))})
		err := stream.Send(run)
		run, bytes = &custodyv1.PeerEntriesResponse{From: run.From + uint64(len(run.Entries))}, 0
		return err
	}
	err := c.backend.Entries(request.From, request.To, func(entry []byte, openings []ledger.Opening) error {
		next := &custodyv1.PeerEntry{Entry: append([]byte(nil), entry...), Openings: openingMessages(openings)}
		run.Entries = append(run.Entries, next)
		if bytes += proto.Size(next); bytes < runBytes {
			return nil
		}
		return send()
	})
	if err == nil && len(run.Entries) > 0 {
		err = send()
	}
	if err != nil {
		return statusOf(err)
	}
	return nil
}

// Rejoin implements PeerService. A node can ask for itself only.
func (c *calls) Rejoin(ctx context.Context, request *custodyv1.RejoinRequest) (*custodyv1.RejoinResponse, error) {
	server, err := consensus.ParseServerID(request.ServerId)
	if err != nil {
		return nil, status.Errorf(codes.InvalidArgument, "server_id: %v", err)
	}
	caller, ok := callerOf(ctx)
	if !ok || caller != server.Node {
		return nil, status.Errorf(codes.PermissionDenied, "node %s asks for a server of node %s", caller, server.Node)
	}
	c.logger.Info("rejoin requested", "server", server.String())
	if err := c.backend.Rejoin(ctx, server); err != nil {
		return nil, statusOf(err)
	}
	c.logger.Info("a node has rejoined", "server", server.String())
	return &custodyv1.RejoinResponse{}, nil
}

// proofs implements the one call of AuditService that peers need.
type proofs struct {
	custodyv1.UnimplementedAuditServiceServer
	backend Backend
}

// GetConsistencyProof implements AuditService; between nodes, the answer is the
// proof alone.
func (p proofs) GetConsistencyProof(_ context.Context, request *custodyv1.GetConsistencyProofRequest) (*custodyv1.GetConsistencyProofResponse, error) {
	proof, err := p.backend.Consistency(request.From, request.To)
	if err != nil {
		return nil, statusOf(err)
	}
	response := &custodyv1.GetConsistencyProofResponse{From: request.From, To: request.To}
	for _, h := range proof {
		response.Proof = append(response.Proof, h[:])
	}
	return response, nil
}
