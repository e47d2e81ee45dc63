package dealer

import (
	"context"
	"errors"
	"fmt"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// DismissedText names what a dismissal ends. event is nil if the node does not show it.
func DismissedText(id ledger.EventID, event *ledger.Event) string {
	if event == nil {
		return "the recall or warning of event " + id.String()
	}
	if recall, ok := event.Body.(*custodyv1.Recall); ok {
		return "the recall of " + format.Recalled(recall) + " (" + vocabulary.Word(recall.Ground) + ")"
	}
	return "the warning of event " + id.String() + " (" + format.EventText(event.Body) + ")"
}

// nameDismissed makes the draft of a dismissal say what it ends, if the node shows that.
func (s *Drafts) nameDismissed(ctx context.Context, d *PostedDraft) {
	body, ok := d.Received.Event.Body.(*custodyv1.Dismiss)
	if !ok {
		return
	}
	var id ledger.EventID
	copy(id[:], body.Event)
	if event, err := s.core.RecordedEvent(ctx, id); err == nil && event != nil {
		d.What = "Lifted " + s.core.Named(DismissedText(id, event))
	}
}

// RecordedEvent returns an event of the ledger, or nil if the node does not show its content.
func (s *Service) RecordedEvent(ctx context.Context, id ledger.EventID) (*ledger.Event, error) {
	receipt, _, err := s.Client.Receipt(ctx, id, client.Linearizable)
	if err != nil {
		return nil, err
	}
	if receipt == nil {
		return nil, &client.Refused{Reason: ledger.NotRecorded, Message: fmt.Sprintf("event %s is not on this ledger", id)}
	}
	entry, _, err := s.Client.VerifyReceipt(ctx, *receipt)
	if errors.Is(err, client.ErrRefused) {
		return nil, nil
	}
	return entry.Event, err
}
