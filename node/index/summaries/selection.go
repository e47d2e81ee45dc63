package summaries

import (
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// selection has the full histories of the items that can affect some summaries.
type selection struct {
	Source    // without its View
	index     recorder
	histories map[ledger.ItemID][]uint64
	events    map[uint64]*ledger.Event
	entries   map[uint64][]byte
	flood     *flood
}

// selectEntries selects all entries on the subjects, their ancestors, the pieces that any of them was set in, their
// earlier records, and the rest of each lot that its registrant corrected. It leaves out the [flood].
func (s Source) selectEntries(ctx context.Context, subjects []signed.Subject) (*selection, error) {
	recorded := recorder{s.view(), &inputs{until: math.MaxUint64, answers: map[int]any{}}}
	strangers := newFlood(s.View)
	s.View = nil
	c := &selection{s, recorded, map[ledger.ItemID][]uint64{}, map[uint64]*ledger.Event{}, map[uint64][]byte{}, strangers}
	var open []ledger.ItemID
	for _, subject := range subjects {
		open = append(open, subject.Item)
	}
	followed, visited := map[uint64]bool{}, map[ledger.ItemID]bool{}
	for ; len(open) > 0; open = open[1:] {
		history, err := c.history(ctx, open[0])
		if err != nil {
			return nil, err
		}
		if !visited[open[0]] {
			visited[open[0]] = true
			for _, p := range c.index.Predecessors(open[0]) {
				open = append(open, p.Item)
			}
		}
		for n, index := range history {
			event := c.events[index]
			if followed[index] || n > 0 && !setsParts(event) {
				continue
			}
			followed[index] = true
			open = append(open, event.Names()...)
			if setsParts(event) {
				open = append(open, event.Outputs()...)
			}
			if _, registered := event.Body.(*custodyv1.ItemRegister); registered && len(history) > 1 { // else nothing became of the lot
				if err := c.addLot(ctx, open[0]); err != nil {
					return nil, err
				}
			}
		}
	}
	if err := c.addReferred(ctx); err != nil {
		return nil, err
	}
	if s.Head.Version < signed.Version2 { // released nodes must agree on version 1
		return c, nil
	}
	return c, c.addAppealed(ctx)
}

// addAppealed selects the rulings that upheld disputes name. They may be about any item, and make those disputes appeals.
func (c selection) addAppealed(ctx context.Context) error {
	var rulings []uint64
	upheld := map[ledger.EventID]bool{}
	for _, event := range c.events {
		if provenance.Upholds(event) {
			upheld[ledger.EventID(event.Body.(*custodyv1.Ruling).Dispute)] = true
		}
	}
	for _, event := range c.events {
		if dispute, _ := event.Body.(*custodyv1.Dispute); upheld[event.ID] && len(dispute.GetEvent()) == len(event.ID) {
			if index := c.index.rulingEntry(ledger.EventID(dispute.Event)); index != 0 && c.events[index] == nil {
				rulings = append(rulings, index)
			}
		}
	}
	slices.Sort(rulings)
	for _, index := range slices.Compact(rulings) {
		if err := c.addEntry(ctx, index); err != nil {
			return err
		}
		if !provenance.Upholds(c.events[index]) { // no other event changes a result
			delete(c.events, index)
		}
	}
	return nil
}

// reading asks the index only about the selected items. The others are in the graph because an event made them too, as
// a melt does a hundred castings, and no summary reads their lists or earlier records.
func (c selection) reading() provenance.Reading {
	return provenance.Reading{
		Size: c.Head.Size, Time: c.Head.At, Whole: true,
		Advise: c.selectedList, Refiled: c.index.refiled, Late: selectedNews{c.index, c.histories},
	}
}

type selectedNews struct {
	provenance.LateNews
	histories map[ledger.ItemID][]uint64
}

func (n selectedNews) Predecessors(item ledger.ItemID) []provenance.Predecessor {
	if _, selected := n.histories[item]; !selected {
		return nil
	}
	return n.LateNews.Predecessors(item)
}

func (c selection) selectedList(item ledger.ItemID, cutOff uint64) []advisory.Advisory {
	if _, selected := c.histories[item]; !selected {
		return nil
	}
	return c.index.advise(item, max(cutOff, c.flood.lastOn[item], c.flood.lastAbout[item]))
}

func setsParts(event *ledger.Event) bool {
	body, _ := event.Body.(*custodyv1.Transform)
	return body.GetProcess() == custodyv1.Process_PROCESS_ASSEMBLE || body.GetProcess() == custodyv1.Process_PROCESS_REWORK
}

// history selects and returns the entries on an item.
func (c selection) history(ctx context.Context, item ledger.ItemID) ([]uint64, error) {
	history, known := c.histories[item]
	if known {
		return history, nil
	}
	err := c.scan(ctx, item, func(index uint64, raw []byte, event *ledger.Event) error {
		history = append(history, index)
		return c.add(ctx, index, raw, event)
	})
	c.histories[item] = history
	c.index.items = append(c.index.items, item)
	return history, err
}

func (c selection) addEntry(ctx context.Context, index uint64) error {
	raw, err := c.Log.Entry(index)
	if err != nil {
		return err
	}
	applied, err := decode(raw)
	if err != nil {
		return err
	}
	return c.add(ctx, index, raw, applied.Event)
}

func (c selection) add(ctx context.Context, index uint64, raw []byte, event *ledger.Event) error {
	if c.events[index] != nil {
		return nil
	}
	if len(c.events) >= bundle.EntriesMax {
		return fmt.Errorf("%w: more than %d entries; ask for fewer items", bundle.ErrTooLarge, bundle.EntriesMax)
	}
	c.events[index], c.entries[index] = event, raw
	return ctx.Err()
}

// addLot selects the registrant's corrections of a lot, and what became of the lot until the last of them or until
// its first sale to a member. That shows whether anybody can have relied on the wrong record.
func (c selection) addLot(ctx context.Context, registered ledger.ItemID) error {
	var until uint64
	for _, until = range c.index.lotCorrections(registered) {
		if err := c.addEntry(ctx, until); err != nil {
			return err
		}
	}
	followed := map[uint64]bool{}
	sales := map[ledger.EventID]bool{}
	for open := []ledger.ItemID{registered}; len(open) > 0 && until > 0; open = open[1:] {
		history, err := c.history(ctx, open[0])
		if err != nil {
			return err
		}
		for _, index := range history[1:] {
			if index > until || followed[index] {
				continue
			}
			followed[index] = true
			event := c.events[index]
			open = append(open, event.Outputs()...)
			switch body := event.Body.(type) {
			case *custodyv1.Offer:
				sales[event.ID] = rules.Offer{Mode: body.Mode}.MovesTitle()
			case *custodyv1.Accept:
				if sales[ledger.EventID(body.Offer)] {
					until = index
				}
			case *custodyv1.Transform:
				open = append(open, event.Items[0].Item) // the piece of a rework
			}
		}
	}
	return nil
}
