package office

import (
	"context"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/oversight"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// namedItemsMax is how many items a message names.
const namedItemsMax = 5

// ResolveGoods finds the item that a clerk means, by its id or by the number of a report that was registered or filed
// with it. It never chooses between two items.
func (s *Service) ResolveGoods(ctx context.Context, text string) (none ledger.ItemID, err error) {
	id, err := ledger.ParseItemID(words.Unspaced(text))
	if err == nil {
		return id, nil
	}
	if business.DamagedID(text) {
		return none, fault.New(business.MistypedItem, "", "%w", err)
	}
	var found []string
	for _, number := range reportNumbers(text) {
		for view, err := range s.Client.ListItems(ctx, client.ItemQuery{OutsideID: number}, client.Linearizable) {
			if err != nil {
				return none, err
			}
			id = wire.ItemID(view.Item)
			if title := id.String() + " (" + oversight.GoodsText(view) + ")"; !slices.Contains(found, title) {
				found = append(found, title)
			}
		}
	}
	switch len(found) {
	case 0:
		return none, fault.New(business.UnknownItem, "", "%w: no goods that still exist have the report number %.60q", business.ErrUnknown, text)
	case 1:
		return id, nil
	}
	return none, fault.New(fault.Invalid, "", "%.60q fits %d items; name one of them by its id: %s",
		text, len(found), words.Some(found, namedItemsMax, "or"))
}

// reportNumbers returns the ways to read a text as a report number, with or without its laboratory.
func reportNumbers(text string) []*custodyv1.OutsideId {
	text = words.OneLine(text)
	if len(text) > ledger.StringBytesMax || parse.Key(text) == "" {
		return nil
	}
	// The whole text may be the number, as in "GRS2027-011234". Or its last word is the number, after any laboratory's name.
	numbers := typedgoods.OutsideIDs("", parse.Key(text), "")
	if at := strings.LastIndex(text, " "); at > 0 && strings.ContainsAny(text[at:], "0123456789") {
		numbers = append(numbers, typedgoods.OutsideIDs(text[:at], parse.Key(text[at:]), "")...)
	}
	for _, number := range numbers {
		number.Number = strings.ToUpper(number.Number)
	}
	return append(numbers, records.ReportNumbers(text)...)
}

// goodsText describes an item, even one that was used up. It returns "" if no node tells.
func (s *Service) goodsText(ctx context.Context, item ledger.ItemID) string {
	ctx, cancel := context.WithTimeout(ctx, records.NewsTimeout)
	defer cancel()
	traced, _ := s.Client.Trace(ctx, client.TraceFrom{Item: item}) // the id names the item in any case
	for _, t := range traced {
		if wire.ItemID(t.Item.Item) == item {
			return oversight.GoodsText(t.Item)
		}
	}
	return ""
}
