package api

import (
	"bytes"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/api/access"
	"github.com/custodyledger/custodyledger/node/index/advisories"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// news returns the value of ItemView.news.
func (v viewer) news(id ledger.ItemID) (*custodyv1.ItemNews, error) {
	item, _ := v.snapshot.Item(id) // as it is now
	if v.sight.Whole() && !v.missesEntries(v.cache.Past(v.snapshot)) && access.Owns(v.snapshot, v.party, item) {
		return nil, nil
	}
	news, err := access.News(v.snapshot, item, v.sight)
	if v.sight.Whole() && len(news.GetCodes()) == 0 {
		return nil, err
	}
	return news, err
}

// addSoldNews adds the holds and disputes of goods that a party sold to non-members. ListChanged must not name these,
// since that would tell the seller when they were recorded.
func addSoldNews(
	snapshot *store.Snapshot, view *advisories.View, party ledger.PartyID, found []*custodyv1.ItemAdvisories,
) ([]*custodyv1.ItemAdvisories, error) {
	var sold []rules.Item
	for _, kind := range []custodyv1.CaseKind{custodyv1.CaseKind_CASE_KIND_DISPUTE, custodyv1.CaseKind_CASE_KIND_HOLD} {
		view.Cases(kind, 0, func(_ uint64, id ledger.ItemID) bool {
			item, ok := snapshot.Item(id)
			if piece := access.Outermost(snapshot, item); ok && piece.Status == rules.Live && access.SoldBy(piece, party) {
				sold = append(sold, piece)
			}
			return true
		})
	}
	slices.SortFunc(sold, func(a, b rules.Item) int { return bytes.Compare(a.ID[:], b.ID[:]) })
	for _, piece := range slices.CompactFunc(sold, func(a, b rules.Item) bool { return a.ID == b.ID }) {
		news, err := access.News(snapshot, piece, upTo(piece.Owner().Outside.Since))
		if err != nil {
			return nil, retryIfFilling(err)
		}
		at := slices.IndexFunc(found, func(n *custodyv1.ItemAdvisories) bool { return bytes.Equal(n.Item, piece.ID[:]) })
		switch {
		case len(news.GetCodes()) == 0:
		case at >= 0:
			found[at].News = news
		default:
			found = append(found, &custodyv1.ItemAdvisories{Item: piece.ID[:], News: news})
		}
	}
	return found, nil
}
