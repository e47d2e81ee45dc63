package shipping

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/mail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
)

const (
	// bodyBytesMax is enough for PlansMax lines with long names and a few documents each.
	bodyBytesMax = 8 << 20
	// bodyObjectsMax bounds the memory that decoding takes.
	bodyObjectsMax = 10 + planning.PlansMax*(8+lineFilesMax)
)

var errNoSuchOffers = errors.New("the ledger shows no such offers between you and its sender; they may have been withdrawn")

// parseLetter reads the body of a letter, and checks its limits.
func parseLetter(data []byte) (b letterBody, err error) {
	if len(data) > bodyBytesMax || bytes.Count(data, []byte("{")) > bodyObjectsMax {
		return b, fault.New(ManifestTooLarge, "", "the list of goods is too large: expected at most %d lines and %d MiB",
			planning.PlansMax, bodyBytesMax>>20)
	}
	text, ok := bytes.CutPrefix(data, []byte(letterFormat))
	if !ok || json.Unmarshal(text, &b) != nil || !b.hasOneField() {
		return letterBody{}, fault.New(ManifestAltered, "", "it is no list of goods that this version of the program can read; update the program, or ask the sender for the file again")
	}
	tooLarge := func(l manifestLine) bool {
		return len(l.Files) > lineFilesMax || len(l.Openings) > ledger.CommitmentsMax
	}
	if m := b.Manifest; m != nil && (len(m.Lines) > planning.PlansMax || slices.ContainsFunc(m.Lines, tooLarge)) ||
		b.Keep != nil && len(b.Keep.Offers) > planning.PlansMax || b.Revision != nil && max(len(b.Revision.Lines), len(b.Revision.Warnings)) > planning.PlansMax ||
		b.Late != nil && len(b.Late.ByOffer) > planning.PlansMax {
		return letterBody{}, fault.New(ManifestTooLarge, "",
			"the list of goods is too large: expected at most %d lines with %d documents each",
			planning.PlansMax, lineFilesMax)
	}
	return b, nil
}

// takeIn checks an opened letter against the book's copy of the ledger, stores its contents, and returns its
// shipment's id. A letter that comes again changes nothing.
func (s *Mail) takeIn(message *mail.Message) (string, error) {
	body, err := parseLetter(message.Body)
	if err != nil {
		return "", err
	}
	if body.Keep != nil {
		return body.Keep.Shipment, s.takeKeepNotice(message.From, body.Keep)
	}
	if body.Revision != nil {
		return body.Revision.Shipment, s.takeRevision(message.From, body.Revision)
	}
	if body.Late != nil {
		return body.Late.Shipment, s.takeLateWarnings(message.From, body.Late)
	}
	m, err := s.takeManifest(message.From, body.Manifest, fmt.Sprintf("%x", sha256.Sum256(message.Body)))
	if err != nil {
		return "", err
	}
	return m.Shipment, s.takeFiles(m, message)
}

func (s *Mail) offersBetween(shipment string, from, to ledger.PartyID) ([]*book.Offer, error) {
	offers, err := s.book.OffersOf(shipment)
	switch {
	case err != nil:
		return nil, err
	case len(offers) == 0:
		return nil, fault.New(ManifestStranger, "", "%w", errNoSuchOffers)
	case offers[0].Event.Party != from || wire.PartyID(offers[0].To) != to:
		return nil, fault.New(ManifestStranger, "", "it is about a shipment of another business; ask the sender for the right file")
	}
	return offers, nil
}

func (s *Mail) takeKeepNotice(holder ledger.PartyID, notice *keepNotice) error {
	if _, err := s.offersBetween(notice.Shipment, s.book.Party, holder); err != nil {
		return err
	}
	var last keepNotice
	if _, err := keptByHolderNote.Read(s.book, notice.Shipment, &last); err != nil || notice.Serial <= last.Serial {
		return err
	}
	return keptByHolderNote.Set(s.book, notice.Shipment, *notice)
}

