package papers

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/node/client"
)

// addShipment adds the destination, the invoice and the declarant's word on them, if the request has a destination.
func (s *Service) addShipment(
	ctx context.Context, r DeclareRequest, goods *selection, batches []*declaration.Batch, own *declaration.Declarant,
) error {
	if r.For == "" {
		for _, b := range batches {
			for _, id := range b.ItemIDs() {
				if l := goods.lines[id]; l.SoldPart && own.Items[id.String()].Stock == "" { // only the invoice names it
					own.Items[id.String()] = declaration.OwnItem{Stock: validText(l.Stock), Name: validText(l.Name)}
				}
			}
		}
		return nil
	}
	var all []declaration.Head
	for _, b := range batches {
		all = append(all, b.Heads()...)
	}
	sh := &own.Shipment
	if r.cites(goods.invoice) {
		if err := s.addInvoice(ctx, goods, all, own); err != nil {
			return err
		}
	}
	if r.For != declaration.Customer || r.cites(goods.invoice) {
		if err := s.addBorder(ctx, goods, all, sh); err != nil {
			return err
		}
	}
	own.For = r.For
	sh.Invoice = cmp.Or(r.Number, sh.Invoice)
	sh.ExportedFrom = cmp.Or(r.ExportedFrom, sh.ExportedFrom)
	sh.Entry = r.Entry
	sh.ImporterID = r.ImporterID
	if err := r.addMadeIn(own.Items, all); err != nil {
		return err
	}
	return r.addCodes(own.Items, all)
}

// addInvoice adds the invoice's heading, and calls the goods as it does.
func (s *Service) addInvoice(ctx context.Context, goods *selection, all []declaration.Head, own *declaration.Declarant) error {
	inv := goods.invoice
	for _, one := range all {
		l, item := goods.lines[one.Item], own.Items[one.Item.String()]
		if inv.HasManifest {
			item = declaration.OwnItem{}
		}
		own.Items[one.Item.String()] = declaration.OwnItem{
			Line: l.Position, Stock: cmp.Or(validText(l.Stock), item.Stock), Name: cmp.Or(validText(l.Name), item.Name),
		}
	}
	country, countryErr := s.countryOf(ctx, s.book.Party)
	partner, err := s.partnerOf(ctx, goods, all)
	sh := &own.Shipment
	sh.Invoice = validText(inv.Number)
	sh.Memo = inv.Memo
	for _, line := range goods.dropped {
		own.Omit(line)
	}
	if !inv.At.IsZero() {
		sh.Day = inv.At.In(s.core.Now().Location()).Format(time.DateOnly)
	}
	sh.Seller = declaration.Trader{Name: own.Name, Country: country, Declarant: true}
	sh.Buyer = partner
	if inv.Incoming {
		sh.Seller, sh.Buyer = sh.Buyer, sh.Seller
	}
	return cmp.Or(countryErr, err)
}

func (s *Service) countryOf(ctx context.Context, party ledger.PartyID) (string, error) {
	response, err := s.core.Client.GetParty(ctx, party, client.Linearizable)
	if errors.Is(err, client.ErrRefused) { // a suspended business may not look up others
		return "", nil
	}
	return response.GetParty().GetCountry(), err
}

// partnerOf returns the other side of the invoice. It has a name only if the record shows a business.
func (s *Service) partnerOf(ctx context.Context, goods *selection, all []declaration.Head) (t declaration.Trader, err error) {
	inv := goods.invoice
	t.Name = validText(inv.PartnerName)
	t.Address = validText(inv.SenderAddress)
	switch {
	case inv.Partner != ledger.PartyID{}:
		t.Country, err = s.countryOf(ctx, inv.Partner)
	case inv.NonMember != nil:
		t.Country = inv.NonMember.Country
	case inv.Incoming:
		var rows map[ledger.ItemID]*book.Row
		rows, err = s.book.RowsByID(slices.Collect(maps.Keys(goods.lines)))
		supplied := false
		for id, row := range rows {
			supplied = supplied || row.View.GetRegisteredIndex() == goods.lines[id].Entry && registeredFromSupplier(s.core, row.View)
		}
		if !supplied {
			t.Name = ""
		}
	default:
		t.Country = all[0].Owner.Country
		for _, one := range all {
			if one.Owner.Role != summary.NonMember {
				t.Name = ""
			}
			if one.Owner.Country != t.Country {
				t.Country = ""
			}
		}
	}
	return t, err
}
