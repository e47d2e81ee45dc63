package cosign

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Reasons why a node states nothing. They travel in google.rpc.ErrorInfo between nodes and to clients.
const (
	NotFinal  = string(contract.ReasonNotFinal)
	MovedOn   = string(contract.ReasonMovedOn)
	ItemMoved = string(contract.ReasonItemMoved)
	NotFound  = string(contract.ReasonNotFound)
	Recorded  = string(contract.ReasonRecorded)
	TooEarly  = string(contract.ReasonTooEarly)
	NoQuorum  = string(contract.ReasonNoQuorum)
)

const (
	// statePatience is how long a node waits for a final size that it does not
	// have yet.
	statePatience = 2 * time.Second
	// stateAgeMax is how long, by the ledger's time, a node goes on stating things at a size
	// after the ledger has grown. Checkpoints follow each other faster than statements are
	// gathered, so that the last one alone would not do.
	stateAgeMax = time.Minute
)

// unstated is the error of a statement that is not made: FAILED_PRECONDITION,
// NOT_FOUND or UNAVAILABLE with a reason.
func unstated(code codes.Code, reason, format string, args ...any) error {
	s := status.Newf(code, format, args...)
	if detailed, err := s.WithDetails(&errdetails.ErrorInfo{Reason: reason, Domain: contract.ErrorDomain}); err == nil {
		s = detailed
	}
	return s.Err()
}

// ReasonOf gives the reason of an error of State, Statements or Absence, or "".
func ReasonOf(err error) string {
	for _, detail := range status.Convert(err).Details() {
		if info, ok := detail.(*errdetails.ErrorInfo); ok && info.Domain == contract.ErrorDomain {
			return info.Reason
		}
	}
	return ""
}

// State answers another node: what this one states, with its signature, at the
// last final size or a recent one before it. It waits a moment
// for a size that it does not have yet. The error is a gRPC status; ReasonOf
// gives its reason.
func (s *Cosigner) State(ctx context.Context, request *custodyv1.StateRequest) (*custodyv1.StateResponse, error) {
	if s.finalSize() < request.Size { // a timer is not worth its price for the many that do not wait
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, statePatience)
		defer cancel()
	}
	if err := s.awaitFinal(ctx, request.Size); err != nil {
		return nil, err
	}
	payload, payloadType, err := s.state(request)
	if err != nil {
		return nil, err
	}
	keys, err := s.signer()
	if err != nil {
		return nil, unstated(codes.FailedPrecondition, NotSigning, "%v", err)
	}
	return &custodyv1.StateResponse{Payload: payload, Signature: keys.statement.Sign(sign.PAE(payloadType, payload))}, nil
}

// awaitFinal returns when this node has a final checkpoint of at least size.
func (s *Cosigner) awaitFinal(ctx context.Context, size uint64) error {
	if err := s.ledger.Live(); err != nil {
		return unstated(codes.Unavailable, CatchingUp, "%v", err)
	}
	s.Want(size)
	if err := s.ledger.WaitFinal(ctx, size); err != nil {
		return unstated(codes.FailedPrecondition, NotFinal, "this node has no final checkpoint of size %d", size)
	}
	return nil
}

// state makes the payload that every node signs alike. The caller has awaited the size.
func (s *Cosigner) state(request *custodyv1.StateRequest) (payload []byte, payloadType string, err error) {
	snapshot := s.config.Snapshot()
	defer snapshot.Close()
	head, err := s.headAt(snapshot, request.Size)
	if err != nil {
		return nil, "", err
	}
	switch of := request.Of.(type) {
	case *custodyv1.StateRequest_Item:
		if len(of.Item) != len(ledger.ItemID{}) {
			return nil, "", status.Error(codes.InvalidArgument, "item: not an item id")
		}
		statement, err := s.statement(snapshot, ledger.ItemID(of.Item), head.Checkpoint, head.at)
		return statement, sign.StatementPayloadType, err
	case *custodyv1.StateRequest_AbsentEvent:
		if len(of.AbsentEvent) != len(ledger.EventID{}) {
			return nil, "", status.Error(codes.InvalidArgument, "absent_event: not an event id")
		}
		absence, err := s.absence(snapshot, ledger.EventID(of.AbsentEvent), head.Checkpoint, head.at)
		return absence, sign.AbsencePayloadType, err
	}
	return nil, "", status.Error(codes.InvalidArgument, "neither an item nor an event is named")
}

