package cli

import (
	"context"

	"github.com/spf13/cobra"
	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Countersigning are the flags of what two associations decide together.
type Countersigning struct {
	second, Draft string
	With          []string
}

// Add adds --second, --draft and --with.
func (t *Countersigning) Add(cmd *cobra.Command) {
	cmd.Flags().StringVar(&t.second, "second", "", "the other `association`: its name or party id")
	DraftFlags(cmd, &t.Draft, &t.With)
}

// Decide records what one association says about an item, or drafts it for the
// second one.
func Decide(a *App, item ledger.ItemID, two Countersigning, done string, event func(second []byte) proto.Message) error {
	if two.second == "" {
		return About(a, item, done, event(nil))
	}
	association, err := a.Association(a.Context(), two.second)
	if err != nil {
		return err
	}
	s, err := a.Session()
	if err != nil {
		return err
	}
	return Countersigned(a, s, two, event(association.ID[:]), ledger.ScopeAdminister, association.ID)
}

// Together drafts an event on an item that other parties sign too.
func Together(ctx context.Context, a *App, itemText string, two Countersigning, scopes ledger.Scopes,
	event func(ref *custodyv1.ItemRef, view *custodyv1.ItemView, me ledger.PartyID) (proto.Message, []ledger.PartyID, error)) error {
	item, err := a.Item(itemText)
	if err != nil {
		return err
	}
	s, err := a.Session()
	if err != nil {
		return err
	}
	response, err := s.GetItem(ctx, item, client.Linearizable)
	if err != nil {
		return err
	}
	made, parties, err := event(&custodyv1.ItemRef{Item: item[:], Prev: response.Item.Prev}, response.Item, s.Author.Party())
	if err != nil {
		return err
	}
	return Countersigned(a, s, two, made, scopes, parties...)
}
