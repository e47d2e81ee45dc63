package replica

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/contract"
)

// Submit has a submission recorded, or refused, and returns when this node has
// applied it. It may be called on any node: one that does not lead forwards
// the submission to the leader, once. Submit itself never waits until the write is final.
//
// A rejection is an outcome, not an error. The errors are those of
// consensus.Node.Propose: with *consensus.NotLeaderError, ErrCatchingUp,
// ErrOverloaded, ErrDiskFull and ErrStopped nothing was recorded and nothing will be.
// ErrOutcomeUnknown, also when ctx ends, says that only the ledger can tell, by
// the event's id; to submit the same again is always safe.
func (r *Replica) Submit(ctx context.Context, submission ledger.Submission, wait contract.Wait) (ledger.Outcome, error) {
	started := time.Now()
	outcome, err := r.submit(ctx, submission, wait)
	r.metrics.observeSubmit(outcome, err, time.Since(started))
	return outcome, err
}

func (r *Replica) submit(ctx context.Context, submission ledger.Submission, wait contract.Wait) (ledger.Outcome, error) {
	if !r.enter() {
		return ledger.Outcome{}, consensus.ErrOverloaded
	}
	defer r.leave()
	outcome, _, err := r.propose(ctx, submission, wait)
	var elsewhere *consensus.NotLeaderError
	if !errors.As(err, &elsewhere) || elsewhere.Leader == "" || elsewhere.Leader == r.self.Node {
		return outcome, err
	}
	return r.forward(ctx, elsewhere.Leader, submission, wait)
}

// Propose is Submit without forwarding. It also gives the raft entry at which
// the submission was applied; none for one that was refused before.
func (r *Replica) Propose(ctx context.Context, submission ledger.Submission, wait contract.Wait) (ledger.Outcome, consensus.EntryID, error) {
	if !r.enter() {
		return ledger.Outcome{}, consensus.EntryID{}, consensus.ErrOverloaded
	}
	defer r.leave()
	return r.propose(ctx, submission, wait)
}

// enter takes a slot for one submission. It returns false if Config.SubmissionsMax submissions are in progress.
func (r *Replica) enter() bool {
	select {
	case r.slots <- struct{}{}:
		return true
	default:
		return false
	}
}

func (r *Replica) leave() { <-r.slots }

func (r *Replica) propose(ctx context.Context, submission ledger.Submission, wait contract.Wait) (ledger.Outcome, consensus.EntryID, error) {
	if err := r.mayPropose(); err != nil {
		return ledger.Outcome{}, consensus.EntryID{}, err
	}
	done := make(chan submitResult, 1)
	item, rejection := newItem(submission)
	if rejection != nil {
		return ledger.Outcome{Rejection: rejection}, consensus.EntryID{}, nil
	}
	item.Deliver = func(result any, position int, err error) { done <- submitResultOf(result, position, err) }
	item.Deferrable = wait == contract.UntilFinal
	r.remember(submission)
	if err := r.batcher.Submit(item); err != nil {
		return ledger.Outcome{}, consensus.EntryID{}, err
	}
	select {
	case fate := <-done:
		return fate.outcome, fate.entry, fate.err
	case <-ctx.Done():
		return ledger.Outcome{}, consensus.EntryID{}, unknown(context.Cause(ctx))
	}
}

// mayPropose refuses early, before a submission enters the queue, if the disk is full or this node may not propose.
func (r *Replica) mayPropose() error {
	if err := r.checkSpace(); err != nil {
		return err
	}
	if r.node.IsLeader() && !r.stillAlone() {
		return nil
	}
	if err := r.live(); err != nil {
		return err
	}
	return &consensus.NotLeaderError{Leader: r.LeaderElsewhere()}
}

// LeaderElsewhere returns the id of the leader if that is another node, and "" if this node leads or knows no
// leader.
func (r *Replica) LeaderElsewhere() string {
	if r.node.IsLeader() {
		return ""
	}
	if leader := r.node.Leader(); leader != r.self.Node {
		return leader
	}
	return "" // elected, and not ready yet
}

// live is nil unless the node is catching up or stopped.
func (r *Replica) live() error { return r.node.WaitApplied(context.Background(), 0) }

// remember caches the submission's verified events, so that apply need not verify their signatures again.
func (r *Replica) remember(submission ledger.Submission) {
	for _, candidate := range submission {
		r.machine.verified.put(candidate.VerifiedEvent)
	}
}

