package client

import (
	"context"
	"errors"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// TraceFrom says where a trace begins. Exactly one field is set.
type TraceFrom struct {
	Item     ledger.ItemID
	Document [32]byte       // SHA-256 of the file
	Producer string         // or refiner; case is ignored
	Party    ledger.PartyID // what it registered, made, owned, held or filed a document on
}

// Trace returns the goods that were made of an item, or that depend on a document, a producer or a party, in the
// order in which they were made. An association or auditor gets all of them. A dealer gets only goods that it has
// or had, as it last saw them, and only if their own history shows the connection. A trace from an item that the
// dealer may not see is empty.
//
// The read is [Linearizable], and one node supplies it without proof.
func (c *Client) Trace(ctx context.Context, from TraceFrom) (traced []*custodyv1.TracedItem, err error) {
	request := &custodyv1.TraceRequest{}
	switch from {
	case TraceFrom{}:
	case TraceFrom{Item: from.Item}:
		request.From = &custodyv1.TraceRequest_Item{Item: from.Item[:]}
	case TraceFrom{Document: from.Document}:
		request.From = &custodyv1.TraceRequest_DocumentSha256{DocumentSha256: from.Document[:]}
	case TraceFrom{Producer: from.Producer}:
		request.From = &custodyv1.TraceRequest_Producer{Producer: from.Producer}
	case TraceFrom{Party: from.Party}:
		request.From = &custodyv1.TraceRequest_Party{Party: from.Party[:]}
	}
	if request.From == nil {
		return nil, errors.New("a trace begins at exactly one of an item, a document, a producer and a party")
	}
	_, err = c.with(ctx, reading, func(ctx context.Context, n *node) error {
		traced = nil
		stream, err := custodyv1.NewAdvisoryServiceClient(n.checked).Trace(ctx, request)
		if err != nil {
			return err
		}
		return receiveAll(stream.Recv, func(response *custodyv1.TraceResponse) error {
			for _, t := range response.Items {
				if len(t.Item.GetItem()) != len(ledger.ItemID{}) {
					return n.tampered("a traced item without an id")
				}
			}
			traced = append(traced, response.Items...)
			return nil
		})
	})
	if err != nil {
		return nil, err
	}
	return traced, nil
}
