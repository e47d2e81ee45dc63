package shipping

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// LostAnswer is a lost acceptance or decline, with the offer that stands for the one that it answered.
type LostAnswer struct {
	event    ledger.EventID
	decline  *custodyv1.Decline // nil for an acceptance
	Shipment string             // that was answered; empty if no manifest came
	offer    *book.Offer        // nil until the sender has recorded it again
	same     bool               // offer has the goods and the price that were answered
	move     book.ReceiptMove
	stock    string // the number that the goods had, if it is still free
}

// LostAnswers is by lost event.
type LostAnswers map[ledger.EventID]*LostAnswer

// renewedBy returns the lost answer that an offer asks for again, or nil.
func (all LostAnswers) renewedBy(offer []byte) *LostAnswer {
	for _, a := range all {
		if a.offer != nil && bytes.Equal(a.offer.Event.ID[:], offer) {
			return a
		}
	}
	return nil
}

// replaceWith has an acceptance take over the purchase and the label. It does nothing if a is nil.
func (a *LostAnswer) replaceWith(p *planning.Plan) {
	if a != nil {
		p.Change().Replaces = &planning.Replacement{Event: a.event, Receipt: &a.move}
	}
}

// Needs returns Loss.Needs. a may be nil.
func (a *LostAnswer) Needs() string {
	switch {
	case a == nil:
	case a.offer == nil && a.decline != nil:
		return "If it comes to your inbox again, decline it there. Otherwise take it off the list."
	case a.decline == nil && (a.offer == nil || a.offer.Outcome != ""):
		return "Receive it again. If it is not in your inbox, ask the sender to record it again."
	case !a.same && a.decline == nil:
		return "The goods or the price differ from what you accepted. Check them in your inbox, and answer there."
	}
	return ""
}

// receivedLine is a line of a manifest that came to the business.
type receivedLine struct {
	manifestLine
	of *manifest
}

// keys returns what the line shares with itself when it is recorded again, or sent anew under the same number.
func (l receivedLine) keys() []string {
	keys := []string{fmt.Sprint(l.of.From, cmp.Or(l.First, l.Offer))}
	if l.of.Number != "" && l.Stock != "" {
		keys = append(keys, fmt.Sprintf("%s %q %q", l.of.From, l.of.Number, l.Stock))
	}
	return keys
}

// answerMatcher finds the offers that lost answers belong to.
type answerMatcher struct {
	*Receiving
	lines  map[ledger.EventID]receivedLine
	byKey  map[string][]receivedLine
	bought map[ledger.EventID]bool // by offer
	newIDs map[string][]byte
}

func (s *Receiving) newAnswerMatcher(all []book.Loss) (*answerMatcher, error) {
	newIDs, err := s.book.ReplacedIDs(all)
	if err != nil {
		return nil, err
	}
	m := &answerMatcher{
		Receiving: s, newIDs: newIDs, bought: map[ledger.EventID]bool{},
		lines: map[ledger.EventID]receivedLine{}, byKey: map[string][]receivedLine{},
	}
	manifests, manifestsErr := manifestNote.Texts(s.book)
	for _, text := range manifests {
		of := &manifest{}
		if json.Unmarshal([]byte(text), of) != nil || of.To != s.book.Party {
			continue
		}
		for _, l := range of.Lines {
			line := receivedLine{l, of}
			m.lines[l.Offer] = line
			for _, key := range line.keys() {
				m.byKey[key] = append(m.byKey[key], line)
			}
		}
	}
	purchases, err := s.book.Trades(book.Purchases)
	for _, p := range purchases {
		m.bought[p.Event] = true
	}
	return m, cmp.Or(manifestsErr, err)
}

