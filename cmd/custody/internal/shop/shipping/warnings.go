package shipping

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/unrecorded"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// The warnings of the sender's book travel in the manifest, and in a revision if they change while the goods are offered
// or lent. Package unrecorded chooses the warnings, and raises them in the receiver's book.

// lineWarningsMax bounds the warnings that a receiver keeps of one line.
const lineWarningsMax = 200

var countryCode = lazyregexp.New(`^[A-Z]{2}$`)

// verifiedWarnings returns received warnings with safe text.
func verifiedWarnings(sent []unrecorded.OfferWarning) (verified []unrecorded.OfferWarning) {
	countries := func(codes []string) []string {
		codes = slices.DeleteFunc(slices.Clone(codes), func(code string) bool { return !countryCode.MatchString(code) })
		return codes[:min(len(codes), ledger.CountriesMax*2)] // an answer may name further countries beside its origin
	}
	for _, w := range sent[:min(len(sent), lineWarningsMax)] {
		w.Cause = unrecorded.WarningCause(shortText(string(w.Cause), numberBytesMax))
		for _, text := range []*string{&w.Subject, &w.Kind, &w.Producer, &w.Refiner, &w.Nature} {
			*text = shortText(*text, textBytesMax)
		}
		w.Countries = countries(w.Countries)
		w.Recorded = countries(w.Recorded)
		verified = append(verified, w)
	}
	return verified
}

// warningsNote returns the note that keeps the verified warnings of an offer to the business.
func (s *Mail) warningsNote(o *book.Offer, warnings []unrecorded.OfferWarning) (book.Note, error) {
	if len(warnings) == 0 || o.Mode == custodyv1.Mode_MODE_RETURN {
		return unrecorded.OfferedWarningsNote(o.Event.ID, nil), nil
	}
	placed, err := s.placeWarnings(o, warnings, false)
	return unrecorded.OfferedWarningsNote(o.Event.ID, placed), err
}

// placeWarnings returns verified warnings with the places that their parts have in the business's own book.
// isAfterSale says that the business may have worked on the goods since the sender last saw them.
func (s *Mail) placeWarnings(o *book.Offer, warnings []unrecorded.OfferWarning, isAfterSale bool) ([]unrecorded.OfferWarning, error) {
	offered := wire.ItemID(o.Item.Item)
	if isAfterSale {
		offered = cmp.Or(o.Received, offered)
	}
	rows, err := s.book.Rows(book.WithID(offered))
	if err != nil {
		return nil, err
	}
	numbers, err := s.book.LineNumbers()
	if err != nil {
		return nil, err
	}
	var inside []ledger.ItemID
	if len(rows) > 0 {
		whole, err := s.core.Records.WithParts(rows[0].Copy, 0)
		if err != nil {
			return nil, err
		}
		inside = whole.Items()
	}
	warnings = slices.Clone(warnings)
	for i := range warnings {
		w := &warnings[i]
		item := cmp.Or(w.Item, offered)
		// A sender cannot put a warning on other goods than those that it offers.
		isOnOtherGoods := w.Item != ledger.ItemID{} && (w.Item == offered || !slices.Contains(inside, w.Item))
		mayBeRenumbered := isAfterSale && w.Line > 0 && len(numbers.Removed(item)) > 0
		switch {
		case isOnOtherGoods:
			w.Item, w.Line, w.Placed = ledger.ItemID{}, 0, false
		case mayBeRenumbered: // the warning is then about every part of its Subject
			w.Line, w.Placed = 0, false
		case w.Placed:
			w.Subject = ""
		}
		if w.Line > 0 {
			w.Line = numbers.Removed(item).Stable(w.Line)
		}
	}
	return warnings, nil
}

// warningNotes returns the notes that keep the warnings of a received manifest.
func (s *Mail) warningNotes(m *manifest, offers []*book.Offer) ([]book.Note, error) {
	notes, err := s.endEarlierWarnings(offers)
	if err != nil {
		return nil, err
	}
	revised, err := s.shipments.revisionOf(m.Shipment) // a revision can overtake its manifest
	if err != nil {
		return nil, err
	}
	lines := m.byOffer()
	for _, o := range offers {
		warnings := lines[o.Event.ID].Warnings
		if _, isRevised := revised.Warnings[o.Event.ID.String()]; isRevised || len(warnings) == 0 {
			continue
		}
		note, err := s.warningsNote(o, warnings)
		if err != nil {
			return nil, err
		}
		notes = append(notes, note)
	}
	return notes, nil
}