func (s *Mail) takeManifest(from ledger.PartyID, m *manifest, digest string) (*manifest, error) {
	offers, err := s.offersBetween(m.Shipment, from, s.book.Party)
	if err != nil {
		return nil, err
	}
	if m.From != from || m.To != s.book.Party {
		return nil, fault.New(ManifestReplayed, "", "it was written for another sender or receiver; ask the sender for the right file")
	}
	switch known, err := s.shipments.manifestOf(m.Shipment); {
	case err != nil:
		return nil, err
	case known != nil && known.Digest != digest:
		return nil, fault.New(ManifestReplayed, "", "this shipment has come with another list of goods already, which stays; call the sender if the first list is wrong")
	case known != nil:
		return known, nil
	}
	items := make([]ledger.ItemID, len(offers))
	for i, o := range offers {
		items[i] = wire.ItemID(o.Item.Item)
	}
	rows, err := s.book.RowsByID(items)
	if err == nil {
		m, err = m.verified(offers, rows)
	}
	if err == nil {
		err = s.verifyReversals(m, offers, rows)
	}
	kept, keptErr := s.book.Corrections()
	if err := cmp.Or(err, keptErr); err != nil {
		return nil, err
	}
	warnings, err := s.warningNotes(m, offers)
	if err != nil {
		return nil, err
	}
	m.Digest = digest
	return m, s.book.Update(func(t *book.Tx) error {
		for _, note := range warnings {
			note.Write(t, s.core.Now())
		}
		manifestNote.Put(t, m.Shipment, *m)
		if m.hasFigures() || hasAnyFrom(kept, from) {
			t.SuggestNote(revision{Shipment: m.Shipment, Incoming: true}.note())
		}
		ReadsRequestsNote(from).Write(t, s.core.Now())
		for _, l := range m.Lines {
			if l.isCredit() {
				l.Reverses.Note(l.Offer).Write(t, s.core.Now())
			}
			if l.Described != "" {
				book.Sealed.Put(t, l.Item, l.Described)
				t.Invalidate(l.Item, 0)
			}
			if l.Sealed != nil {
				book.Sealed.Put(t, l.Item, l.Sealed.Value)
				openingNote.Put(t, l.Item, *l.Sealed)
				t.Invalidate(l.Item, 0)
			}
		}
		return nil
	})
}

// ReadsRequestsNote returns the note behind ReadsRequests.
func ReadsRequestsNote(party ledger.PartyID) book.Note {
	return book.ReadsRequests.Note(party, true)
}

// ReadsRequests reports whether a member's letters have shown that it takes requests for origins by mail.
func (s *Shipments) ReadsRequests(party ledger.PartyID) bool {
	noted, _ := book.ReadsRequests.Get(s.book, party) // a workbook works for all
	return noted && s.core.Mail != nil
}

// filesBatchBytes is about how much of a letter's files one transaction stores.
const filesBatchBytes = 16 << 20

// takeFiles stores the documents and photos that a manifest lists. The book names a document by its hash,
// which is also how it finds what the ledger has it as.
func (s *Mail) takeFiles(m *manifest, message *mail.Message) error {
	if len(message.Files) == 0 {
		return nil
	}
	offers, err := s.book.OffersOf(m.Shipment)
	if err != nil {
		return err
	}
	names, photos, lines := map[string]string{}, map[string]*book.Offer{}, m.byOffer()
	for _, o := range offers {
		for _, f := range lines[o.Event.ID].Files {
			names[f.SHA256] = f.Name
		}
		if lines[o.Event.ID].Photo {
			photos[photoName(o.Event.ID)] = o
		}
	}
	var batch []func(*book.Tx)
	size, supplier := 0, cmp.Or(s.core.Contacts()[m.From], m.Sender.Name)
	for i, info := range message.Files {
		name, photoOf := names[info.Name], photos[info.Name]
		if name == "" && photoOf == nil {
			return fault.New(ManifestAltered, "", "it has a file that its list of goods does not name; ask the sender to send the list again")
		}
		data, err := message.ReadFile(i)
		switch file := (book.File{Name: name, Data: data}); {
		case err != nil:
			return err
		case photoOf != nil:
			if photo, err := book.Reencode(data); err == nil { // the goods are no worse without it
				batch = append(batch, func(t *book.Tx) { t.FillPicture(photo, wire.ItemID(photoOf.Item.Item), photoOf.Received) })
			}
		case file.SHA256() != info.Name || len(data) == 0:
			return fault.New(ManifestAltered, "", "the document %q was changed or damaged on the way; ask the sender to send it again", name)
		default:
			batch = append(batch, func(t *book.Tx) { t.AddReceivedFile(file, supplier) })
		}
		if size += len(data); size < filesBatchBytes && i < len(message.Files)-1 {
			continue
		}
		err = s.book.Update(func(t *book.Tx) error {
			for _, store := range batch {
				store(t)
			}
			return nil
		})
		if batch, size = nil, 0; err != nil {
			return err
		}
	}
	return nil
}
