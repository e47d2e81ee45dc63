package client

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"
	"time"

	"google.golang.org/grpc/codes"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/screen/builtin"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Stopped is the error of a [Dealer] that has not sent an offer, an acceptance or a release, because the goods have a
// stop, such as a recall, a theft or a ban on their import. It wraps a [*Refused] with the reason STOPPED.
// [Dealer.RecordDespite] and [Write.Despite] override it.
type Stopped struct {
	Item ledger.ItemID
	// Stops has the stops of the goods' signed summary, or the code [summary.NotChecked] if the nodes gave none.
	// Each built-in import rule of the dealer's country that flags the goods adds its id as a code, with its reason as
	// the Detail. In any country, [summary.CountryListed] says that later news names a listed country or business.
	Stops summary.Concerns
	// Event is the position of the event in its group.
	Event int
}

func (e *Stopped) Error() string { return e.Unwrap().Error() }

// Unwrap returns the refusal.
func (e *Stopped) Unwrap() error {
	advice := "to go on all the same, pass these codes to RecordDespite or to the outbox"
	if e.Stops.Has(summary.Stolen, summary.Lost) {
		advice = "goods that are reported stolen or lost must be reported recovered first"
	}
	var reasons []string
	for _, stop := range e.Stops {
		if stop.Ground == importRule {
			reasons = append(reasons, fmt.Sprintf("the import rule %s flags it: %s", stop.Code, stop.Detail))
		}
	}
	message := fmt.Sprintf("item %s has a stop (%s); %s", e.Item, strings.Join(codesOf(e.Stops), ", "), strings.Join(append(reasons, advice), "; "))
	return &Refused{Reason: "STOPPED", Message: message, Code: codes.FailedPrecondition, Event: e.Event}
}

// refuseStopped returns a *Stopped if a dealer's write would move goods with a stop that the caller has not accepted.
func (c *Client) refuseStopped(ctx context.Context, writes ...Write) error {
	if c.dealer == nil {
		return nil
	}
	var positions []int
	var items []ledger.ItemID
	for position, write := range writes {
		if item, moves := movedItem(write.Event); moves {
			positions = append(positions, position)
			items = append(items, item)
		}
	}
	stops, err := c.stopsOf(ctx, c.dealer, items)
	if err != nil {
		return err
	}
	for i, item := range items {
		accepted := writes[positions[i]].Despite
		open := stops[item].Filter(func(stop summary.Concern) bool { return !slices.Contains(accepted, stop.Code) })
		if len(open) == 0 {
			continue
		}
		// A write that was recorded before the stop must still get its receipt when it is sent again.
		if receipt, _, err := c.Receipt(ctx, writes[0].Event.ID(), Linearizable); err != nil || receipt != nil {
			return err
		}
		return &Stopped{Item: item, Stops: open, Event: positions[i]}
	}
	return nil
}

// movedItem returns the item of an offer, an acceptance or a release. A malformed event is left for the node to refuse.
func movedItem(signed ledger.SignedEvent) (item ledger.ItemID, moves bool) {
	event, rejection := ledger.DecodeEvent(ledger.RulesVersionNewest, signed)
	if rejection != nil {
		return item, false
	}
	var id []byte
	switch body := event.Body.(type) {
	case *custodyv1.Offer:
		id = body.GetItem().GetItem()
	case *custodyv1.Accept:
		id = body.GetItem().GetItem()
	case *custodyv1.Release:
		id = body.GetItem().GetItem()
	}
	if len(id) != len(item) {
		return item, false
	}
	return ledger.ItemID(id), true
}

// stopsOf returns the stops in the items' signed summaries. An item without a summary gets summary.NotChecked.
func (c *Client) stopsOf(ctx context.Context, dealer *Author, items []ledger.ItemID) (map[ledger.ItemID]summary.Concerns, error) {
	stops := make(map[ledger.ItemID]summary.Concerns, len(items))
	for _, item := range items {
		stops[item] = summary.Concerns{{Code: summary.NotChecked, Rank: summary.Stop}}
	}
	found, err := c.Summaries(ctx, slices.Collect(maps.Keys(stops))...)
	if err != nil && !errors.Is(err, ErrNoSummaries) {
		return nil, err
	}
	for item, signed := range found {
		country, err := c.countryOf(ctx, dealer.Party())
		if err != nil {
			return nil, err
		}
		stops[item] = StopsOf(signed.Body, country, dealer.config.Now())
	}
	return stops, nil
}

