package papers

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"math"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/meter"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const kimberley = custodyv1.DocumentKind_DOCUMENT_KIND_KIMBERLEY_CERTIFICATE

// addBorder adds the country of export and the Kimberley numbers, from the entries that the declarant may read.
// Crossings from several countries give no country.
func (s *Service) addBorder(ctx context.Context, goods *selection, all []declaration.Head, sh *declaration.Shipment) error {
	splits, err := s.book.Splits()
	if err != nil {
		return err
	}
	countries, numbers := make([][]string, len(all)), make([][]string, len(all))
	err = meter.Each(ctx, "Looking up border crossings", len(all), func(ctx context.Context, i int) (err error) {
		one := all[i]
		line, listed := goods.lines[one.Item]
		var crossings []*custodyv1.BorderCross
		if listed && (one.Imported || line.Parcel != ledger.ItemID{}) { // the summary of a part ends at its offer
			if crossings, err = s.crossingsOfLine(ctx, one, line, sh); err != nil {
				return err
			}
		}
		for _, c := range crossings {
			countries[i] = append(countries[i], c.From)
		}
		if m := one.Matter; vocabulary.CheckDocument(kimberley, m.Material, m.Nature, m.Stage) != nil {
			return nil
		}
		lots := splits.Of(one.Item)
		if line.Parcel != (ledger.ItemID{}) {
			lots = append(splits.Of(line.Parcel), book.Split{From: line.Parcel, Entry: line.Entry})
		}
		numbers[i], err = s.kimberleyNumbers(ctx, one, goods.changed[one.Item].cutOff, lots, crossings)
		return err
	})
	if from := distinct(countries); len(from) == 1 {
		sh.ExportedFrom = from[0]
	}
	sh.Kimberley = distinct(numbers)
	return err
}

// crossingsOfLine also looks at the lot of a part, which has no entries of its own until it is accepted.
func (s *Service) crossingsOfLine(
	ctx context.Context, goods declaration.Head, line shipping.InvoiceLine, sh *declaration.Shipment,
) ([]*custodyv1.BorderCross, error) {
	if !goods.Portion {
		history, err := s.readableHistory(ctx, goods.Item)
		if found := crossingsOf(history, line.Entry, sh); len(found) > 0 || err != nil {
			return found, err
		}
	}
	if line.Parcel == (ledger.ItemID{}) {
		return nil, nil
	}
	history, err := s.readableHistory(ctx, line.Parcel)
	return crossingsOnOffer(history, line.Entry), err
}

// crossingsOnOffer returns the crossings of a lot between the offer of a part and the lot's next trade.
func crossingsOnOffer(history []client.Entry, offer uint64) (found []*custodyv1.BorderCross) {
	for _, e := range history {
		if e.Index <= offer {
			continue
		}
		switch body := e.Event.Body.(type) {
		case *custodyv1.BorderCross:
			found = append(found, body)
		case *custodyv1.Accept, *custodyv1.Release:
			return found
		}
	}
	return found
}

func distinct(lists [][]string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(lists...))))
}

func isHidden(err error) bool {
	return wire.RefusedFor(err, client.ReasonNotFound) || wire.RefusedFor(err, client.ReasonNotPermitted) ||
		wire.RefusedFor(err, client.ReasonConfidential)
}

// readableHistory returns those entries of an item that the business may read.
func (s *Service) readableHistory(ctx context.Context, id ledger.ItemID) (history []client.Entry, _ error) {
	for e, err := range s.core.Client.History(ctx, id, client.Linearizable) {
		if isHidden(err) || errors.Is(err, client.ErrPartial) {
			break
		}
		if err != nil {
			return nil, err
		}
		history = append(history, e)
	}
	return history, nil
}

// crossingsOf returns the crossings that belong to the trade at an entry: those while its offer was open; or else the
// seller's last one, from its country to the buyer's; or else the buyer's first one, into its own.
func crossingsOf(history []client.Entry, trade uint64, sh *declaration.Shipment) []*custodyv1.BorderCross {
	var before, during, after []*custodyv1.BorderCross
	phase := &before
entries:
	for _, e := range history {
		if e.Index >= trade && phase == &before {
			phase = &after
		}
		switch body := e.Event.Body.(type) {
		case *custodyv1.BorderCross:
			*phase = append(*phase, body)
		case *custodyv1.Offer, *custodyv1.Release:
			if e.Index > trade {
				break entries
			}
			if e.Index == trade {
				phase = &during
			}
		case *custodyv1.Accept, *custodyv1.Reenter:
			if e.Index < trade {
				before = nil
			} else {
				phase = &after
			}
		}
	}
	switch last := len(before) - 1; {
	case len(during) > 0:
		return during
	case last >= 0 && before[last].From == sh.Seller.Country && before[last].To == sh.Buyer.Country:
		return before[last:]
	case len(after) > 0 && after[0].To == sh.Buyer.Country:
		return after[:1]
	}
	return nil
}

// kimberleyNumbers returns the numbers of the certificates that the crossings name or, without a crossing, of all
// that stand on the goods and stood on their lots. Amendments after a cut-off other than 0 do not count.
func (s *Service) kimberleyNumbers(
	ctx context.Context, goods declaration.Head, cutOff uint64, lots []book.Split, crossings []*custodyv1.BorderCross,
) ([]string, error) {
	filed := map[string]string{} // by event id
	if !goods.Portion {
		lots = append(lots, book.Split{From: goods.Item, Entry: math.MaxUint64})
		response, err := s.core.Client.GetItem(ctx, goods.Item, client.Linearizable)
		if err != nil && !isHidden(err) {
			return nil, err
		}
		for _, d := range response.GetItem().GetDocuments() {
			if d.Document.GetKind() == kimberley {
				filed[string(d.EventId)] = d.Document.Number
			}
		}
	}
	slices.SortFunc(lots, func(a, b book.Split) int { return cmp.Compare(a.Entry, b.Entry) })
	for _, lot := range lots {
		history, err := s.readableHistory(ctx, lot.From)
		if err != nil {
			return nil, err
		}
		for _, e := range book.StandingEntries(lot.From, history) {
			switch body := e.Event.Body.(type) {
			case *custodyv1.Attest:
				if body.Kind == kimberley && e.Index < lot.Entry {
					filed[string(e.Event.ID[:])] = body.Number
				}
			case *custodyv1.AttestWithdraw:
				delete(filed, string(body.Attestation))
			case *custodyv1.Amend:
				if e.Index < lot.Entry && (cutOff == 0 || e.Index <= cutOff) {
					clear(filed)
				}
			}
		}
	}
	maps.DeleteFunc(filed, func(id, _ string) bool {
		return len(crossings) > 0 && !slices.ContainsFunc(crossings, func(c *custodyv1.BorderCross) bool { return string(c.Certificate) == id })
	})
	return slices.Collect(maps.Values(filed)), nil
}
