package dealer

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Recall warns of everything that rests on an item, a document or a producer. Exactly one of them is set.
type Recall struct {
	Item           ledger.ItemID // may be used up
	DocumentSHA256 []byte
	Producer       string
	Ground         custodyv1.RecallGround
	Second         ledger.PartyID // the association that countersigns; zero if the ledger has no other
}

// PlanRecall plans a recall.
func (s *Service) PlanRecall(ctx context.Context, r Recall) (*Plan, error) {
	body := &custodyv1.Recall{Item: optionalItem(r.Item), DocumentSha256: r.DocumentSHA256, Producer: words.OneLine(r.Producer), Ground: r.Ground}
	switch {
	case min(len(body.Item), 1)+min(len(body.DocumentSha256), 1)+min(len(body.Producer), 1) != 1:
		return nil, fault.New(fault.Invalid, "", "a recall is of an item, a document or a producer; name exactly one")
	case r.Ground == 0:
		return nil, fault.New(fault.Missing, "ground", "say why the goods are recalled")
	}
	p, err := s.newJointPlan(ctx, "a recall", r.Second)
	if err != nil {
		return nil, err
	}
	body.Second = p.cosignWith(r.Second)
	p.body = body
	p.Item = r.Item
	p.sayOf("Recall", "Recalled", format.Recalled(body)+" ("+vocabulary.Word(r.Ground)+")")
	p.warn(irreversible)
	return p, nil
}

// Dismissal lifts a recall, or dismisses another warning.
type Dismissal struct {
	Event  ledger.EventID // the recall, or what raised the warning
	Item   ledger.ItemID  // that the event is about; zero if it is about none
	Second ledger.PartyID // as in a Recall
}

// ItemNotChecked is the code of the warning that a dismissal names no item, and the node does not show whether it should.
const ItemNotChecked fault.Code = "item-not-checked"

// PlanDismissal plans a dismissal. If the node shows the event, its item need not be given.
func (s *Service) PlanDismissal(ctx context.Context, d Dismissal) (*Plan, error) {
	p, err := s.newJointPlan(ctx, "lifting a recall or warning", d.Second)
	if err != nil {
		return nil, err
	}
	event, err := s.recordedEvent(ctx, d.Event)
	if err != nil {
		return nil, err
	}
	what := "the recall or warning of event " + d.Event.String()
	switch none := d.Item == (ledger.ItemID{}); {
	case event == nil && none:
		p.warn(Warning{Code: ItemNotChecked, Field: "item", Routine: true,
			Message: "If that event is about an item, name the item too, or its owners will not see that the warning has ended."})
	case event == nil:
	case none && len(event.Touches()) > 0:
		d.Item = event.Touches()[0]
	case !none && !slices.Contains(event.Touches(), d.Item):
		return nil, fault.New(fault.Invalid, "item", "that event is not about item %s; leave it out", d.Item)
	}
	if event != nil {
		what += " (" + format.EventText(event.Body) + ")"
	}
	p.body = &custodyv1.Dismiss{Event: d.Event[:], Item: optionalItem(d.Item), Second: p.cosignWith(d.Second)}
	p.Item = d.Item
	p.sayOf("Lift", "Lifted", what)
	p.warn(irreversible)
	return p, nil
}

// recordedEvent returns an event of the ledger, or nil if the node does not show its content.
func (s *Service) recordedEvent(ctx context.Context, id ledger.EventID) (*ledger.Event, error) {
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

func optionalItem(id ledger.ItemID) []byte {
	if id == (ledger.ItemID{}) {
		return nil
	}
	return id[:]
}
