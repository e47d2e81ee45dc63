package api

import (
	"context"
	"errors"
	"fmt"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/api/share"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/index/advisories"
	"github.com/custodyledger/custodyledger/node/store"
)

// refusal is the fault of an event that the rules refuse, or whose form they
// do.
func refusal(r *ledger.Rejection, event int) *fault {
	code, sentence := r.Reason.Explain()
	return &fault{
		code:    code,
		reason:  r.Reason,
		field:   printable(r.Field, fieldBytesMax),
		message: printable(r.Message, messageBytesMax),
		event:   event,
		foreign: sentence == "",
	}
}

// How long a client should wait before it tries again.
const (
	retrySoon     = 100 * time.Millisecond // another node, or a moment
	retryElection = 300 * time.Millisecond
	retryShare    = time.Second
	retryCatchUp  = 2 * time.Second
)

// infrastructureFault is the fault behind an error that is neither the request's nor the
// rules'. write says that something may have been recorded unless the error
// says otherwise; logged is false where nobody needs to hear of it.
func infrastructureFault(err error, write bool) (f *fault, logged bool) {
	var own *fault
	if errors.As(err, &own) {
		return own, false
	}
	var notLeader *consensus.NotLeaderError
	switch {
	case errors.Is(err, consensus.ErrOutcomeUnknown):
		return &fault{
			code: codes.Unavailable, reason: contract.ReasonOutcomeUnknown, unknown: true, retry: retrySoon,
			message: "the event may or may not be recorded; ask GetReceipt for its id, or send the same event again, which is always safe",
		}, false
	case errors.As(err, &notLeader):
		return &fault{
			code: codes.Unavailable, reason: contract.ReasonNoLeader, retry: retryElection, leader: notLeader.Leader,
			message: "the nodes have no leader that could be asked; nothing was recorded; try again or ask another node",
		}, false
	case errors.Is(err, consensus.ErrOverloaded):
		return &fault{
			code: codes.ResourceExhausted, reason: contract.ReasonOverloaded, retry: retrySoon,
			message: "the node has too many writes in flight; nothing was recorded; send fewer at a time or try again",
		}, false
	case errors.Is(err, consensus.ErrDiskFull):
		return &fault{
			code: codes.ResourceExhausted, reason: contract.ReasonDiskFull, retry: retryElection,
			message: "the disk of the node or of its leader is almost full; nothing was recorded; ask another node and tell the operator",
		}, false
	case errors.Is(err, share.ErrExceeded):
		return &fault{
			code: codes.ResourceExhausted, reason: contract.ReasonOverloaded, retry: retryShare,
			message: "you ask for more than your share of this node; nothing was done; send fewer requests at a time, or try again",
		}, false
	case errors.Is(err, consensus.ErrTooLarge):
		return invalid(ledger.GroupTooLarge, "group", fmt.Sprintf("the events take more than the %d bytes of one Raft entry; send them in smaller groups", consensus.CommandBytesMax)), false
	case errors.Is(err, contract.ErrNoSummaries):
		return &fault{code: codes.FailedPrecondition, reason: contract.ReasonMethodClosed, message: err.Error()}, false
	case errors.Is(err, contract.ErrKeyNotLive):
		return invalid(contract.ReasonInvalidArgument, "declaration.key_id", err.Error()), false
	case errors.Is(err, contract.ErrBehind), errors.Is(err, advisories.ErrBehind):
		return &fault{code: codes.Unavailable, reason: contract.ReasonCatchingUp, retry: retryCatchUp, message: printable(err.Error(), messageBytesMax)}, false
	case errors.Is(err, consensus.ErrCatchingUp):
		return &fault{
			code: codes.Unavailable, reason: contract.ReasonCatchingUp, retry: retryCatchUp,
			message: "the node is fetching and verifying what it missed; nothing was recorded; ask another node",
		}, false
	case errors.Is(err, consensus.ErrStopped), errors.Is(err, store.ErrClosed):
		return stopping(), false
	case errors.Is(err, context.Canceled):
		return &fault{
			code: codes.Canceled, reason: contract.ReasonDeadline, unknown: write,
			message: "the call was cancelled",
		}, false
	case errors.Is(err, context.DeadlineExceeded):
		return &fault{
			code: codes.DeadlineExceeded, reason: contract.ReasonDeadline, unknown: write, retry: retrySoon,
			message: "the time of the call ran out before the answer",
		}, false
	case errors.Is(err, store.ErrCorrupt), errors.Is(err, store.ErrFailed):
		return &fault{
			code: codes.Unavailable, reason: contract.ReasonDataFault, unknown: write, retry: retrySoon,
			message: "this node cannot read its own data and does not guess; ask another node",
		}, true
	}
	return nodeFault(write), true
}

func stopping() *fault {
	return &fault{
		code: codes.Unavailable, reason: contract.ReasonStopping, retry: retrySoon,
		message: "the node is shutting down; nothing was recorded by this call; ask another node",
	}
}

func nodeFault(write bool) *fault {
	return &fault{
		code: codes.Unavailable, reason: contract.ReasonNodeFault, unknown: write, retry: retrySoon,
		message: "the node met a fault of its own, which its log describes; ask another node",
	}
}

// received is the fault behind an error of receiving a request, which grpc made.
func received(err error) *fault {
	switch status.Code(err) {
	case codes.ResourceExhausted:
		return &fault{
			code: codes.ResourceExhausted, reason: ledger.TooLarge,
			message: fmt.Sprintf("the request is larger than %d bytes; send fewer or smaller events", contract.RequestBytesMax),
		}
	case codes.Canceled:
		return &fault{code: codes.Canceled, reason: contract.ReasonDeadline, message: "the call was cancelled"}
	case codes.DeadlineExceeded:
		return &fault{code: codes.DeadlineExceeded, reason: contract.ReasonDeadline, retry: retrySoon, message: "the time of the call ran out before the request came"}
	case codes.Unavailable:
		return &fault{code: codes.Unavailable, reason: contract.ReasonDeadline, retry: retrySoon, message: "the connection ended before the request came"}
	}
	return malformed("", "the request's frame is not valid")
}
