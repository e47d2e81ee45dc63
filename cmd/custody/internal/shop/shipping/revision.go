package shipping

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/mail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// revisionSuffix follows a shipment's id in the name of the message with its revision.
const revisionSuffix = " revision"

// A revision has all lines of a shipment whose figures have changed since its manifest. Both books store the
// one with the highest serial as JSON.
type revision struct {
	Shipment string               `json:"shipment"`
	Serial   int64                `json:"serial"`
	Lines    map[string]lineGoods `json:"lines,omitempty"` // by offer
	// Received is set in the receiver's book.
	Received time.Time `json:"received,omitzero"`
}

func (r revision) note() book.Note {
	return book.Note{Kind: revisionNote, Subject: r.Shipment, Value: book.JSONText(r)}
}

func (s *Service) revisionOf(shipment string) (revision, error) {
	r := revision{Shipment: shipment, Lines: map[string]lineGoods{}}
	_, err := s.book.DecodeNote(revisionNote, shipment, &r)
	return r, err
}

// queueRevisions compares the book's figures with what the holders and offerees of the goods were told.
// So it does not matter whether a fix, an undo, a merge or a supplier's own revision has changed them.
func (s *Service) queueRevisions() error {
	kept, keptErr := s.book.Corrections()
	revisions, err := book.JSONNotes[revision](s.book, revisionNote)
	maps.DeleteFunc(revisions, func(_ string, r revision) bool { return !r.Received.IsZero() })
	if err := cmp.Or(keptErr, err); err != nil || len(kept)+len(revisions) == 0 {
		return err
	}
	corrected, correctedErr := s.core.BookCorrections()
	offers, err := s.book.OffersOn(slices.Collect(maps.Keys(corrected))...)
	if err := cmp.Or(correctedErr, err); err != nil {
		return err
	}
	shipments := slices.Collect(maps.Keys(revisions))
	for _, o := range offers {
		shipments = words.AppendOnce(shipments, o.Shipment)
	}
	for _, id := range shipments {
		err = cmp.Or(err, s.queueRevision(id))
	}
	return err
}

func (s *Service) queueRevision(id string) error {
	offers, err := s.book.OffersOf(id)
	mayBeOut := func(o *book.Offer) bool {
		return !s.core.IsMe(o.To) && o.Mode != custodyv1.Mode_MODE_RETURN && s.needsManifest(o) && (o.Outcome == "" || lends(o.Mode))
	}
	if err != nil || !slices.ContainsFunc(offers, mayBeOut) {
		return err
	}
	m, err := s.manifestOf(id)
	if m == nil || err != nil {
		return err
	}
	told := m.byOffer()
	changed := map[ledger.EventID]bool{}
	for _, o := range offers {
		if l := told[o.Event.ID]; !sameFigures(l.Figures, s.core.Figures(cmp.Or(o.Received, l.Item))) {
			changed[o.Event.ID] = true
		}
	}
	if len(changed) == 0 {
		return nil
	}
	sh, shipmentErr := s.Shipment(id)
	r, err := s.revisionOf(id)
	if err := cmp.Or(shipmentErr, err); err != nil {
		return err
	}
	last := r.Serial
	for _, l := range sh.In(LineOpen, LineHeld, LineKept, LineInvoiced) {
		if !changed[l.Offer] {
			continue
		}
		line, err := s.core.Item(l.now())
		if err != nil {
			return err
		}
		r.Lines[l.Offer.String()] = s.goodsOf(&line.Row)
		r.Serial = max(last+1, s.core.Now().UnixMilli())
	}
	if r.Serial == last {
		return nil
	}
	return s.core.WriteNotes(r.note(), book.Note{Kind: book.Unposted, Subject: id + revisionSuffix})
}

// sameFigures ignores the items, since an accepted part of a lot gets a new id.
func sameFigures(a, b []book.Figure) bool {
	return slices.EqualFunc(a, b, func(a, b book.Figure) bool { return a.Line == b.Line && a.Change == b.Change })
}

func (s *Service) revisionLetters(first *book.Offer) ([]mail.Letter, error) {
	r, err := s.revisionOf(first.Shipment)
	body := letterBody{Revision: &r}.encode()
	return []mail.Letter{{To: wire.PartyID(first.To), ID: mail.IDOf(string(body)), Trade: first.Event.ID, Body: body}}, err
}

// takeRevision stores a revision, and replaces the corrections that the book has adopted from its sender.
// One that the business has made itself stays.
func (s *Service) takeRevision(from ledger.PartyID, sent *revision) error {
	offers, offersErr := s.offersBetween(sent.Shipment, from, s.book.Party)
	r, revisionErr := s.revisionOf(sent.Shipment)
	m, manifestErr := s.manifestOf(sent.Shipment)
	kept, err := s.book.Corrections()
	if err := cmp.Or(offersErr, revisionErr, manifestErr, err); err != nil || sent.Serial <= r.Serial {
		return err
	}
	r.Serial, r.Received = sent.Serial, s.core.Now()
	told := m.byOffer()
	var notes []book.Note
	for _, o := range offers {
		goods, isRevised := sent.Lines[o.Event.ID.String()]
		if !isRevised {
			continue
		}
		r.Lines[o.Event.ID.String()] = goods.verified()
		if m == nil || o.Received == (ledger.ItemID{}) { // FillAccepted adopts them later
			continue
		}
		before, beforeErr := s.adoptFigures(o, told[o.Event.ID].Figures)
		after, err := s.adoptFigures(o, r.Lines[o.Event.ID.String()].Figures)
		if err := cmp.Or(beforeErr, err); err != nil {
			return err
		}
		notes = append(notes, replaceAdopted(kept, before, after)...)
	}
	return s.core.WriteNotes(append(notes, r.note())...)
}

// replaceAdopted returns the notes that remove the corrections before and add those after, where kept has no other word.
func replaceAdopted(kept map[ledger.ItemID][]book.Correction, before, after []adopted) (notes []book.Note) {
	said := map[string]string{} // by subject
	for _, a := range before {
		said[a.note().Subject] = a.Now
	}
	for i, a := range slices.Concat(before, after) {
		note := a.note()
		isOwn := func(c book.Correction) bool {
			now, wasSaid := said[note.Subject]
			return c.Note(a.item).Subject == note.Subject && (!wasSaid || c.Now != now)
		}
		if slices.ContainsFunc(kept[a.item], isOwn) {
			continue
		}
		if i < len(before) {
			note.Value = ""
		}
		notes = append(notes, note)
	}
	return notes
}

func (s *Service) revisionNotices() (notices []string, _ error) {
	revisions, err := book.JSONNotes[revision](s.book, revisionNote)
	for id, r := range revisions {
		if s.core.Now().Sub(r.Received) > noticeDays {
			continue
		}
		sh, err := s.Shipment(id)
		if err != nil { // the ledger has lost it
			continue
		}
		var labels []string
		for _, l := range sh.Lines {
			if _, isRevised := r.Lines[l.Offer.String()]; isRevised {
				labels = append(labels, l.Label)
			}
		}
		if labels != nil {
			notices = append(notices, fmt.Sprintf("The sender has changed the karat or weight of %s (%s). Print their tags and papers again.",
				words.Some(labels, 5, "and"), sh.Title()))
		}
	}
	return notices, err
}
