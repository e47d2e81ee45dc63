package outbox

import (
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/syncing"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// settle moves a recorded request from the outbox into the book, in one transaction.
func (s *Outbox) settle(r *planning.Request, receipts []ledger.Receipt) []*Result {
	results := resultsOf(r, receipts)
	// If this fails the request is still in the outbox, and the next flush settles it.
	_ = s.Book.Update(func(tx *book.Tx) error {
		tx.Dequeue(r.ID())
		for i, e := range r.Events {
			e.Change.Apply(tx, e.Item, receipts[i], r.SignedAt)
			// A change of keys goes into the key log instead of the journal. If that fails, the next sync notes it.
			if changesKey, _ := s.Mail.KeyLog().Note(e.Event, receipts[i]); changesKey {
				continue
			}
			tx.Journal(book.Loss{
				Event: receipts[i].Event, Item: e.Item, Entry: receipts[i].Index,
				At: r.SignedAt, Title: e.Title, Signed: e.Event.Event,
			})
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

// resultsOf returns the results of a recorded request. An auxiliary event has no result of its own: the stock numbers
// that it assigns go into the next result.
func resultsOf(r *planning.Request, receipts []ledger.Receipt) []*Result {
	var results []*Result
	var numbered []planning.Numbered
	for i, e := range r.Events {
		numbered = e.Change.AppendNumbered(numbered, e.Item, receipts[i].Event)
		if e.Auxiliary {
			continue
		}
		result := &Result{Summary: e.Summary, Receipt: receipts[i], Numbered: planning.LastNumbered(numbered)}
		// A repeat waits only for the last result and the last acceptance, so the book stores no other events twice.
		replaces := func(later planning.SignedPlan) bool {
			return !later.Auxiliary && (later.IsAcceptance || !e.IsAcceptance)
		}
		if !slices.ContainsFunc(r.Events[i+1:], replaces) {
			result.Signed = &e.Event
		}
		numbered = nil
		results = append(results, result)
	}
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

// settlePart ends a request of which only the first groups are recorded.
func (s *Outbox) settlePart(r *planning.Request, receipts []ledger.Receipt, refused *client.Refused) error {
	part := *r
	part.Key = planning.RequestKey{}
	part.Events = r.Events[:len(receipts)]
	problem := fault.New(planning.PartlyRecorded, "", "Only partly recorded: %s. The ledger refused the rest (%s). "+
		"Your stock has the pieces that were made, and the parts for the others.", r.Events[len(r.Events)-1].Title,
		refused.Reason)
	s.settle(&part, receipts)
	_ = s.Book.Update(func(tx *book.Tx) error { // the caller gets the error in any case
		tx.SetFailure(r.Events[0].Item, s.Now(), problem.Error())
		return nil
	})
	return &business.Refusal{Refused: refused, Fault: problem}
}

// drop removes a failed request from the outbox. late is the refusal of a request that was sent again, or nil. The
// sender may no longer be waiting for such a refusal, so drop leaves a notice for the inbox.
func (s *Outbox) drop(r *planning.Request, late *client.Refused) error {
	return s.Book.Update(func(tx *book.Tx) error {
		tx.Dequeue(r.ID())
		// A queued sale stays in its queue, which has its own notice.
		stillWaits := r.Events[len(r.Events)-1].Change.PaidUnder != ledger.EventID{}
		if late != nil && !stillWaits {
			for _, e := range r.Events {
				notice := fmt.Sprintf("Not recorded: %s, signed on %s. The ledger refused it (%s). "+
					"Enter it again if it still holds.",
					e.Title, s.Day(r.SignedAt), late.Reason)
				tx.SetFailure(e.Item, s.Now(), notice)
			}
		}
		return nil
	})
}
