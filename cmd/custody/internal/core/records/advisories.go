package records

import (
	"cmp"
	"context"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// ListAdvisories returns a node's advisories on a party's goods.
func (s *Reader) ListAdvisories(ctx context.Context, party ledger.PartyID) (map[ledger.ItemID]book.Advisories, error) {
	var notices []client.Notice
	err := AwaitNews(ctx, s.Book, s.Client, func(ctx context.Context) (err error) {
		notices, err = s.Client.ListAdvisories(ctx, party)
		return err
	})
	if err != nil {
		return nil, err
	}
	all := map[ledger.ItemID]book.Advisories{}
	for _, n := range notices {
		all[n.Item] = book.Advisories{
			Counted: n.Advisories, Unconfirmed: n.Unconfirmed, News: n.News, HasPredecessor: n.HasPredecessor,
		}
	}
	return all, nil
}

// AdvisoriesOf fetches an item's advisories. For goods that are offered to the business, a quorum signs the
// advisories. For other goods, one node supplies them without proof.
func (s *Reader) AdvisoriesOf(ctx context.Context, view *custodyv1.ItemView) (book.Advisories, error) {
	item := wire.ItemID(view.Item)
	if !s.Owns(view) && slices.ContainsFunc(view.OpenOffers, func(o *custodyv1.OpenOffer) bool { return s.IsMe(o.To) }) {
		lists, err := s.Client.Advisories(ctx, item)
		return book.Advisories{Counted: lists[item].Advisories}, err
	}
	notice, err := s.Client.ItemNotice(ctx, item)
	return book.Advisories{
		Counted: notice.Advisories, Unconfirmed: notice.Unconfirmed, HasPredecessor: notice.HasPredecessor,
	}, err
}

// Notices fetches the advisories and late news of an item or, for the zero item, of a party's goods. The zero party
// stands for the business itself, unless the business oversees others; see business.Business.Oversees.
func (s *Reader) Notices(ctx context.Context, item ledger.ItemID, party ledger.PartyID) ([]client.Notice, error) {
	if item != (ledger.ItemID{}) {
		notice, err := s.Client.ItemNotice(ctx, item)
		return []client.Notice{notice}, err
	}
	oversees, err := s.Oversees(ctx)
	if err != nil {
		return nil, err
	}
	if !oversees {
		party = cmp.Or(party, s.Book.Party)
	}
	return s.Client.ListAdvisories(ctx, party)
}
