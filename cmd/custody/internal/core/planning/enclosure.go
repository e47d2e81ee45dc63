package planning

import (
	"encoding/json"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
)

// An Attachment is a feature's private data on a plan, such as a line of a shipment's manifest.
// All attachments in one request must come from the same feature.
type Attachment interface {
	// Enclose returns what the outbox stores with the signed events. It is called once for the whole request, on the
	// first attachment.
	Enclose([]Signed) ([]json.RawMessage, error)
}

// Signed is an event on its way into the outbox. Attachment.Enclose may add to its Summary and Change.
type Signed struct {
	Plan    *Plan
	Event   ledger.SignedEvent
	Summary *Summary
	Change  *Change
}

// enclose adds the enclosures of a request, given the plan of each event.
func (r *Request) enclose(plans []*Plan) (err error) {
	first := slices.IndexFunc(plans, func(p *Plan) bool { return p.attachment != nil })
	if first < 0 {
		return nil
	}
	signed := make([]Signed, len(plans))
	for i, p := range plans {
		e := &r.Events[i]
		signed[i] = Signed{p, e.Event, &e.Summary, &e.Change}
	}
	r.Enclosures, err = plans[first].attachment.Enclose(signed)
	return err
}

// MayQueueMail reports whether recording the plan may leave a message for another business in the book.
func (p *Plan) MayQueueMail() bool { return p.attachment != nil || len(p.change.Notes) > 0 }
