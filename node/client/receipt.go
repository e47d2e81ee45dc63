package client

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Proof is a verified proof that an entry is final. Keep Text with the signed event: anybody who knows the ledger's
// policy can check the two without a node, for example with [Client.VerifyProof].
type Proof struct {
	// Text is the proof in the format C2SP tlog-proof@v1. ledger/SPEC.md defines its extra line.
	Text []byte
	// Index is the entry's position in the ledger, and Leaf is the entry's hash.
	Index uint64
	Leaf  merkle.Hash
	// Final is the checkpoint that includes the entry, with its signers.
	Final *checkpoint.Final
	// Entry has the entry's bytes if the client was given the signed event. Otherwise it is nil, and nothing proves
	// that Leaf belongs to that event.
	Entry []byte

	note *checkpoint.Note // of Final
}

// VerifyProof checks, without a network, that a saved [Proof.Text] proves a signed event to be final. It accepts
// the policies that the client already trusts; after the nodes' keys have changed, call [Client.PolicyBundle]
// first. If one of [Config.Witnesses] has not cosigned the checkpoint, the error wraps [bundle.ErrNotWitnessed].
func (c *Client) VerifyProof(text []byte, signed ledger.SignedEvent) (*Proof, error) {
	proof, err := c.verifyEvent(text, signed)
	if err != nil {
		return nil, err
	}
	return keep(proof, c.witnesses.check(proof))
}

// verifyEvent is VerifyProof without the witnesses.
func (c *Client) verifyEvent(text []byte, signed ledger.SignedEvent) (*Proof, error) {
	p, err := checkpoint.SplitProof(text)
	if err != nil {
		return nil, err
	}
	entry, err := ledger.EntryOf(p.Extra, signed)
	if err != nil {
		return nil, err
	}
	decoded, err := ledger.DecodeEntry(entry)
	if err != nil {
		return nil, err
	}
	if decoded.Index != p.Index {
		return nil, fmt.Errorf("%w: the proof is of entry %d, its extra line of entry %d", checkpoint.ErrMalformed, p.Index, decoded.Index)
	}
	proof, err := c.verifyLeaf(p, text, merkle.LeafHash(entry))
	if err != nil {
		return nil, err
	}
	proof.Entry = entry
	return proof, nil
}

func (c *Client) verifyLeaf(p *checkpoint.Proof, text []byte, leaf merkle.Hash) (*Proof, error) {
	j, err := c.judge(p.Note)
	if err == nil {
		err = p.Under(j.note.Checkpoint, leaf)
	}
	if err != nil {
		return nil, err
	}
	return &Proof{Text: text, Index: p.Index, Leaf: leaf, Final: j.final(), note: j.note}, nil
}

// checkProof verifies what a node gave as proof of a receipt; signed is nil where
// the event is not at hand.
func (c *Client) checkProof(ctx context.Context, n *node, receipt ledger.Receipt, text string, signed *ledger.SignedEvent) (proof *Proof, err error) {
	if signed != nil {
		proof, err = c.proveEvent(ctx, n, []byte(text), *signed)
	} else {
		err = c.learning(ctx, n, func() error {
			p, err := checkpoint.SplitProof([]byte(text))
			if err == nil {
				proof, err = c.verifyLeaf(p, []byte(text), receipt.Leaf)
			}
			return err
		})
		if err == nil {
			err = c.checkFork(ctx, n, proof.note)
		}
	}
	if err == nil && (proof.Index != receipt.Index || proof.Leaf != receipt.Leaf) {
		err = fmt.Errorf("it is of entry %d with leaf %v, the receipt says entry %d with leaf %v", proof.Index, proof.Leaf, receipt.Index, receipt.Leaf)
	}
	if err != nil {
		return nil, n.report(receipt.Index, "the proof of a receipt does not hold", err)
	}
	return proof, nil
}

// proveEvent is verifyEvent of what a node gave.
func (c *Client) proveEvent(ctx context.Context, n *node, text []byte, signed ledger.SignedEvent) (proof *Proof, err error) {
	err = c.learning(ctx, n, func() (err error) {
		proof, err = c.verifyEvent(text, signed)
		return err
	})
	if err == nil {
		err = c.checkFork(ctx, n, proof.note)
	}
	return keep(proof, err)
}

// ReceiptQuery says which event [Client.ReceiptState] looks up. Event is required.
type ReceiptQuery struct {
	Event ledger.EventID
	// Signed is the event itself, if the caller has it. The proof is then checked against the event.
	Signed *ledger.SignedEvent
	// NotAfter is the event's not_after_ms, or 0 if it is not known. Without it, the event is never reported as
	// expired.
	NotAfter uint64
	// WaitFinal keeps asking until the event is final or has expired.
	WaitFinal   bool
	Consistency Consistency
	// recorded is what a node has just said of the event, for another one to bear out or
	// contradict; nil if none has.
	recorded *ledger.Receipt
}

