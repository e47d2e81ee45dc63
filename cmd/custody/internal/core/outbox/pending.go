package outbox

import (
	"encoding/json"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger"
)

// PendingRequest describes a request whose outcome is unknown.
type PendingRequest struct {
	Event      ledger.EventID // the request's first event
	Title      string
	Locks      []ledger.ItemID
	Enclosures []json.RawMessage // see planning.Attachment.Enclose
	Outgoing   []book.Outgoing   // a line of its shipment to a non-member, if any
}

// PendingRequests lists the outbox.
func (s *Outbox) PendingRequests() (all []PendingRequest, err error) {
	requests, err := s.pending()
	if err != nil {
		return nil, err
	}
	for _, r := range requests {
		p := PendingRequest{Event: r.ID(), Title: r.Events[0].Title, Locks: r.Locks, Enclosures: r.Enclosures}
		if o := r.Events[len(r.Events)-1].Change.Outgoing; o != nil {
			p.Outgoing = append(p.Outgoing, *o)
		}
		all = append(all, p)
	}
	return all, nil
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
			notices = append(notices, "Not confirmed yet: "+e.Title+
				". It is sent again by itself; do not enter it a second time.")
		}
	}
	return slices.Compact(notices), nil
}
