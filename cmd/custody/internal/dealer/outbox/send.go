package outbox

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/syncing"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// enqueue stores a request. One with nothing to lose may go on without a book, or on a full disk.
func (s *Outbox) enqueue(r *planning.Request) error {
	encoded, err := json.Marshal(r)
	if err != nil {
		return err
	}
	err = s.Book.Update(func(tx *book.Tx) error {
		tx.Enqueue(r.ID(), encoded)
		return nil
	})
	r.Stored = err == nil
	if r.Key.ID == "" && !slices.ContainsFunc(r.Events, func(e planning.SignedPlan) bool { return e.Change.IsPrivate() }) {
		return nil
	}
	return err
}

func (s *Outbox) pending() ([]*planning.Request, error) {
	encoded, err := s.Book.Outbox()
	requests := make([]*planning.Request, len(encoded))
	for i, text := range encoded {
		requests[i] = &planning.Request{Stored: true}
		if json.Unmarshal([]byte(text), requests[i]) != nil || len(requests[i].Events) == 0 {
			return nil, fault.New(book.BadBook, "", "private book %s: its outbox is damaged", s.Book.Path)
		}
	}
	return requests, err
}

// send sends a request for the first time.
func (s *Outbox) send(ctx context.Context, r *planning.Request, waitFinal bool) ([]*Result, error) {
	receipts, proofs, err := s.append(ctx, r, waitFinal)
	s.Step("sent")
	if err == nil {
		return s.settle(r, receipts, proofs), nil
	}
	if len(receipts) > 0 && IsFailure(err) { // its first groups are recorded
		return s.resend(ctx, r, waitFinal)
	}
	if r.Stored && IsFailure(err) {
		if dropErr := s.drop(r, nil); dropErr != nil { // it will be sent again, so it has not failed
			return nil, &client.OutcomeUnknown{Event: r.ID(), Cause: dropErr}
		}
	}
	return nil, err
}

// IsFailure reports whether the send that ended with err can never be recorded.
func IsFailure(err error) bool {
	if errors.Is(err, client.ErrOutcomeUnknown) {
		return false
	}
	refused, ok := errors.AsType[*client.Refused](err)
	return ok && !refused.EarlierSendUnknown || errors.Is(err, client.ErrUnreachable)
}

// resend sends a request that may be recorded already. It fails with a refusal, after which the
// request has left the outbox, or with client.ErrOutcomeUnknown.
func (s *Outbox) resend(ctx context.Context, r *planning.Request, waitFinal bool) ([]*Result, error) {
	if s.DryRun {
		return nil, &client.OutcomeUnknown{Event: r.ID(), Cause: business.ErrDryRun}
	}
	receipts, proofs, err := s.append(ctx, r, waitFinal)
	if refused, ok := errors.AsType[*client.Refused](err); ok && IsFailure(err) {
		// A node may refuse, say for a revoked key, before it sees that it has the event.
		if receipts, err = s.receipts(ctx, r); err == nil && len(receipts) < len(r.Events) {
			err = refused
			// Only the rules end a request; a node's own trouble does not.
			ended := slices.Contains(ledger.Reasons, refused.Reason)
			if ended && len(receipts) > 0 {
				return nil, s.settlePart(r, receipts, refused)
			}
			if ended && s.drop(r, refused) == nil {
				return nil, refused
			}
		}
	}
	switch {
	case err == nil:
		return s.settle(r, receipts, proofs), nil
	case errors.Is(err, client.ErrOutcomeUnknown):
		return nil, err
	}
	return nil, &client.OutcomeUnknown{Event: r.ID(), Cause: err}
}

// append sends the groups of a request in order. With an error, it returns the receipts of the earlier groups.
func (s *Outbox) append(ctx context.Context, r *planning.Request, waitFinal bool) (all []ledger.Receipt, _ []*client.Proof, _ error) {
	for _, end := range r.Breaks {
		receipts, _, err := s.appendGroup(ctx, r.Events[len(all):end], false)
		if err != nil {
			return all, nil, err
		}
		all = append(all, receipts...)
		s.Step("group")
	}
	receipts, proofs, err := s.appendGroup(ctx, r.Events[len(all):], waitFinal)
	if err != nil {
		return all, nil, err
	}
	if proofs != nil {
		proofs = append(make([]*client.Proof, len(all)), proofs...)
	}
	return append(all, receipts...), proofs, nil
}

