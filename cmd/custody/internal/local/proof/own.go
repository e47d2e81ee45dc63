package proof

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// OwnTrade is what a party can find out of its trade without reading the log.
type OwnTrade struct {
	// Applied are the events on its goods up to Size, in the order of their entries, each
	// once, with what the rules wrote for it.
	Applied []provenance.Applied
	// Size is the size of the ledger that all of it is as of.
	Size uint64
	// Proven are the items whose whole history is proven: those that the party owns or
	// owned, and what they were made of.
	Proven int
	// Shown are items that it had without owning them. Their events are signed; what they
	// weigh is the word of the node.
	Shown int
	// LeftOut are items that it had without owning them and whose mass or make changed
	// meanwhile, so that the node does not show enough of them.
	LeftOut []ledger.ItemID
}

// ReadOwnTrade gathers bundles of everything that the party of the client's login has and
// had.
func ReadOwnTrade(ctx context.Context, c *client.Client, party ledger.PartyID, progress func(done, total int)) (*OwnTrade, error) {
	head, err := c.TreeHead(ctx, 0, client.Linearizable)
	if err != nil {
		return nil, err
	}
	items, last, err := ownItems(ctx, c, party)
	if err != nil {
		return nil, err
	}
	g := &gathering{client: c, party: party, progress: progress, last: last, size: head.Size, events: map[uint64]provenance.Applied{}, asked: map[ledger.ItemID]bool{}}
	for g.ask(items); len(g.open) > 0; {
		some := g.open[:min(len(g.open), proofItemsMax)]
		g.open = g.open[len(some):]
		if err := g.prove(ctx, some); err != nil {
			return nil, err
		}
	}
	for _, id := range g.lent {
		if err := g.show(ctx, id); err != nil {
			return nil, err
		}
	}
	trade := &OwnTrade{Size: g.size, Proven: g.proven, Shown: g.shown, LeftOut: g.leftOut}
	for _, index := range slices.Sorted(maps.Keys(g.events)) {
		if index < g.size {
			trade.Applied = append(trade.Applied, g.events[index])
		}
	}
	return trade, nil
}

// ownItems lists what a party has and had, with the last entry on each that the party may
// see, the item that something happened to last first:
// its bundle waits until all the others are final too. What it had is listed before and
// after what it has, so that an item which moves meanwhile is in one of the lists.
func ownItems(ctx context.Context, c *client.Client, party ledger.PartyID) ([]ledger.ItemID, map[ledger.ItemID]uint64, error) {
	last := map[ledger.ItemID]uint64{}
	for _, query := range []client.ItemQuery{{Had: &party}, {Holder: &party}, {Owner: &party}, {Registrant: &party}, {Had: &party}} {
		for view, err := range c.ListItems(ctx, query, client.Linearizable) {
			if err != nil {
				return nil, nil, err
			}
			id := ledger.ItemID(view.Item)
			last[id] = max(last[id], view.LastIndex)
		}
	}
	return slices.SortedFunc(maps.Keys(last), func(a, b ledger.ItemID) int {
		return cmp.Or(cmp.Compare(last[b], last[a]), slices.Compare(a[:], b[:]))
	}), last, nil
}

// gathering puts events of several bundles together.
type gathering struct {
	client      *client.Client
	party       ledger.PartyID
	progress    func(done, total int)
	done, total int

	open    []ledger.ItemID // to be proven
	asked   map[ledger.ItemID]bool
	last    map[ledger.ItemID]uint64 // the last entry on an item that the party may see
	size    uint64                   // up to which all is known
	events  map[uint64]provenance.Applied
	proven  int
	lent    []ledger.ItemID // of which the party may not have all proven that it sees
	shown   int
	leftOut []ledger.ItemID
}

// ask adds items that were not asked for yet.
func (g *gathering) ask(items []ledger.ItemID) {
	for _, id := range items {
		if !g.asked[id] {
			g.asked[id] = true
			g.open = append(g.open, id)
			g.total++
		}
	}
}

// prove fetches a bundle of items, or several where one is refused: it would be too large,
// or the party may not have one of them proven.
func (g *gathering) prove(ctx context.Context, items []ledger.ItemID) error {
	_, report, err := g.client.Bundle(ctx, items...)
	denied, tooLarge := errors.Is(err, &client.Refused{Reason: client.ReasonNotPermitted}), errors.Is(err, &client.Refused{Reason: ledger.TooLarge})
	switch {
	case err == nil:
		g.add(report)
		g.proven += len(items)
		for _, item := range report.Items { // sold, say, and then had on memo
			if item.LastIndex < g.last[item.ID] {
				g.lent = append(g.lent, item.ID)
			}
		}
	case denied && len(items) == 1:
		g.lent = append(g.lent, items[0])
	case (denied || tooLarge) && len(items) > 1:
		half := len(items) / 2
		if err := g.prove(ctx, items[:half]); err != nil {
			return err
		}
		return g.prove(ctx, items[half:])
	default:
		return err
	}
	g.done += len(items)
	g.progress(g.done, g.total)
	return nil
}

