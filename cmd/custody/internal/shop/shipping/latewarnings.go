package shipping

import (
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/unrecorded"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/mail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
)

// lateSuffix follows a shipment's id in the name of the message with its late warnings.
const lateSuffix = " warnings"

func (s *Mail) lateWarningsOf(shipment string) (unrecorded.LateWarnings, error) {
	late := unrecorded.LateWarnings{Shipment: shipment, ByOffer: map[string][]unrecorded.OfferWarning{}}
	_, err := unrecorded.LateWarningNotes.Read(s.book, shipment, &late)
	return late, err
}

// queueLateWarnings compares the book's contrary answers on the sold lines of a shipment with what their buyer was told.
func (s *Mail) queueLateWarnings(id string, offers []*book.Offer) error {
	sales := slices.DeleteFunc(slices.Clone(offers), func(o *book.Offer) bool {
		return s.core.IsMe(o.To) || !wire.MovesTitle(o.Mode) || o.Received == ledger.ItemID{}
	})
	if len(sales) == 0 {
		return nil
	}
	m, err := s.shipments.sentManifest(id)
	if err != nil {
		return err
	}
	revised, err := s.shipments.revisionOf(id)
	if err != nil {
		return err
	}
	late, err := s.lateWarningsOf(id)
	if err != nil {
		return err
	}
	lines := m.byOffer()
	hasNews := false
	for _, sale := range sales {
		offer := sale.Event.ID.String()
		now, err := s.core.Unrecorded.WarningsAfterSale(sale)
		if err != nil {
			return err
		}

		// The buyer keeps the warnings that it accepted the goods with, unless they were late ones.
		offered, isRevised := revised.Warnings[offer]
		if !isRevised {
			offered = lines[sale.Event.ID].Warnings
		}
		now = slices.DeleteFunc(now, func(w unrecorded.OfferWarning) bool {
			return slices.ContainsFunc(offered, func(old unrecorded.OfferWarning) bool { return !old.Late && old.Repeats(w) })
		})

		told, wasTold := late.ByOffer[offer]
		if !wasTold { // a revision may have reached the buyer too late to take a warning off
			told = slices.Concat(lines[sale.Event.ID].Warnings, offered)
			told = slices.DeleteFunc(told, func(w unrecorded.OfferWarning) bool { return !w.Late })
		}
		if !repeatsAll(told, now) || !repeatsAll(now, told) {
			late.ByOffer[offer] = now
			hasNews = true
		}
	}
	if !hasNews {
		return nil
	}
	late.Serial = max(late.Serial+1, s.core.Now().UnixMilli())
	return s.core.WriteNotes(unrecorded.LateWarningNotes.Note(id, late), book.QueueMessage(id+lateSuffix))
}

// repeatsAll reports whether some warnings have each of the wanted ones.
func repeatsAll(warnings, wanted []unrecorded.OfferWarning) bool {
	return !slices.ContainsFunc(wanted, func(w unrecorded.OfferWarning) bool { return !slices.ContainsFunc(warnings, w.Repeats) })
}

func (s *Mail) lateLetters(first *book.Offer) ([]mail.Letter, error) {
	late, err := s.lateWarningsOf(first.Shipment)
	body := letterBody{Late: &late}.encode()
	return []mail.Letter{{To: wire.PartyID(first.To), ID: mail.IDOf(string(body)), Trade: first.Event.ID, Body: body}}, err
}

// takeLateWarnings stores what a seller says of the goods that it has sold to the business.
func (s *Mail) takeLateWarnings(from ledger.PartyID, sent *unrecorded.LateWarnings) error {
	offers, err := s.offersBetween(sent.Shipment, from, s.book.Party)
	if err != nil {
		return err
	}
	late, err := s.lateWarningsOf(sent.Shipment)
	if err != nil || sent.Serial <= late.Serial {
		return err
	}
	late.Serial = sent.Serial
	late.Incoming = true
	for _, o := range offers {
		warnings, isListed := sent.ByOffer[o.Event.ID.String()]
		if !isListed || !wire.MovesTitle(o.Mode) {
			continue
		}
		warnings = verifiedWarnings(warnings)
		for i := range warnings {
			warnings[i].Late, warnings[i].Proposed = true, false
		}
		if late.ByOffer[o.Event.ID.String()], err = s.placeWarnings(o, warnings, true); err != nil {
			return err
		}
	}
	return unrecorded.LateWarningNotes.Set(s.book, sent.Shipment, late)
}
