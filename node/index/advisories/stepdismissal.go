package advisories

import (
	"bytes"
	"context"
	"encoding/binary"
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// noteDismissal announces the goods whose summaries a dismissal may change, and silences the filer of a late document.
func (s *step) noteDismissal(dismissed ledger.EventID) {
	// The dismissal reaches all goods to which the event was news.
	if at := new(statement); s.get(lateKey(lateEvent, dismissed[:]), at) {
		s.announceDismissedNews(at.Index)
	}

	// It also reaches the goods that have inherited the event since, whether or not the event was announced.
	s.scan(lateKey(lateDismissible, dismissed[:]), func(index uint64, item, _ []byte) bool {
		if len(item) != len(ledger.ItemID{}) {
			s.fail(errDamaged)
			return false
		}
		s.announceWithParts(ledger.ItemID(item), index)
		return true
	})
	attestation, isDocument := s.Before.Attestation(dismissed)
	if !isDocument {
		return
	}
	d := s.document(attestation.Index)
	mayEndWhole := d.Footing != provenance.FootingFirm // see View.isDismissedHearsay
	if s.countsForGoods(d) && (mayEndWhole || s.hasDismissibleContent(d)) {
		s.announceSubjects(d)
	}
	if mayEndWhole {
		s.announceClaimsOf(d, true)
	}
	if d.Lot != (ledger.ItemID{}) {
		s.silence(d)
	}
}

// announceDismissedNews announces the dismissal of an entry that was announced itself.
func (s *step) announceDismissedNews(index uint64) {
	event, err := s.Earlier(index)
	if err != nil {
		s.fail(err)
		return
	}
	switch body := event.Body.(type) {
	case *custodyv1.Dismiss: // a dismissal stands even if it is dismissed
	case *custodyv1.AttestReview:
		if body.Outcome == custodyv1.ReviewOutcome_REVIEW_OUTCOME_DENIED { // a confirmation stands too
			s.announceAgain(index)
			s.announceRefilings(s.reviewedBy(body))
		}
	default:
		s.announceAgain(index)
	}
}

// noteWarning records that the event raises a warning on the items that it changes.
func (s *step) noteWarning() {
	for _, item := range s.Changes.Items {
		s.noteDismissible(s.cause(), item.ID)
	}
}

// noteDismissible records that a dismissal of an event would change the summaries of an item and of what is made of it.
func (s *step) noteDismissible(event cause, item ledger.ItemID) {
	s.fail(s.Set(append(lateKey(lateDismissible, event.Event[:], event.Index), item[:]...), nil))
}

// announceAgain adds the announcement of an earlier entry to that of the event.
func (s *step) announceAgain(index uint64) {
	var earlier announcement
	s.get(lateKey(lateNews, nil, index), &earlier)
	for _, start := range earlier.Starts {
		s.announce(start.Item, start.From)
	}
	s.announced.Topics = append(s.announced.Topics, earlier.Topics...)
}

// announceWithParts announces an item from an entry on, with all that was set in the item at that entry.
func (s *step) announceWithParts(item ledger.ItemID, from uint64) {
	s.announce(item, from)
	byID := func(a, b ledger.ItemID) int { return bytes.Compare(a[:], b[:]) }
	for _, part := range slices.SortedFunc(maps.Keys(s.parts(item, from)), byID) { // every node must store the same bytes
		s.announceWithParts(part, from)
	}
}

// countsForGoods reports whether summaries read a document. They ignore a stranger's document until an accredited party
// confirms it, or the stranger becomes a recorder of the goods.
func (s *step) countsForGoods(d document) bool {
	v := newView(context.Background(), s.table, s.size, nil)
	counts := v.reviewed(d.Index).counts
	s.fail(v.err)
	isAnswer := d.Kind == custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION
	return counts || isAnswer && s.raw(lateKey(lateBench, slices.Concat(d.Subjects[0][:], d.Party[:]))) != nil
}

// hasDismissibleContent reports whether a document has anything that its dismissal ends: an answer, an origin, a past,
// a finding, or the fate of another filing of its file.
func (s *step) hasDismissibleContent(d document) bool {
	event, err := s.Earlier(d.Index)
	if err != nil {
		s.fail(err)
		return false
	}
	body := event.Body.(*custodyv1.Attest)
	isAnswer := body.Kind == custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION
	statesOrigin := provenance.Stated(body) != rules.Source{} || body.Past != nil
	hasFinding := body.FoundCount > 0 || body.Treatments != nil
	return isAnswer || statesOrigin || hasFinding || len(s.discreditsOf(fileTopic(d.Hash[:]), 1)) > 0
}

// silence ends what the filer of a late document has said on the lot since, and announces the goods that this reached.
func (s *step) silence(d document) {
	s.fail(s.Set(lateKey(lateSilence, slices.Concat(d.Lot[:], d.Party[:]), s.Index), binary.BigEndian.AppendUint64(nil, d.Index)))
	if slices.Contains(s.announced.Starts, newsStart{Item: d.Lot}) {
		return // all of the lot is announced already
	}
	var silenced []uint64
	s.scan(lateKey(lateSaid, d.Lot[:]), func(index uint64, _, value []byte) bool {
		var said Said
		s.fail(decode(value, &said))
		if isDocument := said.Kind != 0; isDocument && said.Party == d.Party && index > d.Index {
			silenced = append(silenced, index)
		}
		return true
	})
	for _, index := range silenced {
		s.announceAgain(index)
	}
}
