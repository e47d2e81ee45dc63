package cli

import (
	"context"
	"fmt"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Say signs and records an event that advances one item and needs no other
// signature.
func Say(ctx context.Context, a *App, itemText string, on BuildOn, done string, event func(*custodyv1.ItemRef) proto.Message) error {
	t, err := on.target(a, itemText)
	if err != nil {
		return err
	}
	ref := &custodyv1.ItemRef{Item: t.Item[:], Prev: t.Prev[:]}
	if on.prev == "" {
		s, err := a.OwnShop()
		if err != nil {
			return err
		}
		response, err := s.Client.GetItem(ctx, t.Item, client.Linearizable)
		if err != nil {
			return err
		}
		ref.Prev = response.Item.Prev
	}
	return About(a, t.Item, done, event(ref))
}

// About signs and records an event that says something about an item.
func About(a *App, item ledger.ItemID, done string, event proto.Message) error {
	w, err := a.Submit(event, fmt.Sprintf(done, item))
	if err != nil {
		return err
	}
	w.Item = item.String()
	return a.Print(w)
}
