package papers

import (
	"context"
	"errors"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/proof"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/report"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// This file adds to a printout what a business sees of goods beyond a bundle. All of it comes from the business's own
// reads, so the nodes decide what is confidential.

// seenItemsMax bounds the items of a lineage that is read one item at a time.
const seenItemsMax = 500

// AddSeen adds the goods whose bundle is confidential, and who has the pieces that the other goods are set in.
// Call it before AddBook.
func (s *Service) AddSeen(ctx context.Context, p *Printout, confidential []ledger.ItemID) error {
	for _, item := range p.record.Graph.Subjects {
		if !report.PieceIsUnknown(item) {
			continue
		}
		// Without an answer, the report has the owner of the signed summary.
		if now, err := s.core.Client.GetItem(ctx, item.ID, client.Linearizable); err == nil {
			p.holdings[item.ID], _ = holdingOf(ctx, s.core, now.Item)
		}
	}
	for _, id := range confidential {
		if p.summaries[id] != nil { // it is named twice
			continue
		}
		seen, err := readSeen(ctx, s.core, id)
		if err != nil {
			return err
		}
		p.seen = append(p.seen, seen)
		p.summaries[id] = seen.Summary
		if g := p.record.Graph; g.Size == 0 && seen.record.Signed != nil {
			g.Size, g.Time = seen.record.Signed.Size, seen.record.Signed.At
		}
	}
	return nil
}

// seenItem is an item as its signed summary and the business's own reads show it.
type seenItem struct {
	report.Summarized
	record *proof.Summarized
	inputs []seenInput
}

type seenInput struct {
	item ledger.ItemID
	by   report.Entry
}

func readSeen(ctx context.Context, core *core.Core, id ledger.ItemID) (*seenItem, error) {
	record, err := core.Records.FreshSummary(ctx, nil, id)
	if err != nil {
		return nil, err
	}
	now, err := core.Client.GetItem(ctx, id, client.Linearizable)
	if err != nil {
		return nil, err
	}
	seen := &seenItem{record: record, Summarized: report.Summarized{ID: id, Summary: record.Summary, IsCurrent: now.AsOfIndex == 0}}
	if seen.Holding, err = holdingOf(ctx, core, now.Item); err != nil {
		return nil, err
	}
	for entry, err := range core.Client.History(ctx, id, client.Linearizable) {
		if errors.Is(err, client.ErrPartial) {
			break
		}
		if err != nil {
			return nil, err
		}
		seen.add(entry, now.Item.Matter)
	}
	for _, child := range now.Item.Matter.GetChildren() {
		seen.addInput(wire.ItemID(child), report.Entry{})
	}
	return seen, nil
}

// add notes an entry on the item and, if the entry is a change of matter that made the item, the entry's inputs.
func (seen *seenItem) add(entry client.Entry, matter *custodyv1.MatterView) {
	e := entry.Event
	told := report.Entry{Index: entry.Index, Time: entry.RecordedAt, By: e.Party, What: format.EventTextOf(e.Body, matter)}
	seen.Entries = append(seen.Entries, told)
	if !slices.Contains(e.Outputs(), seen.ID) {
		return
	}
	seen.Made = told
	if body, ok := e.Body.(*custodyv1.Transform); ok {
		for _, input := range body.Inputs {
			seen.addInput(wire.ItemID(input.Item), told)
		}
	}
}

func (seen *seenItem) addInput(item ledger.ItemID, by report.Entry) {
	if !slices.ContainsFunc(seen.inputs, func(known seenInput) bool { return known.item == item }) {
		seen.inputs = append(seen.inputs, seenInput{item, by})
	}
}

// holdingOf returns who has goods, or the outermost piece that they are set in.
func holdingOf(ctx context.Context, core *core.Core, view *custodyv1.ItemView) (report.Holding, error) {
	h := report.Holding{Within: wire.ItemID(view.Within)}
	if len(view.Within) > 0 {
		piece, err := core.Records.OutermostPiece(ctx, view)
		if piece == nil {
			return h, err
		}
		view = piece
	}
	h.Custody = holderOf(view.Custody)
	for _, share := range view.GetTitle().GetShares() {
		h.Title = append(h.Title, rules.Share{Owner: holderOf(share.Owner), Parts: share.Parts})
	}
	return h, nil
}

func holderOf(h *custodyv1.Holder) rules.Holder {
	if o := h.GetOutside(); o != nil {
		return rules.Holder{Outside: &rules.Outside{Reason: o.Reason, Country: o.Country, Since: o.SinceIndex, ReleasedBy: wire.PartyID(o.ReleasedBy)}}
	}
	return rules.Inside(wire.PartyID(h.GetParty()))
}

// AddSeenInputs follows the goods that AddSeen has added back through the changes of matter that the business may see.
// Only lineages show the result.
func (s *Service) AddSeenInputs(ctx context.Context, p *Printout) error {
	known := map[ledger.ItemID]*seenItem{}
	for _, seen := range p.seen {
		known[seen.ID] = seen
	}
	for open := slices.Clone(p.seen); len(open) > 0; open = open[1:] {
		for _, input := range open[0].inputs {
			if known[input.item] == nil && len(known) < seenItemsMax {
				seen, err := readSeen(ctx, s.core, input.item)
				if errors.Is(err, client.ErrRefused) { // another business had it
					continue
				}
				if err != nil {
					return err
				}
				known[input.item] = seen
				open = append(open, seen)
			}
			if seen := known[input.item]; seen != nil {
				open[0].Inputs = append(open[0].Inputs, report.Input{Summarized: &seen.Summarized, By: input.by})
			}
		}
	}
	return nil
}

// summarized returns the goods that AddSeen has added, with the book applied to their summaries.
func (p *Printout) summarized() (all []*report.Summarized) {
	for _, seen := range p.seen {
		seen.Summary = p.summaries[seen.ID]
		all = append(all, &seen.Summarized)
	}
	return all
}