// ReceiptState says whether an event is unknown, committed, final or expired.
type ReceiptState struct {
	Status custodyv1.ReceiptStatus
	// Receipt is nil unless the event is recorded.
	Receipt *ledger.Receipt
	// Proof is set and verified if Status is final.
	Proof *Proof
	// AwaitsWitness reports that the associations have made the event final, but that one of Config.Witnesses has not
	// cosigned yet. Status is then committed.
	AwaitsWitness bool
	At            ReadAt
}

// A client asks again whether an event is final after receiptPollMin, since its question
// has started a round, and then ever less often.
const (
	receiptPollMin = 5 * time.Millisecond
	receiptPollMax = 200 * time.Millisecond
)

// ReceiptState returns whether an event is recorded and, once it is final, its verified proof. With
// [ReceiptQuery.WaitFinal], it waits until ctx ends or [Config.Patience] has passed, and then returns the last
// state without an error. The error is a [*Tampered] if the node's proof is invalid.
func (c *Client) ReceiptState(ctx context.Context, query ReceiptQuery) (*ReceiptState, error) {
	until := time.Now().Add(c.patience)
	state, err := c.receiptState(ctx, query)
	poll := receiptPollMin
	for query.WaitFinal && err == nil && !state.settled() && !state.contradicts(query.recorded) && time.Until(until) > poll {
		select {
		case <-time.After(poll):
			poll = min(2*poll, receiptPollMax)
		case <-ctx.Done():
			return state, nil
		}
		next, again := c.receiptState(ctx, query)
		if again != nil && context.Cause(ctx) != nil {
			return state, nil
		}
		state, err = next, again
	}
	return state, err
}

// settled tells whether waiting can change nothing any more.
func (s *ReceiptState) settled() bool {
	return s.Status == custodyv1.ReceiptStatus_RECEIPT_STATUS_FINAL || s.Status == custodyv1.ReceiptStatus_RECEIPT_STATUS_EXPIRED
}

// contradicts tells whether an event does not stand where a receipt says.
func (s *ReceiptState) contradicts(r *ledger.Receipt) bool {
	return r != nil && (s.Receipt == nil || s.Receipt.Index != r.Index || s.Receipt.Leaf != r.Leaf)
}

func (c *Client) receiptState(ctx context.Context, query ReceiptQuery) (*ReceiptState, error) {
	var state *ReceiptState
	request := &custodyv1.GetReceiptRequest{EventId: query.Event[:], Consistency: query.Consistency.message(), NotAfterMs: query.NotAfter}
	e := asking
	if query.recorded != nil {
		e = checking
	}
	var event []byte
	if query.Signed != nil {
		event = query.Signed.Event
	}
	err := c.withReceipt(ctx, e, event, func(ctx context.Context, n *node, event []byte) error {
		request.Event = event
		response, err := n.ledger.GetReceipt(ctx, request)
		if err != nil {
			return err
		}
		state, err = c.checkState(ctx, n, query, response)
		return err
	})
	return keep(state, err)
}

// checkState reads an answer and demands that its parts fit each other.
func (c *Client) checkState(ctx context.Context, n *node, query ReceiptQuery, response *custodyv1.GetReceiptResponse) (*ReceiptState, error) {
	state := &ReceiptState{Status: response.Status, At: readAt(response.ReadAt)}
	recorded, fits := response.Receipt != nil, false
	switch response.Status {
	case custodyv1.ReceiptStatus_RECEIPT_STATUS_UNKNOWN:
		fits = !recorded
	case custodyv1.ReceiptStatus_RECEIPT_STATUS_EXPIRED:
		fits = !recorded && query.NotAfter != 0 && state.At.LedgerTime > query.NotAfter
	case custodyv1.ReceiptStatus_RECEIPT_STATUS_COMMITTED, custodyv1.ReceiptStatus_RECEIPT_STATUS_FINAL:
		fits = recorded
	}
	if !fits {
		return nil, n.tampered("a receipt of status %v that does not fit it", response.Status)
	}
	if !recorded {
		return state, nil
	}
	receipt, err := checkReceipt(n, query.Event, response.Receipt)
	if err != nil {
		return nil, err
	}
	state.Receipt = &receipt
	if response.Status == custodyv1.ReceiptStatus_RECEIPT_STATUS_FINAL {
		state.Proof, err = c.checkProof(ctx, n, receipt, response.Proof, query.Signed)
	}
	if state.Proof != nil && c.witnesses.check(state.Proof) != nil {
		state.Status, state.Proof, state.AwaitsWitness = custodyv1.ReceiptStatus_RECEIPT_STATUS_COMMITTED, nil, true
	}
	return keep(state, err)
}