// endEarlierWarnings returns the notes that clear what the sender of a shipment said when it lent or offered the same
// goods before. The warnings of a purchase stay, and so do those of a memo whose goods the business still has.
func (s *Mail) endEarlierWarnings(offers []*book.Offer) (notes []book.Note, _ error) {
	if mode := offers[0].Mode; mode == custodyv1.Mode_MODE_RETURN || mode == custodyv1.Mode_MODE_MEMO_TO_SALE {
		return nil, nil
	}
	noted, err := s.book.OffersNoted(book.OfferedWarnings.Kind())
	if err != nil {
		return nil, err
	}
	for _, earlier := range noted {
		wasAccepted := earlier.Received != ledger.ItemID{}
		if wasAccepted && wire.MovesTitle(earlier.Mode) {
			continue
		}
		goods := wire.ItemID(earlier.Item.Item)
		if wasAccepted {
			goods = earlier.Received
		}
		replaces := func(o *book.Offer) bool {
			return o.Event.Party == earlier.Event.Party && o.Entry > earlier.Entry && wire.ItemID(o.Item.Item) == goods
		}
		if slices.ContainsFunc(offers, replaces) {
			notes = append(notes, unrecorded.OfferedWarningsNote(earlier.Event.ID, nil))
		}
	}
	return notes, nil
}

// changedWarnings returns, by offer, the warnings of sent lines that differ from those that the receiver was told.
func (s *Mail) changedWarnings(offers []*book.Offer, m *manifest, r revision) (map[ledger.EventID][]unrecorded.OfferWarning, error) {
	lines := m.byOffer()
	changed := map[ledger.EventID][]unrecorded.OfferWarning{}
	for _, o := range offers {
		told, isRevised := r.Warnings[o.Event.ID.String()]
		if !isRevised {
			told = lines[o.Event.ID].Warnings
		}
		goods := unrecorded.OfferedGoods{Item: wire.ItemID(o.Item.Item), IsPart: o.Part != nil, To: wire.PartyID(o.To)}
		if o.Received != (ledger.ItemID{}) {
			goods.Item, goods.IsPart = o.Received, false
		}
		now, err := s.core.Unrecorded.WarningsForOffer(goods)
		if err != nil {
			return nil, err
		}
		if !unrecorded.SameWarnings(told, now) {
			changed[o.Event.ID] = now
		}
	}
	return changed, nil
}

// takeRevisedWarnings copies the warnings of a received revision into the stored one, and returns the notes that keep
// them. A revision only adds to the warnings of goods that the business has bought.
func (s *Mail) takeRevisedWarnings(offers []*book.Offer, sent, stored *revision) (notes []book.Note, _ error) {
	m, err := s.shipments.sentManifest(sent.Shipment)
	if err != nil {
		return nil, err
	}
	lines := m.byOffer()
	for _, o := range offers {
		id := o.Event.ID.String()
		warnings, isRevised := sent.Warnings[id]
		if !isRevised {
			continue
		}
		warnings = verifiedWarnings(warnings)
		known, wasRevised := stored.Warnings[id]
		if !wasRevised {
			known = lines[o.Event.ID].Warnings
		}
		if isBought := wire.MovesTitle(o.Mode) && o.Received != (ledger.ItemID{}); isBought {
			warnings = unrecorded.JoinWarnings(known, warnings)
			warnings = warnings[:min(len(warnings), lineWarningsMax)]
		}
		if wasRevised && unrecorded.SameWarnings(known, warnings) {
			continue
		}
		stored.Warnings[id] = warnings
		note, err := s.warningsNote(o, warnings)
		if err != nil {
			return nil, err
		}
		notes = append(notes, note)
	}
	return notes, nil
}

func (m *manifest) hasWarnings() bool {
	return slices.ContainsFunc(m.Lines, func(l manifestLine) bool { return len(l.Warnings) > 0 })
}