// statedHead is a head that statements are made at.
type statedHead struct {
	checkpoint.Checkpoint
	at uint64 // when its last entry was recorded, unix milliseconds
}

// headAt returns the tree head at a final size. If a larger size is final, it refuses a size from before the last
// change of policy, or one that the ledger outgrew more than stateAgeMax ago.
func (s *Cosigner) headAt(snapshot *store.Snapshot, size uint64) (*statedHead, error) {
	if size == 0 {
		return nil, status.Error(codes.InvalidArgument, "size: an empty ledger has no checkpoint")
	}
	if final := min(s.finalSize(), snapshot.Size()); size < final {
		grown, err := recordedAt(snapshot, size)
		if err != nil {
			return nil, err
		}
		if size <= snapshot.Policy().Since || snapshot.Head().RecordedAt-grown > uint64(stateAgeMax.Milliseconds()) {
			return nil, unstated(codes.Aborted, MovedOn, "size %d is final already", final)
		}
	}
	if last := s.lastStated.Load(); last != nil && last.Size == size {
		return last, nil
	}
	at, err := recordedAt(snapshot, size-1)
	if err != nil {
		return nil, err
	}
	root, err := merkle.RootAt(snapshot, size)
	if err != nil {
		return nil, err
	}
	head := &statedHead{checkpoint.Checkpoint{Origin: snapshot.Policy().For(size).Origin, Size: size, Root: root}, at}
	s.lastStated.Store(head)
	return head, nil
}

func recordedAt(snapshot *store.Snapshot, index uint64) (uint64, error) {
	raw, err := snapshot.Entry(index)
	if err != nil {
		return 0, err
	}
	entry, err := ledger.DecodeEntry(raw)
	if err != nil {
		return 0, err
	}
	return entry.RecordedAt, nil
}

func (s *Cosigner) statement(snapshot *store.Snapshot, id ledger.ItemID, final checkpoint.Checkpoint, at uint64) ([]byte, error) {
	item, ok := snapshot.Item(id)
	switch {
	case snapshot.Err() != nil:
		return nil, snapshot.Err()
	case !ok || item.Registered >= final.Size:
		return nil, unstated(codes.NotFound, NotFound, "there is no such item at size %d", final.Size)
	case item.LastIndex >= final.Size:
		return nil, unstated(codes.Aborted, ItemMoved, "entry %d on the item is not under the final checkpoint of size %d", item.LastIndex, final.Size)
	}
	matter, ok := snapshot.Matter(id)
	if !ok {
		return nil, cmp.Or(snapshot.Err(), fmt.Errorf("item %s has no matter", id))
	}
	contested, err := contested(snapshot, item, final.Size)
	if err != nil {
		return nil, err
	}
	return item.Statement(s.config.LedgerID, matter, contested, final, at).Payload(), nil
}

// contested reports whether another item claims one of the item's outside ids. Items made at or after size do not
// count, and neither do items that have ended since.
func contested(snapshot *store.Snapshot, item rules.Item, size uint64) (bool, error) {
	if item.Status != rules.Live {
		return false, nil
	}
	ids, err := snapshot.OutsideIDs(item)
	if err != nil {
		return false, err
	}
	for _, id := range ids {
		if !snapshot.MayBeShared(id) {
			continue
		}
		claims, err := snapshot.OutsideClaims(id, ledger.ItemID{}, store.PageMax)
		if err != nil {
			return false, err
		}
		for _, claim := range claims {
			if claim == item.ID {
				continue
			}
			if other, ok := snapshot.Item(claim); ok && other.Registered < size {
				return true, nil
			}
		}
	}
	return false, snapshot.Err()
}

func (s *Cosigner) absence(snapshot *store.Snapshot, id ledger.EventID, final checkpoint.Checkpoint, at uint64) ([]byte, error) {
	index, ok := snapshot.EventIndex(id)
	switch {
	case snapshot.Err() != nil:
		return nil, snapshot.Err()
	case ok:
		return nil, unstated(codes.FailedPrecondition, Recorded, "the event is entry %d", index)
	}
	return ledger.Absence{Ledger: s.config.LedgerID, Event: id, Size: final.Size, Root: final.Root, At: at}.Payload(), nil
}
