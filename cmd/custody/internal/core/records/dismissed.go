package records

import (
	"context"
	"errors"
	"fmt"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// DismissedText describes the recall or warning that a dismissal ends. event is nil if the node does not show it.
func DismissedText(id ledger.EventID, event *ledger.Event) string {
	if event == nil {
		return "the recall or warning of event " + id.String()
	}
	if recall, ok := event.Body.(*custodyv1.Recall); ok {
		return "the recall of " + format.Recalled(recall) + " (" + vocabulary.Word(recall.Ground) + ")"
	}
	return "the warning of event " + id.String() + " (" + format.EventText(event.Body) + ")"
}

// LateStatement is a late document or a correction that associations can dismiss.
type LateStatement struct {
	Event     string `json:"event"`
	EventItem string `json:"event_item"`
	Party     string `json:"party"`
	Text      string `json:"text"`
}

// LateStatements describes the late documents and corrections that a notice lists.
func (s *Reader) LateStatements(n client.Notice) (list []LateStatement) {
	for _, m := range n.Late {
		what := "a correction"
		party := wire.PartyID(m.Party)
		if m.Kind != 0 {
			what = vocabulary.WithArticle(telling.Declared(m.Kind))
		}
		says := telling.Finding(summary.Finding{Countries: m.Countries})
		if says == "" && m.OriginKind != 0 {
			says = telling.Declared(m.OriginKind)
		}
		says = words.OneLine(words.Join(", ", append([]string{says}, m.Names...)...))
		list = append(list, LateStatement{
			Event: fmt.Sprintf("%x", m.Event), EventItem: wire.ItemID(m.Item).String(), Party: party.String(),
			Text: what + " by " + s.PartyName(party) + words.After(" that says ", says),
		})
	}
	return list
}

// LateStatementText describes an event if the node lists it as late news on an item. Otherwise it returns "".
func (s *Reader) LateStatementText(ctx context.Context, event ledger.EventID, item ledger.ItemID) string {
	if item == (ledger.ItemID{}) {
		return ""
	}
	notice, _ := s.Client.ItemNotice(ctx, item) // on an error, the caller falls back to a general description
	for _, late := range s.LateStatements(notice) {
		if late.Event == event.String() {
			return "the information reported after the sale in event " + late.Event + " (" + late.Text + ")"
		}
	}
	return ""
}

// RecordedEvent returns an event of the ledger, or nil if the node does not show its content.
func (s *Reader) RecordedEvent(ctx context.Context, id ledger.EventID) (*ledger.Event, error) {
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