func (s *Outbox) appendGroup(ctx context.Context, events []planning.SignedPlan, waitFinal bool) ([]ledger.Receipt, []*client.Proof, error) {
	writes := make([]client.Write, len(events))
	for i, e := range events {
		writes[i].Event = e.Event
	}
	switch {
	case len(writes) > 1 && waitFinal:
		return s.Client.AppendGroupFinal(ctx, writes)
	case len(writes) > 1:
		receipts, err := s.Client.AppendGroup(ctx, writes)
		return receipts, nil, err
	case waitFinal:
		receipt, proof, err := s.Client.AppendFinal(ctx, writes[0].Event)
		return []ledger.Receipt{receipt}, []*client.Proof{proof}, err
	}
	receipt, err := s.Client.Append(ctx, writes[0].Event)
	return []ledger.Receipt{receipt}, nil, err
}

// receipts returns those of the request's events, up to the first that is not recorded.
func (s *Outbox) receipts(ctx context.Context, r *planning.Request) (receipts []ledger.Receipt, err error) {
	for _, e := range r.Events {
		receipt, _, err := s.Client.Receipt(ctx, e.Event.ID(), client.Linearizable)
		if receipt == nil || err != nil {
			return receipts, err
		}
		receipts = append(receipts, *receipt)
	}
	return receipts, nil
}

// settle moves a recorded request from the outbox into the book, in one transaction.
func (s *Outbox) settle(r *planning.Request, receipts []ledger.Receipt, proofs []*client.Proof) []*Result {
	var results []*Result
	var numbered []planning.Numbered
	for i, e := range r.Events {
		numbered = e.Change.AppendNumbered(numbered, e.Item, receipts[i].Event)
		if e.Auxiliary {
			continue
		}
		result := &Result{Summary: e.Summary, Receipt: receipts[i], Numbered: planning.LastNumbered(numbered)}
		numbered = nil
		if proofs != nil {
			result.Proof = proofs[i]
		}
		results = append(results, result)
	}
	// If this fails the request is still in the outbox, and the next flush settles it.
	_ = s.Book.Update(func(tx *book.Tx) error {
		tx.Dequeue(r.ID())
		for i, e := range r.Events {
			e.Change.Apply(tx, e.Item, receipts[i], r.SignedAt)
			if ofKey, _ := s.Mail.KeyLog().Note(e.Event, receipts[i]); ofKey { // if that fails, the next sync notes it
				continue
			}
			tx.Journal(book.Loss{Event: receipts[i].Event, Item: e.Item, Entry: receipts[i].Index, At: r.SignedAt, Title: e.Title, Signed: e.Event.Event})
			s.keepSigned(tx, e, receipts[i])
		}
		tx.Log(r.Action, r.Steps(receipts)...)
		for _, enclosure := range r.Enclosures {
			if err := s.hooks.StoreEnclosure(tx, enclosure, r.SignedAt); err != nil {
				return err
			}
		}
		return StoreResults(tx, r.Key, r.ID(), results)
	})
	s.NoteWrites(len(r.Events))
	s.Step("settled")
	return results
}

// keepSigned copies a recorded event of this computer, which a node may stop showing, as after a decline.
func (s *Outbox) keepSigned(tx *book.Tx, e planning.SignedPlan, receipt ledger.Receipt) {
	event, rejection := ledger.DecodeEvent(ledger.RulesVersionNewest, e.Event)
	if rejection != nil {
		return
	}
	syncing.NoteOwnDispute(tx, event)
	offers := map[ledger.EventID]*custodyv1.Offer{}
	if accept, ok := event.Body.(*custodyv1.Accept); ok {
		offers[ledger.EventID(accept.Offer)] = &custodyv1.Offer{Part: e.Change.OfferedPart}
	}
	tx.CopyFiling(event, receipt.Index)
	if !s.IsSelfKept() {
		tx.NoteLateFiling(event)
	}
	tx.CopyShipping(s.Book.Party, event, receipt.Index, receipt.RecordedAt, offers)
}

// drop removes a failed request. With a late refusal it leaves a notice for the inbox.
func (s *Outbox) drop(r *planning.Request, late *client.Refused) error {
	return s.Book.Update(func(tx *book.Tx) error {
		tx.Dequeue(r.ID())
		stillWaits := r.Events[len(r.Events)-1].Change.PaidUnder != ledger.EventID{} // and has its own notice
		if late != nil && !stillWaits {
			for _, e := range r.Events {
				notice := fmt.Sprintf("Not recorded: %s, signed on %s. The ledger refused it (%s). Enter it again if it still holds.",
					e.Title, s.Day(r.SignedAt), late.Reason)
				tx.SetFailure(e.Item, s.Now(), notice)
			}
		}
		return nil
	})
}