// forward has the leader propose a submission, and answers from this node's own work. Each receipt must match an entry
// that this node has applied, and a refusal must be one that this node has reached itself.
func (r *Replica) forward(ctx context.Context, leader string, submission ledger.Submission, wait contract.Wait) (ledger.Outcome, error) {
	item, rejection := newItem(submission)
	if rejection != nil {
		return ledger.Outcome{Rejection: rejection}, nil
	}
	refused, stop := r.machine.refusals.listen(item.Data)
	defer stop()
	r.metrics.forwarded.Inc()
	r.remember(submission)
	told, entry, err := r.peers.Propose(ctx, leader, submission, wait)
	if err != nil {
		return ledger.Outcome{}, err
	}
	if err := r.node.WaitCommitted(ctx, entry); err != nil {
		return ledger.Outcome{}, unknown(err)
	}
	if told.Rejection == nil {
		return r.confirm(submission, told)
	}
	select {
	case own := <-refused:
		return own, nil
	default:
		return ledger.Outcome{}, r.unconfirmedRefusal(leader, told.Rejection)
	}
}

// unconfirmedRefusal returns the error for a refusal that rests on the leader's word alone. The leader may be honest:
// a node that catches up from a snapshot does not apply each command.
func (r *Replica) unconfirmedRefusal(leader string, told *ledger.Rejection) error {
	r.logger.Warn("the leader has given a refusal that this node did not reach itself", "leader", leader, "reason", fmt.Sprintf("%.64s", told.Reason))
	return unknown(fmt.Errorf("the leader %s has refused, but this node cannot confirm the refusal", leader))
}

// confirm replaces the leader's receipts by this node's own.
func (r *Replica) confirm(submission ledger.Submission, told ledger.Outcome) (ledger.Outcome, error) {
	if len(told.Receipts) != len(submission) {
		return ledger.Outcome{}, unknown(fmt.Errorf("the leader gave %d receipts for %d events", len(told.Receipts), len(submission)))
	}
	snapshot := r.store.Snapshot()
	defer snapshot.Close()
	var outcome ledger.Outcome
	for i, candidate := range submission {
		receipt, ok, err := snapshot.ReceiptAt(candidate.Event, told.Receipts[i].Index)
		if err != nil {
			return ledger.Outcome{}, unknown(err)
		}
		if !ok || receipt.Leaf != told.Receipts[i].Leaf {
			r.logger.Error("leader's receipt does not match the local ledger", "index", told.Receipts[i].Index)
			return ledger.Outcome{}, unknown(errors.New("the leader's receipt does not fit this node's ledger"))
		}
		receipt.Duplicate = told.Receipts[i].Duplicate
		outcome.Receipts = append(outcome.Receipts, receipt)
	}
	return outcome, nil
}

func unknown(cause error) error {
	if errors.Is(cause, consensus.ErrOutcomeUnknown) {
		return cause
	}
	return fmt.Errorf("%w: %v", consensus.ErrOutcomeUnknown, cause)
}

func newItem(submission ledger.Submission) (item consensus.Item, _ *ledger.Rejection) {
	var err error
	if item.Data, err = encodeSubmission(submission); err != nil {
		return item, ledger.RejectField(ledger.GroupTooLarge, "group", "the group is too large for one Raft entry of %d bytes; split it into smaller groups", CommandBytesMax)
	}
	if len(submission) > 0 {
		item.Owner = submission[0].Party
	}
	return item, nil
}

// submitResult is what became of a submission in the batcher.
type submitResult struct {
	outcome ledger.Outcome
	entry   consensus.EntryID
	err     error
}

func submitResultOf(result any, position int, err error) submitResult {
	a, ok := result.(*applied)
	switch {
	case err != nil:
		return submitResult{err: err}
	case !ok:
		return submitResult{err: unknown(fmt.Errorf("the machine answered with a %T", result))}
	case a.refused != nil:
		return submitResult{outcome: ledger.Outcome{Rejection: a.refused}, entry: a.entry}
	default:
		return submitResult{outcome: a.outcomes[position], entry: a.entry}
	}
}

func (r *Replica) buildCommand(items []consensus.Item) ([]byte, error) {
	submissions, size := make([][]byte, len(items)), submissionsCountBytes
	for i, item := range items {
		submissions[i] = item.Data
		size += len(item.Data)
	}
	return r.seal(kindSubmissions, appendSubmissions(r.proposer.body(size), submissions))
}

// seal stamps and signs a command. A node whose clock no peer confirms acts as if it did not lead, so callers try again.
func (r *Replica) seal(kind commandKind, body []byte) ([]byte, error) {
	now, isConfirmed := r.confirmedTime()
	if !isConfirmed {
		return nil, &consensus.NotLeaderError{}
	}
	return r.proposer.seal(now, kind, body)
}

// errorLabel is the outcome label of an error in the metrics.
func errorLabel(err error) string {
	var notLeader *consensus.NotLeaderError
	switch {
	case errors.Is(err, consensus.ErrOutcomeUnknown):
		return "unknown"
	case errors.Is(err, consensus.ErrOverloaded):
		return "overloaded"
	case errors.Is(err, consensus.ErrCatchingUp):
		return "catching_up"
	case errors.Is(err, consensus.ErrDiskFull):
		return "disk_full"
	case errors.Is(err, consensus.ErrStopped):
		return "stopping"
	case errors.As(err, &notLeader):
		return "no_leader"
	}
	return "error"
}
