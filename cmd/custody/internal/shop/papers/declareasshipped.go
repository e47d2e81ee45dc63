package papers

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/proof"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/meter"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// NotAsShipped is the code of the error for an invoice whose goods cannot be described as they were shipped.
const NotAsShipped fault.Code = "not-as-shipped"

// changedLine is a line of an invoice whose goods have changed, or were passed on, since they were shipped.
type changedLine struct {
	cutOff uint64 // the last entry as of which the goods are as shipped
	// altered is false if the goods have only crossed a border since. The associations then still call them unchanged.
	altered  bool
	reworked bool // a piece has gained or lost parts
}

// shippedGoods finds out what the goods of an invoice were when they were shipped.
type shippedGoods struct{ *Service }

// chooseAsShipped returns the lines of an invoice or memo, with a cut-off for each line that has changed since. It
// returns nil if the request names no invoice, or if today's goods are still those that were shipped. If the comparison
// with today fails, the lines come with the error, for the later news that was found.
func (s shippedGoods) chooseAsShipped(ctx context.Context, r DeclareRequest) (*selection, error) {
	c, err := s.chooseLines(r)
	if c == nil || err != nil {
		return nil, err
	}
	if err := s.findChangedLines(ctx, c); err != nil || len(c.changed) == 0 {
		return nil, err
	}
	if err := s.compareWithToday(ctx, c); err != nil {
		return c, err
	}
	c.notes = append(c.notes, "the declaration describes "+s.lineNames(c, slices.Collect(maps.Keys(c.changed)))+
		" as shipped, without later work, weighings, recounts or trade; "+declareTodaysGoods)
	return c, nil
}

// declareTodaysGoods is the way out if a declaration as shipped is impossible, or is not what the declarant wants.
const declareTodaysGoods = "to declare the goods as they are today, choose the items instead of the invoice"

// lineNames names a few of the given lines, in the order of the invoice.
func (s shippedGoods) lineNames(c *selection, ids []ledger.ItemID) string {
	const namesMax = 5
	isNamed := make(map[ledger.ItemID]bool, len(ids))
	for _, id := range ids {
		isNamed[id] = true
	}
	var names []string
	for _, id := range c.ids {
		if !isNamed[id] {
			continue
		}
		name := c.lines[id].Stock
		if len(names) <= namesMax { // the other names are only counted
			name = s.lineName(c, id)
		}
		names = append(names, name)
	}
	return words.Some(names, namesMax, "and")
}

// lineName begins with the business's own stock number. A received invoice has the supplier's number.
func (s shippedGoods) lineName(c *selection, id ledger.ItemID) string {
	own, invoiced := s.core.ItemName(id), c.lines[id].Stock
	switch {
	case invoiced == "" || invoiced == own:
		return own
	case c.invoice != nil && c.invoice.Incoming:
		return own + " (" + invoiced + " on the invoice)"
	}
	return invoiced
}

// findChangedLines fills in c.changed from the entries that the business may read.
func (s shippedGoods) findChangedLines(ctx context.Context, c *selection) error {
	standings, err := s.book.Standings(c.ids)
	if err != nil {
		return err
	}
	reader := changeReader{shippedGoods: s, goods: c}
	if c.invoice.Incoming {
		if reader.country, err = s.countryOf(ctx, s.book.Party); err != nil {
			return err
		}
	}
	found := make([]*changedLine, len(c.ids))
	err = meter.Each(ctx, "Looking up what happened to the goods", len(c.ids), func(ctx context.Context, i int) (err error) {
		line, view := c.lines[c.ids[i]], standings[c.ids[i]].View
		isUntouched := c.invoice.Incoming && view.GetLastIndex() == line.Entry && len(view.GetWithin()) == 0
		if !line.OpenPart() && !isUntouched {
			found[i], err = reader.changeOf(ctx, line.Item, line.Entry)
		}
		return err
	})
	c.changed = map[ledger.ItemID]changedLine{}
	for i, change := range found {
		if change != nil {
			c.changed[c.ids[i]] = *change
		}
	}
	return err
}

// changeReader finds the entry that ends the state in which a line was shipped.
type changeReader struct {
	shippedGoods
	goods   *selection
	country string // of the business; set only for a received invoice
}

// receiver returns the party that got the goods. It is zero for a non-member.
func (r changeReader) receiver() ledger.PartyID {
	if r.goods.invoice.Incoming {
		return r.book.Party
	}
	return r.goods.invoice.Partner
}

// changeOf returns nil for goods that are as shipped. The entry trade is their offer, or the entry that handed them over.
func (r changeReader) changeOf(ctx context.Context, item ledger.ItemID, trade uint64) (*changedLine, error) {
	history, err := r.readableHistory(ctx, item)
	if err != nil {
		return nil, err
	}
	handover := slices.IndexFunc(history, func(e client.Entry) bool {
		_, accepts := e.Event.Body.(*custodyv1.Accept)
		return e.Index == trade && rules.Passes(e.Event) || e.Index > trade && accepts && e.Event.Party == r.receiver()
	})
	if handover < 0 { // the offer is still open, or only the buyer sees the part that it became
		return nil, nil
	}
	later := history[handover+1:]

	// A sale ends with the handover. Whatever follows is the buyer's doing, or work for the buyer.
	if r.goods.isSale() {
		changed, err := r.hasChangedSinceSale(ctx, item, history[handover], later)
		if !changed {
			return nil, err
		}
		return &changedLine{cutOff: history[handover].Index}, nil
	}

	// Otherwise the entries up to the first change still belong to the shipment, such as its border crossing and papers.
	offeredOn := false
	for n, e := range later {
		changes := false
		switch body := e.Event.Body.(type) {
		case *custodyv1.Transform, *custodyv1.Reweigh, *custodyv1.ItemVoid, *custodyv1.Reclaim:
			changes = true
		case *custodyv1.Release: // the sender of a memo records one when the holder buys the goods
			changes = r.goods.invoice.Incoming
		case *custodyv1.Accept:
			changes = e.Event.Party != r.receiver()
		case *custodyv1.Offer:
			offeredOn = offeredOn || ledger.PartyID(body.To) != r.receiver()
		case *custodyv1.BorderCross:
			changes = offeredOn || body.From == r.country
		case *custodyv1.Amend:
			isUndone := n+1 < len(later) && isUndo(later[n+1])
			if !isUndo(e) && !isUndone {
				if changes, err = r.restatesOnlyQuantity(ctx, item, history[:handover+1+n], e); err != nil {
					return nil, err
				}
			}
		}
		if changes {
			rest := later[n:]
			return &changedLine{cutOff: e.Index - 1, altered: slices.ContainsFunc(rest, alters), reworked: slices.ContainsFunc(rest, isRework)}, nil
		}
	}
	return nil, nil
}

