package lineage

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/proof"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/meter"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// sourceFinder follows goods back through the business's own work, which a signed summary does not name.
type sourceFinder struct {
	*Tracer
	splits book.Splits
	known  sync.Map // caches linksOf: a func() (pastLinks, error) for each ledger.ItemID
}

// pastLinks are what an item was made of, and the pieces that it was set in.
type pastLinks struct{ inputs, pieces []ledger.ItemID }

// AddSources extends the Sources of each summary, which list its parts, by all items that the parts came from.
func (s *Tracer) AddSources(ctx context.Context, all []book.Summary) error {
	splits, err := s.Book.Splits()
	if err != nil {
		return err
	}
	f := &sourceFinder{Tracer: s, splits: splits}
	return meter.Each(ctx, "Tracing the goods to your purchases", len(all), func(ctx context.Context, i int) (err error) {
		all[i].Sources, err = f.find(ctx, all[i].Sources)
		return err
	})
}

// SourcesOf returns all items that went into goods since the business got them. goods may be nil.
func (s *Tracer) SourcesOf(ctx context.Context, goods *records.Record) ([]ledger.ItemID, error) {
	if goods == nil {
		return nil, nil
	}
	return (&sourceFinder{Tracer: s}).find(ctx, goods.Items())
}

// find returns the given items and their sources, breadth first. It omits the intermediate remainders of a lot: there
// may be thousands, and book.Splits has them.
func (f *sourceFinder) find(ctx context.Context, open []ledger.ItemID) (sources []ledger.ItemID, _ error) {
	for seen := map[ledger.ItemID]bool{}; len(open) > 0; open = open[1:] {
		item := open[0]
		if seen[item] {
			continue
		}
		seen[item] = true
		once, _ := f.known.LoadOrStore(item, sync.OnceValues(func() (pastLinks, error) { return f.linksOf(ctx, item) }))
		links, err := once.(func() (pastLinks, error))()
		if err != nil {
			return nil, err
		}
		sources = append(append(sources, item), links.pieces...)
		open = append(open, links.inputs...)
	}
	return sources, nil
}

// linksOf reads an item's direct links from the book's splits, and from as much of its history as a node shows.
func (f *sourceFinder) linksOf(ctx context.Context, item ledger.ItemID) (links pastLinks, _ error) {
	chain := f.splits.Of(item)
	if len(chain) > 0 {
		links.inputs = append(links.inputs, chain[len(chain)-1].From)
	}
	for entry, err := range f.Client.History(ctx, item, client.Linearizable) {
		isRefused := wire.RefusedFor(err, client.ReasonNotFound) || wire.RefusedFor(err, client.ReasonNotPermitted)
		if isRefused || errors.Is(err, client.ErrPartial) || proof.IsConfidential(err) {
			break
		}
		if err != nil {
			return links, err
		}
		e := entry.Event
		body, _ := e.Body.(*custodyv1.Transform)
		made := slices.Contains(e.Outputs(), item)
		switch body.GetProcess() {
		case custodyv1.Process_PROCESS_ASSEMBLE: // the view has the parts that are still set
		case custodyv1.Process_PROCESS_DISASSEMBLE, custodyv1.Process_PROCESS_REWORK:
			links.pieces = append(links.pieces, e.Names()[0])
			for _, filing := range body.Filings {
				if made {
					links.inputs = append(links.inputs, wire.ItemID(filing.Item.GetItem()))
				}
			}
		default:
			// Follow the event that made the item, if the business signed the event or has had one of its inputs.
			if !made || len(chain) > 0 || len(e.Items) == 0 {
				continue
			}
			own, err := f.Book.RowsByID(e.Names())
			if err != nil {
				return links, err
			}
			if e.Party == f.Book.Party || len(own) > 0 {
				links.inputs = append(links.inputs, e.Names()...)
			}
		}
	}
	return links, nil
}
