package stockimport

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"golang.org/x/sync/errgroup"
	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// signersCount rows are signed at a time, so that they share a round trip to the key's agent.
const signersCount = 64

func (r *run) signAll(ctx context.Context, signed chan<- *batch) error {
	b := &batch{}
	flush := func() error {
		err := r.sign(b)
		if err == nil {
			signed <- b
		}
		b = &batch{}
		return err
	}
	for row, m := range r.rows {
		switch {
		case ctx.Err() != nil:
			return nil
		case m.change.delivers():
			pieces, err := m.change.delivered(row)
			if err != nil {
				return fmt.Errorf("%s: %w", row.Place, err)
			}
			out := &outgoing{Row: pieces, batch: b, listing: r.listingOf(row)}
			if !m.item.archived {
				out.restocks = m.item.lot
			}
			b.outgoing = append(b.outgoing, out)
		case m.item == nil || m.change.registers():
			b.outgoing = append(b.outgoing, &outgoing{Row: row, batch: b, listing: r.listingOf(row)})
		default:
			b.known = append(b.known, knownRow{row, m})
		}
		if len(b.outgoing)+len(b.known) < batchRows {
			continue
		}
		if err := flush(); err != nil {
			return err
		}
	}
	return flush()
}

func (r *run) sign(b *batch) error {
	for _, out := range b.outgoing {
		reference := r.freeReference(out.Row)
		out.Register.Reference = reference[:]
	}
	var signers errgroup.Group
	for rows := range slices.Chunk(b.outgoing, batchRows/signersCount) {
		signers.Go(func() error {
			for _, out := range rows {
				if err := r.signRow(out); err != nil {
					return fmt.Errorf("%s: %w", out.Place, err)
				}
			}
			return nil
		})
	}
	if err := signers.Wait(); err != nil {
		return err
	}
	b.items = make([]book.Item, len(b.outgoing))
	for i, out := range b.outgoing {
		goods, _ := proto.Marshal(out.Register) // it was encoded for signing
		b.items[i] = book.Item{ID: out.item, Private: r.private(out.Row), Recorded: book.Recorded{State: book.Signed, Goods: goods}}
		b.openings = append(b.openings, book.Openings(out.event.ID(), out.item, out.values)...)
		out.Details, out.values = nil, nil
	}
	return nil
}

func (r *run) signRow(out *outgoing) (err error) {
	for _, v := range []ledger.Opening{{Field: custodyv1.PrivateField_PRIVATE_FIELD_PRICE, Value: out.Price}, {Field: custodyv1.PrivateField_PRIVATE_FIELD_STOCK_NUMBER, Value: out.Stock}} {
		if v.Value == "" {
			continue
		}
		if v, err = r.Author.Private(v.Field, v.Value); err != nil {
			return err
		}
		out.values = append(out.values, v)
	}
	out.event, err = r.Author.Register(out.Register, out.values...)
	out.item = client.RegisteredItem(out.event)
	return err
}

// freeReference gives the first reference of a row's identity that no item has.
func (r *run) freeReference(row *readout.Row) ledger.Reference {
	id := identity(row)
	first := r.index.reference(id, 0)
	reference, n := first, r.equalCount[first]
	for ; ; n++ {
		if n > 0 {
			reference = r.index.reference(id, n)
		}
		if r.index.referenced(reference) == nil {
			break
		}
	}
	if row.Stock == "" { // a stock number stands once in a list
		r.equalCount[first] = n + 1
	}
	return reference
}

func (p *Plan) private(row *readout.Row) book.Private {
	cells := row.Details
	if names := row.GemNames.String(); names != "" {
		cells = map[string]string{}
		maps.Copy(cells, row.Details)
		cells[format.GemNamesKey] = names
	}
	details, _ := json.Marshal(cells) // strings always encode
	return book.Private{Stock: row.Stock, Price: money.Stored(row.Price), Name: row.Name,
		Customer: row.Customer, Details: string(details), Layout: p.list.Layout, Source: sourceOf(p.list)}
}