// AppendFinal is like [Client.Append], but also waits until the event is final, and returns the verified proof. If
// the event is recorded but not yet final when ctx ends or [Config.Patience] has passed, both the proof and the
// error are nil. [Dealer.Record] returns an error in that case.
//
// The error is also an [*OutcomeUnknown] if one node reports the event as recorded and another node's ledger lacks
// it.
func (c *Client) AppendFinal(ctx context.Context, event ledger.SignedEvent, openings ...ledger.Opening) (ledger.Receipt, *Proof, error) {
	return c.appendFinal(ctx, Write{Event: event, Openings: openings})
}

func (c *Client) appendFinal(ctx context.Context, write Write) (ledger.Receipt, *Proof, error) {
	event := write.Event
	request := write.request()
	request.Wait = custodyv1.Wait_WAIT_FINAL
	ctx, cancel := context.WithTimeoutCause(ctx, c.patience, errPatience)
	defer cancel()
	var proof *Proof
	receipts, err := c.append(ctx, []Write{write}, func(ctx context.Context, n *node) ([]*custodyv1.Receipt, error) {
		response, err := n.ledger.Append(ctx, request)
		c.hearLeader(response.GetLeaderNodeId())
		if err != nil || response.Proof == "" {
			return []*custodyv1.Receipt{response.GetReceipt()}, err
		}
		receipt, err := checkReceipt(n, event.ID(), response.Receipt)
		if err == nil {
			proof, err = c.checkProof(ctx, n, receipt, response.Proof, &event)
		}
		if err != nil && !isTampered(err) {
			err = nil // recorded, and the proof is asked for again
		}
		if proof != nil && c.witnesses.check(proof) != nil {
			proof = nil // a later checkpoint may have the witnesses
		}
		return []*custodyv1.Receipt{response.Receipt}, err
	})
	if err != nil {
		return ledger.Receipt{}, nil, err
	}
	if proof == nil {
		proof, err = c.awaitProof(ctx, event, &receipts[0])
	}
	return receipts[0], proof, err
}

// AppendGroupFinal is like [Client.AppendGroup], but also waits until the group is final, and returns one verified
// proof for each event. If the group is recorded but not final in time, it returns the receipts, no proofs and no
// error. Errors are as for [Client.AppendFinal].
func (c *Client) AppendGroupFinal(ctx context.Context, writes []Write) ([]ledger.Receipt, []*Proof, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, c.patience, errPatience)
	defer cancel()
	receipts, err := c.AppendGroup(ctx, writes)
	if err != nil {
		return nil, nil, err
	}
	proofs := make([]*Proof, len(writes))
	// The last entry is final when all are.
	for i := len(writes) - 1; i >= 0; i-- {
		if proofs[i], err = c.awaitProof(ctx, writes[i].Event, &receipts[i]); err != nil {
			return receipts, nil, err
		}
		if proofs[i] == nil {
			return receipts, nil, nil
		}
	}
	return receipts, proofs, nil
}

// awaitProof waits for the proof of an event that a node says is recorded. That is no
// failure for want of an answer, only for one that contradicts it. What is proven replaces
// a receipt that says otherwise.
func (c *Client) awaitProof(ctx context.Context, event ledger.SignedEvent, receipt *ledger.Receipt) (*Proof, error) {
	state, err := c.ReceiptState(ctx, ReceiptQuery{
		Event: event.ID(), Signed: &event, WaitFinal: true, Consistency: AtLeastSize(receipt.Index + 1), recorded: receipt,
	})
	switch {
	case isTampered(err):
		return nil, err
	case errors.Is(err, &Refused{Reason: ReasonOutOfRange}): // of the whole ledger
		return nil, &OutcomeUnknown{Event: receipt.Event, Cause: fmt.Errorf("one node says that it is entry %d; %w", receipt.Index, err)}
	case err != nil:
		return nil, nil
	case state.Proof != nil:
		if state.contradicts(receipt) {
			*receipt = *state.Receipt
		}
		return state.Proof, nil
	case state.contradicts(receipt):
		return nil, &OutcomeUnknown{Event: receipt.Event, Cause: fmt.Errorf("one node says that it is entry %d, another one has a ledger of %d entries where it is not", receipt.Index, state.At.Size)}
	}
	return nil, nil
}

// Final returns a node's last final checkpoint, verified, and the signed note that contains it. Both are nil if
// there is no final checkpoint yet.
func (c *Client) Final(ctx context.Context) (final *checkpoint.Final, note []byte, err error) {
	_, err = c.with(ctx, asking, func(ctx context.Context, n *node) error {
		response, err := n.audit.GetCheckpoint(ctx, &custodyv1.GetCheckpointRequest{})
		if note = response.GetFinal(); err != nil || note == nil {
			return err
		}
		var j *judged
		err = c.learning(ctx, n, func() (err error) {
			j, err = c.judge(note)
			return err
		})
		if err != nil {
			return n.report(ledger.NoLink, "its final checkpoint is not final", err)
		}
		final = j.final()
		return c.checkFork(ctx, n, j.note)
	})
	if err != nil {
		return nil, nil, err
	}
	return final, note, nil
}