// LostAnswers returns the open ones. It asks no node.
func (s *Receiving) LostAnswers() (LostAnswers, error) {
	all, err := s.book.Losses()
	open := slices.DeleteFunc(slices.Clone(all), func(l book.Loss) bool {
		return l.Settled || book.LostEvent(l).GetAccept() == nil && book.LostEvent(l).GetDecline() == nil
	})
	if len(open) == 0 || err != nil {
		return nil, err
	}
	m, err := s.newAnswerMatcher(all)
	answers := LostAnswers{}
	for i := 0; i < len(open) && err == nil; i++ {
		answers[open[i].Event], err = m.match(open[i])
	}
	return answers, err
}

// renewal returns a line's own offer if the ledger still has it, else the latest that stands for it, or nil.
func (m *answerMatcher) renewal(was receivedLine) (latest *book.Offer, err error) {
	ids := []ledger.EventID{was.Offer}
	for _, key := range was.keys() {
		for _, l := range m.byKey[key] {
			ids = append(ids, l.Offer)
		}
	}
	offers, err := m.book.OffersAmong(ids)
	for _, o := range offers {
		if o.Event.ID == was.Offer {
			return o, err
		}
		if l := m.lines[o.Event.ID]; l.First != (ledger.EventID{}) || o.Part == nil { // a parcel may be on an invoice twice
			latest = o
		}
	}
	return latest, err
}

func (m *answerMatcher) match(l book.Loss) (*LostAnswer, error) {
	event := book.LostEvent(l)
	a := &LostAnswer{event: l.Event, decline: event.GetDecline()}
	answered := cmp.Or(wire.EventID(event.GetAccept().GetOffer()), wire.EventID(a.decline.GetOffer()))
	was := m.lines[answered]
	if was.of == nil { // no manifest had come
		was = receivedLine{manifestLine{Offer: answered}, &manifest{From: wire.PartyID(event.GetAccept().GetFrom())}}
	}
	a.Shipment = was.of.Shipment
	o, err := m.renewal(was)
	if o == nil || a.decline == nil && wire.MovesTitle(o.Mode) != m.bought[answered] {
		return a, err
	}
	had := book.CurrentID(l.Item, m.newIDs)
	sameItem := had == wire.ItemID(o.Item.Item)
	if o.Part != nil {
		had = ledger.NewItemID(l.Event, 0)
	} else if !sameItem { // a sender's word must not take the label of goods that are still there
		line, err := m.core.Stock.ItemOrNil(had)
		if err != nil {
			return nil, err
		}
		if line != nil && line.Raw().Place != book.Gone {
			return a, nil
		}
	}
	a.offer = o
	a.move = book.ReceiptMove{LostOffer: answered, LostItem: had, Offer: o.Event.ID}
	price := m.lines[o.Event.ID].Total
	if price != was.Total {
		a.move.NewPrice = price
	}
	goods, goodsErr := sentGoodsNote.Text(m.book, answered)
	a.same = price == was.Total && proto.Equal(event.GetAccept().GetReceived(), o.Part) && (sameItem || goods == o.Goods)
	private, err := m.book.PrivateOf(had)
	if m.core.CheckLabel(had, business.Label{Stock: private.Stock}) == nil && (!sameItem || o.Part != nil) {
		a.stock = private.Stock
	}
	return a, cmp.Or(goodsErr, err)
}

// SettleAnswers settles the lost answers whose new offer was answered without knowing of them: on another computer,
// or before its manifest came.
func (s *Receiving) SettleAnswers() error {
	answers, err := s.LostAnswers()
	maps.DeleteFunc(answers, func(_ ledger.EventID, a *LostAnswer) bool {
		return a.offer == nil || a.move.Offer == a.move.LostOffer || a.offer.Outcome == "" ||
			a.decline == nil && a.offer.Received == ledger.ItemID{}
	})
	if len(answers) == 0 || err != nil {
		return err
	}
	return s.book.Update(func(t *book.Tx) error {
		for _, a := range answers {
			t.DismissLoss(a.event)
			if a.decline == nil {
				t.MoveReceipt(a.move, a.offer.Received, a.offer.Entry)
			}
		}
		return nil
	})
}
