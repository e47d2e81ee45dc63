package relay

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/mail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
)

// letterFormat starts the body of a letter between members. One line of JSON follows, a letter.
const letterFormat = "custody-request/v1\n"

const (
	letterLinesMax   = 10_000
	letterBytesMax   = 4 << 20
	materialBytesMax = 64
	materialsMax     = 16 // of one sale
	postedFor        = 90 * 24 * time.Hour
)

// letter is a request or, with a serial, the state of its lines. It has no name, number or price.
type letter struct {
	Serial int64               `json:"serial,omitzero"`
	Lines  []origin.MemberLine `json:"lines"`
}

type unposted struct {
	To     ledger.PartyID `json:"to"`
	Since  time.Time      `json:"since"`
	Letter letter         `json:"letter"`
}

func parseLetter(body []byte) (l letter, ok bool) {
	text, ok := bytes.CutPrefix(body, []byte(letterFormat))
	if !ok || len(text) > letterBytesMax || bytes.Count(text, []byte(",")) > 3*letterLinesMax+1 || json.Unmarshal(text, &l) != nil {
		return letter{}, false
	}
	l.Lines = slices.DeleteFunc(l.Lines, func(line origin.MemberLine) bool {
		return line.Material == "" || len(line.Material) > materialBytesMax || line.Material != words.OneLine(line.Material)
	})
	return l, true
}

// Take stores a member's request, or the states of one's own, and reports whether the message is either. It drops the
// lines that cite no accepted sale between the two.
func (s *Service) Take(m *mail.Message) (bool, error) {
	if !bytes.HasPrefix(m.Body, []byte(letterFormat)) {
		return false, nil
	}
	l, ok := parseLetter(m.Body)
	switch {
	case !ok || s.core.DryRun:
		return true, nil
	case l.Serial > 0:
		return true, s.takeStates(m.From, l)
	}
	buyers, buyersErr := s.customers(func(c *customer) bool { return c.Member == m.From })
	requests, err := s.requests()
	c := buyers[(&customer{Member: m.From}).id()]
	if err := cmp.Or(buyersErr, err); err != nil || c == nil {
		return true, err
	}
	asked := map[origin.SaleID][]string{}
	for _, sale := range c.sales {
		asked[origin.SaleID(sale.Event)] = []string{}
	}
	add := func(line origin.MemberLine) (isNew bool) {
		materials := asked[line.Sale]
		if isNew = materials != nil && len(materials) < materialsMax && !slices.Contains(materials, line.Material); isNew {
			asked[line.Sale] = append(materials, line.Material)
		}
		return isNew
	}
	for _, r := range requests[c.id()] {
		for _, line := range r.Lines {
			add(line)
		}
	}
	r := request{Came: s.core.Now()}
	for _, line := range l.Lines {
		if line.State = ""; add(line) {
			r.Lines = append(r.Lines, line)
		}
	}
	if len(r.Lines)+len(requests[c.id()]) == 0 {
		return true, nil
	}
	return true, s.keep(c, r, shipping.ReadsRequestsNote(m.From), book.StatesSent.Deletion(c.id()))
}

func (s *Service) takeStates(from ledger.PartyID, l letter) error {
	var last int64
	subject := (&customer{Member: from}).id()
	if _, err := book.StatesTaken.Read(s.book, subject, &last); err != nil || l.Serial < last {
		return err
	}
	notes, err := s.supplier.MemberStates(from, l.Lines)
	if err != nil {
		return err
	}
	return s.core.WriteNotes(append(notes, book.StatesTaken.Note(subject, l.Serial))...)
}

// queue returns the notes that send lines to a member. They replace the unposted ones of the same name.
func (s *Service) queue(name string, to ledger.PartyID, l letter) (notes []book.Note) {
	for lines := range slices.Chunk(l.Lines, letterLinesMax) {
		value := unposted{to, s.core.Now(), letter{l.Serial, lines}}
		notes = append(notes, unpostedNote.Note(fmt.Sprint(name, " ", len(notes)), value))
	}
	return notes
}