// Flush sends the pending requests again, unless another caller is sending. Of the errors of
// sending it returns only that no node answers, which spares the caller a second timeout.
func (s *Outbox) Flush(ctx context.Context) error {
	if encoded, err := s.Book.Outbox(); len(encoded) == 0 {
		return err
	}
	unlock, err := s.Book.LockOutbox(ctx, false)
	if errors.Is(err, book.ErrOutboxBusy) {
		return nil
	}
	if err != nil {
		return err
	}
	defer s.hooks.AfterCommit(ctx, false)
	defer unlock()
	requests, err := s.pending()
	for _, r := range requests {
		_, err := s.resend(ctx, r, false)
		if unreachable, ok := errors.AsType[*client.Unreachable](err); ok {
			return unreachable
		}
		if errors.Is(err, client.ErrOutcomeUnknown) {
			break
		}
	}
	return err
}

// checkUnlocked refuses plans on the items of a pending request, unless the ledger refuses that
// request now. Signing both would be signing a double sale.
func (s *Outbox) checkUnlocked(ctx context.Context, plans []*planning.Plan) error {
	requests, err := s.pending()
	for _, r := range requests {
		locked := func(item ledger.ItemID) bool { return slices.Contains(r.Locks, item) }
		if !slices.ContainsFunc(plans, func(p *planning.Plan) bool { return slices.ContainsFunc(p.Items(), locked) }) {
			continue
		}
		switch _, err := s.resend(ctx, r, false); {
		case err == nil:
			return fault.New(planning.ItemChanged, "", "nothing was signed, because an earlier request has just been recorded: %s",
				cmp.Or(r.Events[0].Text, r.Events[0].Title))
		case errors.Is(err, client.ErrOutcomeUnknown):
			return fault.New(planning.ItemPending, "", "nothing was signed, because an earlier request is not confirmed yet: %s", r.Events[0].Title)
		}
	}
	return err
}

// FailureShown is how long the inbox shows a late refusal, unless its item is used again.
const FailureShown = 14 * 24 * time.Hour

// Unsettled describes the requests that are pending, or were refused after their sender had
// stopped waiting. It asks no node.
func (s *Outbox) Unsettled() ([]string, error) {
	notices, err := s.Book.Failures(s.Now().Add(-FailureShown))
	if err != nil {
		return nil, err
	}
	requests, err := s.pending()
	if err != nil {
		return nil, err
	}
	for _, r := range requests {
		for _, e := range r.Events {
			notices = append(notices, "Not confirmed yet: "+e.Title+". It is sent again by itself; do not enter it a second time.")
		}
	}
	return slices.Compact(notices), nil
}

// PendingRequest describes a request whose outcome is unknown.
type PendingRequest struct {
	Event      ledger.EventID // its first
	Title      string
	Locks      []ledger.ItemID
	Enclosures []json.RawMessage // see Attachment.Enclose
	Outgoing   []book.Outgoing   // a line of its shipment to a non-member, if any
}

// PendingRequests lists the outbox.
func (s *Outbox) PendingRequests() (all []PendingRequest, err error) {
	requests, err := s.pending()
	for _, r := range requests {
		p := PendingRequest{Event: r.ID(), Title: r.Events[0].Title, Locks: r.Locks, Enclosures: r.Enclosures}
		if o := r.Events[len(r.Events)-1].Change.Outgoing; o != nil {
			p.Outgoing = append(p.Outgoing, *o)
		}
		all = append(all, p)
	}
	return all, err
}

// settlePart ends a request of which only the first groups are recorded.
func (s *Outbox) settlePart(r *planning.Request, receipts []ledger.Receipt, refused *client.Refused) error {
	part := *r
	part.Key = planning.RequestKey{}
	part.Events = r.Events[:len(receipts)]
	problem := fault.New(planning.PartlyRecorded, "", "Only partly recorded: %s. The ledger refused the rest (%s). "+
		"Your stock has the pieces that were made, and the parts for the others.", r.Events[len(r.Events)-1].Title, refused.Reason)
	s.settle(&part, receipts, nil)
	_ = s.Book.Update(func(tx *book.Tx) error { // the caller gets the error in any case
		tx.SetFailure(r.Events[0].Item, s.Now(), problem.Error())
		return nil
	})
	return &business.Refusal{Refused: refused, Fault: problem}
}