// importRule is the ground of a stop whose code is the id of an import rule.
const importRule = "import-rule"

// StopsOf returns what keeps a [Dealer] in a country from trading goods at a time; see [Stopped.Stops]. The same goods
// stop a script of 'custody' whose business has chosen no other rules.
func StopsOf(goods *summary.Summary, country string, now time.Time) summary.Concerns {
	stops := goods.Concerns.Filter(func(concern summary.Concern) bool { return concern.Rank == summary.Stop })
	for _, listed := range builtin.Warnings(goods, nil) {
		listed.Rank = summary.Stop
		stops = append(stops, listed)
	}
	for _, flag := range builtin.Flags(goods, country, milliseconds(now)) {
		stops = append(stops, summary.Concern{
			Code: summary.Code(flag.Rule), Rank: summary.Stop, Ground: importRule, Detail: strings.TrimSpace(flag.Because),
		})
	}
	return stops
}

// countryOf returns a dealer's country, which one node supplies without proof.
func (c *Client) countryOf(ctx context.Context, party ledger.PartyID) (string, error) {
	if known, ok := c.countries.Load(party); ok {
		return known.(string), nil
	}
	response, err := c.GetParty(ctx, party, Linearizable)
	if err != nil {
		return "", err
	}
	c.countries.Store(party, response.Party.Country)
	return response.Party.Country, nil
}

func codesOf(concerns summary.Concerns) (codes []string) {
	for _, concern := range concerns {
		codes = append(codes, string(concern.Code))
	}
	return slices.Compact(codes)
}

// addStops adds the stops of the items' signed summaries to a node's views, which know only of entries that name an item.
func (d *Dealer) addStops(ctx context.Context, views ...*custodyv1.ItemView) error {
	items := make([]ledger.ItemID, len(views))
	for i, view := range views {
		items[i] = ledger.ItemID(view.Item)
	}
	stops, err := d.stopsOf(ctx, d.Author, items)
	for i, view := range views {
		found := stops[items[i]]
		if len(found) == 0 {
			continue
		}
		view.Recalled = view.Recalled || found.Has(summary.Recalled)
		view.Stolen = view.Stolen || found.Has(summary.Stolen)
		view.Lost = view.Lost || found.Has(summary.Lost)
		all := slices.Concat(view.GetNews().GetCodes(), codesOf(found))
		slices.Sort(all)
		view.News = &custodyv1.ItemNews{Codes: slices.Compact(all)}
	}
	return err
}

// GetItem is like [Client.GetItem], but also reads the item's signed summary. The view's Recalled, Stolen and Lost then
// cover news about the item's producer, documents and lot too, and News has the code of each stop. If the nodes gave no
// summary, News has the code "not-checked", and those three fields prove nothing.
func (d *Dealer) GetItem(ctx context.Context, item ledger.ItemID, consistency Consistency) (*custodyv1.GetItemResponse, error) {
	response, err := d.Client.GetItem(ctx, item, consistency)
	if err != nil {
		return nil, err
	}
	return keep(response, d.addStops(ctx, response.Item))
}

// FinalItem is like [Client.FinalItem], and adds the item's stops to the view as [Dealer.GetItem] does.
func (d *Dealer) FinalItem(ctx context.Context, item ledger.ItemID) (*Stated, error) {
	stated, err := d.Client.FinalItem(ctx, item)
	if err != nil {
		return nil, err
	}
	return keep(stated, d.addStops(ctx, stated.Item))
}

// ListItems is like [Client.ListItems], and adds each item's stops to its view as [Dealer.GetItem] does.
func (d *Dealer) ListItems(ctx context.Context, query ItemQuery, consistency Consistency) iter.Seq2[*custodyv1.ItemView, error] {
	return func(yield func(*custodyv1.ItemView, error) bool) {
		var batch []*custodyv1.ItemView
		yieldBatch := func() (goesOn bool) {
			if err := d.addStops(ctx, batch...); err != nil {
				yield(nil, err)
				return false
			}
			for _, view := range batch {
				if !yield(view, nil) {
					return false
				}
			}
			batch = nil
			return true
		}
		for view, err := range d.Client.ListItems(ctx, query, consistency) {
			if err != nil {
				yield(nil, err)
				return
			}
			if batch = append(batch, view); len(batch) == contract.SummarySubjectsMax && !yieldBatch() {
				return
			}
		}
		yieldBatch()
	}
}
