package client

import (
	"context"
	"errors"
	"fmt"

	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Write is a signed event to send. Of its openings, only that of a legal name is sent, which the nodes store beside
// the entry. All other openings stay on this computer.
type Write struct {
	Event    ledger.SignedEvent
	Openings []ledger.Opening
	// Despite has the codes of the stops that do not keep a [Dealer] from sending the event; see [Dealer.RecordDespite].
	Despite []summary.Code
}

func (w Write) request() *custodyv1.AppendRequest {
	request := &custodyv1.AppendRequest{Event: &custodyv1.SignedEvent{Event: w.Event.Event, Signatures: w.Event.Signatures}}
	for _, o := range ledger.SharedOpenings(w.Openings) {
		request.Openings = append(request.Openings, &custodyv1.Opening{Field: o.Field, Salt: o.Salt[:], Value: o.Value})
	}
	return request
}

// Append sends one signed event to the ledger. If the error is nil, a majority of the nodes has the event on disk,
// and the node that answered has applied it. Of the openings, only that of a legal name is sent: see [Write].
//
// One node supplies the receipt, without proof. To get a proof, use [Dealer.Record] or [Client.AppendFinal].
//
// If an answer is lost, Append sends the same event again, until ctx ends or [Config.Patience] has passed. It is
// always safe to call Append again with the same signed event: the ledger records an event only once, and a repeat
// gets the first receipt with Duplicate set.
//
// A failed call returns an [*OutcomeUnknown], a [*Refused], an [*Unreachable] or a [*Tampered]. The package
// overview says what to do about each.
func (c *Client) Append(ctx context.Context, event ledger.SignedEvent, openings ...ledger.Opening) (ledger.Receipt, error) {
	write := Write{Event: event, Openings: openings}
	receipts, err := c.append(ctx, []Write{write}, func(ctx context.Context, n *node) ([]*custodyv1.Receipt, error) {
		response, err := n.ledger.Append(ctx, write.request())
		c.hearLeader(response.GetLeaderNodeId())
		return []*custodyv1.Receipt{response.GetReceipt()}, err
	})
	if err != nil {
		return ledger.Receipt{}, err
	}
	return receipts[0], nil
}

// AppendGroup records all events of one [Group] in their order, or none of them. It returns one receipt for each
// event. Retries and errors are as for [Client.Append], and [Refused.Event] is the position of the event at fault.
func (c *Client) AppendGroup(ctx context.Context, writes []Write) ([]ledger.Receipt, error) {
	request := &custodyv1.AppendGroupRequest{}
	for _, w := range writes {
		request.Events = append(request.Events, w.request())
	}
	return c.append(ctx, writes, func(ctx context.Context, n *node) ([]*custodyv1.Receipt, error) {
		response, err := n.ledger.AppendGroup(ctx, request)
		c.hearLeader(response.GetLeaderNodeId())
		return response.GetReceipts(), err
	})
}

func (c *Client) append(ctx context.Context, writes []Write, send func(context.Context, *node) ([]*custodyv1.Receipt, error)) ([]ledger.Receipt, error) {
	if len(writes) == 0 {
		return nil, errors.New("no event to send")
	}
	bytes := 0
	for _, w := range writes {
		bytes += proto.Size(w.request()) + sequenceBytesMax
	}
	if bytes > RequestBytesMax {
		return nil, tooLarge(bytes)
	}
	if err := c.refuseStopped(ctx, writes...); err != nil {
		return nil, err
	}
	var receipts []ledger.Receipt
	call, err := c.with(ctx, recording, func(ctx context.Context, n *node) error {
		messages, err := send(ctx, n)
		if err != nil {
			return err
		}
		receipts, err = checkReceipts(n, writes, messages)
		return err
	})
	if err == nil {
		c.reportRecorded(ctx, writes, receipts)
		return receipts, nil
	}
	event := writes[0].Event.ID()
	var refused *Refused
	if errors.As(err, &refused) && refused.EarlierSendUnknown && len(writes) == 1 {
		// The send that got no answer may have been recorded since.
		if receipt, _, _ := c.Receipt(ctx, event, Linearizable); receipt != nil {
			receipts = []ledger.Receipt{*receipt}
			c.reportRecorded(ctx, writes, receipts)
			return receipts, nil
		}
	}
	return nil, call.settle(event, err)
}

// reportRecorded calls Config.OnRecorded for a write.
func (c *Client) reportRecorded(ctx context.Context, writes []Write, receipts []ledger.Receipt) {
	if last := len(writes) - 1; c.onRecorded != nil {
		c.onRecorded(ctx, writes[last].Event, receipts[last])
	}
}

// tooLarge is what a node would say of a request that it does not even read.
func tooLarge(bytes int) *Refused {
	return &Refused{
		Reason:  ledger.TooLarge,
		Message: fmt.Sprintf("the request has %d bytes, nodes take at most %d; send fewer or smaller events", bytes, RequestBytesMax),
		Code:    codes.ResourceExhausted,
	}
}

// Receipt looks up an event by its id. The receipt is nil if the event was not recorded when the node answered; the
// [ReadAt] says when that was. If [ReadAt.LedgerTime] is past the event's not_after_ms, the event never will be
// recorded. One node supplies the answer, without proof; [Client.ReceiptState] also returns a proof.
func (c *Client) Receipt(ctx context.Context, event ledger.EventID, consistency Consistency) (*ledger.Receipt, ReadAt, error) {
	var receipt *ledger.Receipt
	var at ReadAt
	err := c.withReceipt(ctx, asking, nil, func(ctx context.Context, n *node, _ []byte) error {
		response, err := n.ledger.GetReceipt(ctx, &custodyv1.GetReceiptRequest{EventId: event[:], Consistency: consistency.message()})
		if err != nil {
			return err
		}
		at, receipt = readAt(response.ReadAt), nil
		if response.Receipt == nil {
			return nil
		}
		checked, err := checkReceipt(n, event, response.Receipt)
		receipt = &checked
		return err
	})
	if err != nil {
		return nil, ReadAt{}, err
	}
	return receipt, at, nil
}

func checkReceipts(n *node, writes []Write, messages []*custodyv1.Receipt) ([]ledger.Receipt, error) {
	if len(messages) != len(writes) {
		return nil, n.tampered("%d receipts for %d events", len(messages), len(writes))
	}
	receipts := make([]ledger.Receipt, 0, len(writes))
	for i, message := range messages {
		receipt, err := checkReceipt(n, writes[i].Event.ID(), message)
		if err != nil {
			return nil, err
		}
		receipts = append(receipts, receipt)
	}
	return receipts, nil
}

// checkReceipt reads a receipt and demands that it is one for the event.
func checkReceipt(n *node, event ledger.EventID, message *custodyv1.Receipt) (ledger.Receipt, error) {
	switch {
	case message == nil:
		return ledger.Receipt{}, n.tampered("it has no receipt")
	case string(message.EventId) != string(event[:]):
		return ledger.Receipt{}, n.tamperedAt(message.GetIndex(), "the receipt is for event %.64x, asked was %s", message.EventId, event)
	case len(message.LeafHash) != merkle.HashSize:
		return ledger.Receipt{}, n.tamperedAt(message.GetIndex(), "the receipt's leaf hash has %d bytes", len(message.LeafHash))
	case message.Index == 0:
		return ledger.Receipt{}, n.tamperedAt(message.GetIndex(), "the receipt puts an event in the place of the genesis")
	}
	return ledger.Receipt{
		Event:      event,
		Index:      message.Index,
		RecordedAt: message.RecordedAtMs,
		Leaf:       merkle.Hash(message.LeafHash),
		Duplicate:  message.Duplicate,
	}, nil
}