func (g *gathering) add(report *bundle.Report) {
	g.size = min(g.size, report.Checkpoint.Size)
	for _, item := range report.Items { // what is set in it has documents of its own, and is in no list
		g.ask(item.Matter.Children)
	}
	for _, a := range report.Applied {
		g.events[a.Index] = provenance.Applied{Event: a.Event.Event, Index: a.Index, RecordedAt: a.RecordedAt, Changes: a.Changes}
	}
}

// show works out what happened to an item that the party had without owning it, from the
// party's own entries and the item as the node shows it.
func (g *gathering) show(ctx context.Context, id ledger.ItemID) error {
	matters, err := g.shownMatters(ctx, id)
	if err != nil {
		return err
	}
	events, err := g.unproven(ctx, id)
	if err != nil {
		return err
	}
	trade := func(a provenance.Applied) bool {
		switch a.Event.Body.(type) {
		case *custodyv1.Incident, *custodyv1.Repair:
			return false
		}
		return true
	}
	if len(events) > 0 && !slices.ContainsFunc(events, trade) {
		return nil // reports on, and repairs of, a piece that the party has sold
	}
	for at := range events {
		applied := &events[at]
		custody, known := custodyAfter(applied.Event)
		if !known {
			g.leftOut = append(g.leftOut, id)
			return nil
		}
		if custody != (ledger.PartyID{}) {
			applied.Changes.Items = []rules.Item{{ID: id, Status: rules.Live, Custody: rules.Inside(custody)}}
		}
		applied.Changes.Matters = matters
	}
	for _, part := range matters[1:] { // what is set in it moves with it, and has documents of its own
		papers, err := g.unproven(ctx, part.Item)
		if err != nil {
			return err
		}
		for _, a := range papers {
			switch a.Event.Body.(type) {
			case *custodyv1.Attest, *custodyv1.AttestWithdraw:
				a.Changes.Matters = matters
				events = append(events, a)
			}
		}
	}
	for _, a := range events {
		g.events[a.Index] = a
	}
	g.shown++
	return nil
}

// unproven gives those events on an item that the party may see and that are in no bundle.
func (g *gathering) unproven(ctx context.Context, id ledger.ItemID) (events []provenance.Applied, err error) {
	for entry, err := range g.client.History(ctx, id, client.Linearizable) {
		if errors.Is(err, client.ErrPartial) {
			break
		}
		if err != nil {
			return nil, err
		}
		if _, proven := g.events[entry.Index]; !proven {
			events = append(events, provenance.Applied{Event: entry.Event, Index: entry.Index, RecordedAt: entry.RecordedAt})
		}
	}
	return events, nil
}

// custodyAfter tells who has an item after an event that leaves it as it is; nobody where
// that did not change. Of other events more would have to be known.
func custodyAfter(event *ledger.Event) (holder ledger.PartyID, known bool) {
	switch body := event.Body.(type) {
	case *custodyv1.Accept:
		return event.Party, body.Received == nil
	case *custodyv1.Reclaim:
		return event.Party, true
	case *custodyv1.Offer:
		return holder, body.Part == nil
	case *custodyv1.Decline, *custodyv1.Withdraw, *custodyv1.Attest, *custodyv1.AttestWithdraw, *custodyv1.BorderCross, *custodyv1.Dispute,
		*custodyv1.AttestReview, *custodyv1.Recall, *custodyv1.Dismiss:
		return holder, true
	}
	return holder, false
}

// shownMatters gives what an item and everything set in it are made of, as a node shows it.
func (g *gathering) shownMatters(ctx context.Context, id ledger.ItemID) (matters []rules.Matter, err error) {
	open := []ledger.ItemID{id}
	for len(open) > 0 {
		response, err := g.client.GetItem(ctx, open[0], client.Linearizable)
		if err != nil {
			return nil, err
		}
		matter := MatterOf(open[0], response.Item.Matter)
		matters, open = append(matters, matter), append(open[1:], matter.Children...)
	}
	return matters, nil
}

// MatterOf returns what a node shows of an item's matter, without its origin.
func MatterOf(id ledger.ItemID, view *custodyv1.MatterView) rules.Matter {
	m := rules.Matter{Item: id, Material: view.GetMaterial(), Form: view.GetForm(), Mass: view.GetMicrograms(), Count: view.GetCount()}
	for _, c := range view.GetComposition() {
		m.Composition = append(m.Composition, rules.Constituent{Metal: c.Metal, Micrograms: c.Micrograms})
	}
	for _, line := range view.GetBill() {
		m.Bill = append(m.Bill, telling.MatterOf(line))
	}
	for _, child := range view.GetChildren() {
		if len(child) == len(ledger.ItemID{}) {
			m.Children = append(m.Children, ledger.ItemID(child))
		}
	}
	return m
}
