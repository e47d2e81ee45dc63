package client

import (
	"context"
	"errors"
	"fmt"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// SignedPromise is a node's signed promise that it has received an event, and that the event will be recorded or
// refused by a deadline. The client has verified the signature.
type SignedPromise struct {
	ledger.Promise
	Payload   []byte
	Signature []byte
}

// AppendReceived sends one signed event, and returns a node's promise without waiting until the event is recorded.
// The ledger may still refuse the event; [Client.ReceiptState] says whether it was recorded. Errors are as for
// [Client.Append].
func (c *Client) AppendReceived(ctx context.Context, event ledger.SignedEvent, openings ...ledger.Opening) (SignedPromise, error) {
	write := Write{Event: event, Openings: openings}
	if err := c.refuseStopped(ctx, write); err != nil {
		return SignedPromise{}, err
	}
	request := write.request()
	request.Wait = custodyv1.Wait_WAIT_RECEIVED
	var promise SignedPromise
	call, err := c.with(ctx, entrusting, func(ctx context.Context, n *node) error {
		response, err := n.ledger.Append(ctx, request)
		if err != nil {
			return err
		}
		err = c.learning(ctx, n, func() (err error) {
			promise, err = c.checkPromise(event.ID(), response.Promise)
			return err
		})
		if err != nil {
			err = n.report(ledger.NoLink, "its promise does not hold", err)
		}
		if open := (*answerError)(nil); errors.As(err, &open) {
			open.answer.unknown = true // the node has the event
		}
		return err
	})
	if err != nil {
		return SignedPromise{}, call.settle(event.ID(), err)
	}
	return promise, nil
}

// checkPromise verifies a promise about an event.
func (c *Client) checkPromise(event ledger.EventID, message *custodyv1.Promise) (SignedPromise, error) {
	p, err := ledger.ParsePromise(message.GetPayload())
	if err != nil {
		return SignedPromise{}, err
	}
	if p.Event != event || p.Ledger != c.id {
		return SignedPromise{}, fmt.Errorf("it is about event %s of ledger %s", p.Event, p.Ledger)
	}
	err = fmt.Errorf("the policy has no node %.40q", p.Node)
	for _, key := range c.statementKeys(p.Node) {
		if err = sign.Verify(key, sign.PAE(sign.PromisePayloadType, message.Payload), message.Signature); err == nil {
			return SignedPromise{Promise: p, Payload: message.Payload, Signature: message.Signature}, nil
		}
	}
	return SignedPromise{}, fmt.Errorf("%w: %w", errNoKey, err)
}
