package api

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"

	"google.golang.org/grpc/codes"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/node/api/tracing"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// ledgerService is LedgerService.
type ledgerService struct {
	custodyv1.UnimplementedLedgerServiceServer
	config    Config
	backend   Backend
	guard     *guard
	verifiers *verifiers
	workers   *workers     // record the writes of streams
	trust     bundle.Trust // in the genesis
	questions questions    // about outside ids
	tallies   tallies      // of entries on items; see limitFloods
	openCalls atomic.Int64 // unary writes that are being handled
	// keyParties has the party of each key of the ledger that has signed here. It never changes.
	keyParties sync.Map
}

// Append records one event, and answers when its request says.
func (s *ledgerService) Append(ctx context.Context, request *custodyv1.AppendRequest) (*custodyv1.AppendResponse, error) {
	s.openCalls.Add(1)
	defer s.openCalls.Add(-1)
	if request.Wait > custodyv1.Wait_WAIT_RECEIVED || request.Wait < 0 {
		return nil, waitInvalid("wait", fmt.Sprintf("%d is no wait: committed, final or received", request.Wait))
	}
	submission, done, f := s.check(ctx, []*custodyv1.AppendRequest{request})
	if f != nil {
		return nil, f
	}
	if request.Wait == custodyv1.Wait_WAIT_RECEIVED {
		promise, f := s.promise(submission, done)
		if f != nil {
			done()
			return nil, f
		}
		return &custodyv1.AppendResponse{Promise: promise}, nil
	}
	defer done()
	receipts, f := s.record(ctx, submission, contract.WaitOf(request.Wait == custodyv1.Wait_WAIT_FINAL))
	if f != nil {
		return nil, f
	}
	response := &custodyv1.AppendResponse{Receipt: receipts[0], LeaderNodeId: s.backend.LeaderElsewhere()}
	if request.Wait == custodyv1.Wait_WAIT_FINAL {
		if proofs := s.proofs(ctx, receipts); len(proofs) == 1 {
			response.Proof = proofs[0]
		}
	}
	return response, nil
}

// AppendGroup records the events of one group, and answers when its request
// says.
func (s *ledgerService) AppendGroup(ctx context.Context, request *custodyv1.AppendGroupRequest) (*custodyv1.AppendGroupResponse, error) {
	s.openCalls.Add(1)
	defer s.openCalls.Add(-1)
	switch request.Wait {
	case custodyv1.Wait_WAIT_UNSPECIFIED, custodyv1.Wait_WAIT_COMMITTED, custodyv1.Wait_WAIT_FINAL:
	default:
		return nil, waitInvalid("wait", fmt.Sprintf("%d is no wait of a group: committed or final", request.Wait))
	}
	if f := checkWaits(request.Events); f != nil {
		return nil, f
	}
	submission, done, f := s.check(ctx, request.Events)
	if f != nil {
		return nil, f
	}
	defer done()
	receipts, f := s.record(ctx, submission, contract.WaitOf(request.Wait == custodyv1.Wait_WAIT_FINAL))
	if f != nil {
		return nil, f
	}
	response := &custodyv1.AppendGroupResponse{Receipts: receipts, LeaderNodeId: s.backend.LeaderElsewhere()}
	if request.Wait == custodyv1.Wait_WAIT_FINAL {
		response.Proofs = s.proofs(ctx, receipts)
	}
	return response, nil
}

// check makes a submission of what a unary call brings, when it is the caller's turn. Unless
// there is a fault, done must be called when the write has its outcome.
func (s *ledgerService) check(ctx context.Context, requests []*custodyv1.AppendRequest) (submission ledger.Submission, done func(), f *fault) {
	w, f := s.accept(requests)
	if f == nil {
		done, f = s.writeTurn(ctx, w, nil)
	}
	if f == nil {
		if submission, f = s.verify(ctx, w); f != nil {
			done()
		}
	}
	if f != nil {
		s.guard.calls.observeWrite(nil, f)
	}
	return submission, done, f
}

// record is submit for a unary call: where this node forwarded an event and does
// not know what became of it, the answer carries its promise.
func (s *ledgerService) record(ctx context.Context, submission ledger.Submission, wait contract.Wait) ([]*custodyv1.Receipt, *fault) {
	if s.config.Signer == nil || len(submission) > 1 {
		return s.submit(ctx, submission, wait)
	}
	ctx, cancel := ahead(ctx)
	defer cancel()
	receipts, f := s.submit(ctx, submission, wait)
	if f != nil && f.unknown && f.code != codes.Canceled && s.backend.Status().State != custodyv1.NodeState_NODE_STATE_LEADER {
		if promise, none := s.promise(submission, func() {}); none == nil {
			f.promise = promise
		}
	}
	return receipts, f
}

// accepted is a write whose form is checked and whose signatures are not.
type accepted struct {
	events   []*ledger.Event
	openings [][]ledger.Opening
}