// hasChangedSinceSale reports whether today's summary of sold goods would show what happened after the sale. That is so
// after work during a repair, when the goods come back or are offered back, and where reads are open.
func (r changeReader) hasChangedSinceSale(ctx context.Context, item ledger.ItemID, sale client.Entry, later []client.Entry) (bool, error) {
	last := sale.Index
	for _, e := range later {
		last = e.Index
		switch e.Event.Body.(type) {
		case *custodyv1.Repair:
		case *custodyv1.Offer, *custodyv1.BorderCross, *custodyv1.Amend:
			if e.Event.Party != r.book.Party {
				return true, nil
			}
		default:
			if alters(e) {
				return true, nil
			}
		}
	}
	if r.receiver() == (ledger.PartyID{}) {
		return false, nil
	}

	// A seller that holds the goods again, or is offered them, sees their state but not the buyer's entries.
	response, err := r.core.Client.GetItem(ctx, item, client.Linearizable)
	if isHidden(err) {
		return false, nil
	}
	return response.GetItem().GetLastIndex() > last, err
}

// restatesOnlyQuantity reports whether an amendment is a recount or a weighing. Any other amendment before the first
// change corrects the description of the shipment itself.
func (r changeReader) restatesOnlyQuantity(ctx context.Context, item ledger.ItemID, earlier []client.Entry, amendment client.Entry) (bool, error) {
	now, was := amendment.Event.Body.(*custodyv1.Amend).Goods, lastRecordOf(item, earlier)
	if isOfItem := wire.ItemID(amendment.Event.Body.(*custodyv1.Amend).Item.GetItem()) == item; isOfItem && was != nil {
		// A business that typed in the goods itself fixes its own mistake when it gives another weight.
		typedHere := earlier[0].Event.Party == r.book.Party
		sameCount := was.Count == now.Count && isEstimate(was.CountBasis) == isEstimate(now.CountBasis)
		if sameCount && (typedHere || was.Mass.GetMicrograms() == now.Mass.GetMicrograms()) {
			return false, nil
		}
	}
	var states [2]*signed.Summary
	for i, cutOff := range []uint64{amendment.Index - 1, amendment.Index} {
		found, err := r.summariesAsOf(ctx, r.goods, map[ledger.ItemID]uint64{item: cutOff})
		if states[i] = found[item]; states[i] == nil {
			return false, err
		}
	}
	before, after := states[0].Body, states[1].Body
	sameQuantity := before.Matter.Portion() == after.Matter.Portion() && isEstimate(before.Matter.CountBasis) == isEstimate(after.Matter.CountBasis)
	return !sameQuantity && !contradicts(after, before, laterWork{}), nil
}

// lastRecordOf returns how the last of some entries that described an item in full did so, or nil if that is not known.
func lastRecordOf(item ledger.ItemID, history []client.Entry) *custodyv1.ItemRegister {
	for _, e := range slices.Backward(history) {
		switch body := e.Event.Body.(type) {
		case *custodyv1.ItemRegister:
			return body
		case *custodyv1.Amend:
			if wire.ItemID(body.Item.GetItem()) == item {
				return body.Goods
			}
		}
	}
	return nil
}

func isEstimate(basis custodyv1.CountBasis) bool {
	return basis == custodyv1.CountBasis_COUNT_BASIS_ESTIMATED
}

func isUndo(e client.Entry) bool {
	amend, _ := e.Event.Body.(*custodyv1.Amend)
	return wire.IsUndo(amend)
}

func isRework(e client.Entry) bool {
	work, _ := e.Event.Body.(*custodyv1.Transform)
	return work.GetProcess() == custodyv1.Process_PROCESS_REWORK
}

// alters reports whether goods are no longer "unchanged" after an entry, as SPEC.md defines it for an endorsement.
func alters(e client.Entry) bool {
	switch e.Event.Body.(type) {
	case *custodyv1.Amend, *custodyv1.Reweigh:
		return true
	}
	return rules.Passes(e.Event)
}

// summariesAsOf fetches the summaries of lines as of their cut-offs.
func (s shippedGoods) summariesAsOf(ctx context.Context, c *selection, cutOffs map[ledger.ItemID]uint64) (map[ledger.ItemID]*signed.Summary, error) {
	found, err := proof.SignedSummariesAsOf(ctx, s.core.Client, cutOffs)
	if err == nil || errors.Is(err, client.ErrTampered) || ctx.Err() != nil {
		return found, err
	}
	names := s.lineNames(c, slices.Collect(maps.Keys(cutOffs)))
	return nil, fault.New(proof.NoSummary, "", "too few associations sign a summary of %s as shipped just now: %w", names, err)
}