// queueStates tells a member how far its lines have come, unless it knows.
func (s *Service) queueStates(c *customer, lines []*line) error {
	l := letter{Serial: s.core.Now().UnixMilli()}
	for _, line := range lines {
		if len(line.sales) == 1 && line.Theirs == "" { // a workbook's rows have no state by mail
			l.Lines = append(l.Lines, origin.MemberLine{Sale: origin.SaleID(line.sales[0].Event), Material: line.Material, State: line.state})
		}
	}
	sent := book.StatesSent.Note(c.id(), fmt.Sprintf("%.8x", sha256.Sum256([]byte(book.JSONText(l.Lines)))))
	if was, err := s.book.Stored(sent.Slot()); err != nil || was == sent.Value || !s.shipments.ReadsRequests(c.Member) {
		return err
	}
	return s.core.WriteNotes(append(s.queue(c.id(), c.Member, l), sent)...)
}

// TakesMail reports whether some gaps are in the goods of one member, whose program takes requests by mail.
func (s *Service) TakesMail(gaps []*origin.Material) bool {
	return s.shipments.ReadsRequests(origin.MemberOf(gaps))
}

// Route is the way in which a supplier is asked.
type Route int

// The routes.
const (
	ByWorkbook Route = iota
	ByMail
	ByWorkbookAfterLeaving // the supplier was a member, and can no longer answer through the ledger
)

// RouteOf returns how to ask about some gaps. A request with an e-mail address is always a workbook.
func (s *Service) RouteOf(ctx context.Context, gaps []*origin.Material, email string) Route {
	switch {
	case email != "" || !s.TakesMail(gaps):
		return ByWorkbook
	case s.supplier.HasLeft(ctx, origin.MemberOf(gaps)):
		return ByWorkbookAfterLeaving
	}
	return ByMail
}

// Mail asks a member that takes mail. If it cannot be reached now, a later sync sends the request.
func (s *Service) Mail(ctx context.Context, gaps []*origin.Material) error {
	if err := s.core.Mail.CheckWrite(); err != nil {
		return err
	}
	if err := s.queueRequest(gaps); err != nil {
		return err
	}
	s.post(ctx)
	return nil
}

func (s *Service) queueRequest(gaps []*origin.Material) error {
	lines, asked := s.supplier.MemberRequest(gaps)
	return s.core.WriteNotes(append(s.queue(asked.Subject, origin.MemberOf(gaps), letter{Lines: lines}), asked)...)
}

// askMembers asks the members that take mail about what customers wait for, and reports whether there was any.
func (s *Service) askMembers() (asked bool, _ error) {
	if !s.PassesOn() || s.core.Mail.CheckWrite() != nil {
		return false, nil
	}
	unasked, err := s.supplier.Unasked()
	if err != nil {
		return false, err
	}
	for _, gaps := range unasked {
		if s.TakesMail(gaps) {
			// A failure with one supplier does not hold up the others.
			queueErr := s.queueRequest(gaps)
			err = cmp.Or(err, queueErr)
			asked = true
		}
	}
	return asked, err
}

// PassesOn reports whether customers' questions go to members by themselves.
func (s *Service) PassesOn() bool {
	noted, err := book.PassOn.Get(s.book, book.NoKey{})
	return noted == "" && err == nil
}

// SetPassingOn turns that on or off.
func (s *Service) SetPassingOn(on bool) error {
	return book.PassOn.Set(s.book, book.NoKey{}, map[bool]string{false: "no"}[on])
}

// post sends the letters that their receivers have not confirmed.
func (s *Service) post(ctx context.Context) {
	queued, _ := unpostedNote.Texts(s.book)
	for subject, text := range queued {
		if text == "" || s.core.DryRun || s.core.Mail.CheckWrite() != nil {
			continue
		}
		var u unposted
		done := json.Unmarshal([]byte(text), &u) != nil || len(u.Letter.Lines) == 0 || s.core.Now().Sub(u.Since) > postedFor
		if !done {
			done, _ = s.mail.SendLetters(ctx, mail.Letter{
				To: u.To, ID: mail.IDOf(text), Trade: ledger.EventID(u.Letter.Lines[0].Sale), Body: []byte(letterFormat + book.JSONText(u.Letter)),
			})
		}
		if done {
			_ = unpostedNote.Replace(s.book, subject, text, "")
		}
	}
}