// accept checks everything about a write that takes no state and no signature.
func (s *ledgerService) accept(requests []*custodyv1.AppendRequest) (*accepted, *fault) {
	if len(requests) > ledger.GroupEventsMax {
		return nil, invalid(ledger.TooLarge, "events", fmt.Sprintf("%d events in one request, at most %d; send groups one by one", len(requests), ledger.GroupEventsMax))
	}
	w := &accepted{}
	for i, request := range requests {
		if request.GetEvent() == nil {
			f := invalid(ledger.MissingField, "event", "the field is required: the signed event")
			f.event = i
			return nil, f
		}
		signed := ledger.SignedEvent{Event: request.Event.Event, Signatures: request.Event.Signatures}
		event, rejection := ledger.DecodeEvent(ledger.RulesVersionNewest, signed)
		if rejection != nil {
			return nil, refusal(rejection, i)
		}
		if event.Ledger != s.config.Ledger {
			return nil, refusal(ledger.RejectField(ledger.WrongLedger, "ledger_id", "the event is signed for ledger %s, this is ledger %s; sign it for this one, or send it to the other", event.Ledger, s.config.Ledger), i)
		}
		openings, rejection := ledger.DecodeOpenings(event, request.Openings)
		if rejection != nil {
			return nil, refusal(rejection, i)
		}
		w.events = append(w.events, event)
		w.openings = append(w.openings, ledger.SharedOpenings(openings))
	}
	if at, rejection := ledger.CheckGroup(w.events); rejection != nil {
		return nil, refusal(rejection, at)
	}
	return w, nil
}

// acceptStreamed is accept for a stream, whose writes have no wait.
func (s *ledgerService) acceptStreamed(requests []*custodyv1.AppendRequest) (*accepted, *fault) {
	if f := checkWaits(requests); f != nil {
		return nil, f
	}
	return s.accept(requests)
}

func (s *ledgerService) verify(ctx context.Context, w *accepted) (ledger.Submission, *fault) {
	defer tracing.Step(ctx, verifyStep)()
	// The only open write has nobody to share a batch with, so waking a worker would only delay it.
	if s.openCalls.Load() == 1 {
		return s.submission(ctx, w, s.verifiers.alone(w.events))
	}
	job, err := s.verifiers.calls.verify(ctx, w.events)
	if err != nil {
		f, _ := infrastructureFault(err, false)
		return nil, f
	}
	return s.submission(ctx, w, job)
}

const verifyStep = "verify signatures"

// submission gives a write whose verification is done, unless that refuses it.
func (s *ledgerService) submission(ctx context.Context, w *accepted, job *verification) (ledger.Submission, *fault) {
	if job.fault != nil {
		return nil, job.fault
	}
	for at, rejection := range job.rejections {
		if rejection != nil {
			if c := connectionOf(ctx); c != nil {
				c.forged.Store(true)
			}
			return nil, refusal(rejection, at)
		}
	}
	verified := job.verified
	if f := s.signedByCaller(ctx, verified); f != nil {
		return nil, f
	}
	if f := s.refuseSeconds(ctx, w.events); f != nil {
		return nil, f
	}
	if f := s.limitFloods(ctx, w.events); f != nil {
		return nil, f
	}
	submission := make(ledger.Submission, len(verified))
	for i := range verified {
		submission[i] = ledger.Candidate{VerifiedEvent: verified[i], Openings: w.openings[i]}
	}
	return submission, nil
}

// signedByCaller refuses events that a party's login came with and that the party neither
// acts in nor signed. A write needs no login: then the signatures alone count.
func (s *ledgerService) signedByCaller(ctx context.Context, events []ledger.VerifiedEvent) *fault {
	c, f := s.guard.identify(ctx)
	if f != nil || c.party == (ledger.PartyID{}) {
		return nil
	}
	for i, event := range events {
		if !c.takesPartIn(event.Event) {
			return &fault{
				code: codes.PermissionDenied, reason: contract.ReasonNotCaller, event: i,
				message: fmt.Sprintf("the event is party %s's, and the login that came with it is party %s's; log in as whoever signs, or send it without a login", event.Party, c.party),
			}
		}
	}
	return nil
}

// submit has a write recorded, or says why not.
func (s *ledgerService) submit(ctx context.Context, submission ledger.Submission, wait contract.Wait) (receipts []*custodyv1.Receipt, f *fault) {
	defer tracing.Step(ctx, "commit and apply")()
	outcome, err := s.backend.Submit(ctx, submission, wait)
	defer func() { s.guard.calls.observeWrite(outcome.Receipts, f) }()
	switch {
	case err != nil:
		f, logged := infrastructureFault(err, true)
		if logged {
			s.config.Logger.Error("write failed with a server error", "reason", string(f.reason), "error", err)
		}
		return nil, f
	case outcome.Rejection != nil:
		said, err := s.discreet(ctx, submission, outcome)
		if err != nil {
			f, _ := infrastructureFault(err, false)
			return nil, f
		}
		return nil, refusal(said.Rejection, said.At)
	case len(outcome.Receipts) != len(submission):
		s.config.Logger.Error("write returned the wrong number of receipts", "receipts", len(outcome.Receipts), "events", len(submission))
		return nil, nodeFault(true)
	}
	for _, r := range outcome.Receipts {
		receipts = append(receipts, receiptMessage(r))
	}
	return receipts, nil
}

func receiptMessage(r ledger.Receipt) *custodyv1.Receipt {
	return &custodyv1.Receipt{
		EventId:      r.Event[:],
		Index:        r.Index,
		RecordedAtMs: r.RecordedAt,
		LeafHash:     r.Leaf[:],
		Duplicate:    r.Duplicate,
	}
}

// notTried is the fault of a write that builds on one without an outcome.
func notTried() *fault {
	return &fault{
		code: codes.Unavailable, reason: contract.ReasonNotTried, retry: retrySoon,
		message: "an earlier write of this stream on the same item or party has no outcome, so this one was not tried; send both again in their order",
	}
}
