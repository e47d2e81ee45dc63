// Package signing signs events on items and sends them, or leaves them in a file for the
// signatures of others. Commands say which event it is.
package signing

import (
	"context"
	"fmt"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/cli"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Say signs and records an event that advances one item and needs no other
// signature.
func Say(ctx context.Context, a *cli.App, itemText string, on BuildOn, done string, event func(*custodyv1.ItemRef) proto.Message) error {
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
func About(a *cli.App, item ledger.ItemID, done string, event proto.Message) error {
	w, err := a.Submit(event, fmt.Sprintf(done, item))
	if err != nil {
		return err
	}
	w.Item = item.String()
	return a.Print(w)
}
