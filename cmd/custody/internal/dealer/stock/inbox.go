package stock

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/unrecorded"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// Kind is a section of the inbox: a State, Late, Contested, ToCall or Remarked.
type Kind = State

// The sections that are not states.
const (
	Late      Kind = "late"
	Contested Kind = "contested" // with a stop or warning
	ToCall    Kind = "to-call"   // sold to a customer, and with a stop or warning that the customer may not know
	Remarked  Kind = "remarked"  // with an advisory that does not count against the goods themselves
)

var sections = []Kind{Waiting, Late, Contested, ToCall, Out, Borrowed, InRepair, Sent, Remarked}

// Notice is a line of the inbox.
type Notice struct {
	Kind Kind
	*Item
	Text string
}

// Inbox lists what needs the shop's attention, each item once: by section, and there by urgency and due date.
func (s *Service) Inbox() (notices []Notice, err error) {
	noted, err := s.unrecorded.NotedConcerns()
	if err != nil {
		return nil, err
	}
	concerned := book.WithAdvisories().Or(book.WithConcerns()).Or(book.WithID(slices.Collect(maps.Keys(noted))...))
	lines, linesErr := s.Items(book.In(book.Busy, book.Offered).Or(concerned))
	lines, piecesErr := s.withRepairedPieces(lines)
	markErr := s.MarkWaitingSales(lines...)
	handled, err := s.Book.Notes(handledNote)
	for _, l := range lines {
		if kind := sectionOf(l, l.unhandled(handled)); slices.Contains(sections, kind) {
			if kind == ToCall {
				l.nameCustomer()
			}
			var members []string
			for _, member := range l.toTell {
				members = append(members, s.PartyName(member))
			}
			tell := words.After("tell ", words.Some(members, 5, "and"))
			notices = append(notices, Notice{kind, l, words.Join("; ", l.Standing(), format.Concerns(l.Advised()), tell)})
		}
	}
	slices.SortFunc(notices, func(a, b Notice) int {
		return cmp.Or(slices.Index(sections, a.Kind)-slices.Index(sections, b.Kind), cmp.Compare(b.urgency(), a.urgency()),
			a.Due.Compare(b.Due), cmp.Compare(a.Entry, b.Entry))
	})
	return notices, cmp.Or(linesErr, piecesErr, err, markErr)
}

// urgency orders the sections that are about concerns.
func (n Notice) urgency() summary.Rank {
	if n.Kind != Contested && n.Kind != ToCall {
		return 0
	}
	return n.Concerns.Rank()
}

// nameCustomer adds a sale that waits in the book to the status.
func (l *Item) nameCustomer() {
	if l.Queued == 0 {
		l.Status = words.Join("; ", words.After("sold to ", l.SoldTo), l.Status)
	}
}

func sectionOf(l *Item, news summary.Concerns) Kind {
	// Only the customer can have told the shop of a loss or theft.
	needsCall := func(c summary.Concern) bool {
		return c.Unsettled() && (c.Past || c.Via != "" || c.Code != summary.Stolen && c.Code != summary.Lost)
	}
	switch {
	case l.SaleWaits && slices.ContainsFunc(news, summary.Concern.Unsettled): // here the owner can report a theft
		return ToCall
	case l.State == Gone && !l.left && slices.ContainsFunc(news, needsCall),
		l.State == Gone && l.toTell != nil && slices.ContainsFunc(news, isNewsToMembers):
		return ToCall
	case l.State == Gone && !l.left && len(news) > 0:
		return Remarked
	case l.State == Waiting || l.State == Gone:
		return l.State
	case l.Late:
		return Late
	case news.Rank() >= summary.Warning || news.Has(summary.ClaimedFirst):
		return Contested
	case len(news) > 0 && l.State == InStock:
		return Remarked
	}
	return l.State
}

// Disclosed words what a list says beside the status. It names treatments only of goods that wait for an answer.
func (l *Item) Disclosed() string {
	treatments := ""
	if l.State == Waiting {
		treatments = words.After("treatments: ", l.Treatments)
	}
	return words.Join("; ", format.Concerns(l.Shown()), treatments, l.ShortRoute())
}

// Standing is Status with the stops, warnings, treatments and route.
func (l *Item) Standing() string {
	text := words.Join("; ", l.Status, l.Disclosed())
	if l.Late {
		return "LATE: " + text
	}
	return text
}

// ResolveTarget is ResolveItem that also takes a number of the inbox. Where a stock number is the
// same, line:1 and stock:1 say which is meant.
func (s *Service) ResolveTarget(ctx context.Context, terminal int, text string, prefer ...State) (t Target, err error) {
	digits, onlyLine := strings.CutPrefix(text, "line:")
	number, _ := strconv.Atoi(digits)
	if number < 1 || strconv.Itoa(number) != digits {
		t.Item, err = s.ResolveItem(ctx, text, prefer...)
		return t, err
	}
	shown, shownErr := s.Book.ShownInbox(terminal)
	stocked, stockErr := s.Items(book.WithStock(text))
	if err := cmp.Or(shownErr, stockErr); err != nil {
		return t, err
	}
	if number <= len(shown) && shown[number-1].Item == (ledger.ItemID{}) && len(stocked) == 0 {
		return t, fault.New(business.UnknownLine, "", "%w: line %s of the inbox is a draft to countersign, not an item", business.ErrUnknown, digits)
	}
	if number > len(shown) || shown[number-1].Item == (ledger.ItemID{}) {
		if len(stocked) == 0 && (onlyLine || len(digits) < business.PrefixMin) {
			if rows, _ := s.byReference(text); len(rows) == 0 {
				return t, fault.New(business.UnknownLine, "", "%w: %s is neither a stock number nor a line of the inbox as you last saw it", business.ErrUnknown, digits)
			}
		}
		t.Item, err = s.ResolveItem(ctx, text, prefer...)
		return t, err
	}
	t.Item, t.Offer = shown[number-1].Item, shown[number-1].Offer
	for _, l := range stocked {
		if l.ID != t.Item && (l.State == Waiting || !slices.Contains(prefer, Waiting)) {
			return Target{}, fmt.Errorf("%d is a line of your inbox (%s) and a stock number (%s); say line:%[1]d or stock:%[1]d", number, s.ItemName(t.Item), l.What())
		}
	}
	return t, nil
}

// piecesOf returns the pieces that still have one of some parts.
func piecesOf(r unrecorded.RepairParts, parts []*Item) (pieces []ledger.ItemID) {
	for _, l := range parts {
		if p, found := r.ByPart[l.ID]; found && !p.Removed {
			pieces = append(pieces, p.Piece)
		}
	}
	return pieces
}

// withRepairedPieces puts each piece in the place of the parts that repairs have set in it, since the piece is what its
// owner knows. A part stays if its piece was taken apart or has left the business.
func (s *Service) withRepairedPieces(lines []*Item) ([]*Item, error) {
	repairs, err := s.unrecorded.RepairParts()
	if err != nil {
		return lines, err
	}
	ids := piecesOf(repairs, lines)
	if len(ids) == 0 {
		return lines, nil
	}
	pieces, err := s.Items(book.WithID(ids...))
	if err != nil {
		return lines, err
	}
	for _, piece := range pieces {
		if piece.left {
			continue
		}
		lines = slices.DeleteFunc(lines, func(l *Item) bool {
			isPart := l.State == Gone && slices.Contains(repairs.InPiece[piece.ID], l.ID)
			return isPart || l.ID == piece.ID
		})
		lines = append(lines, piece)
	}
	return lines, nil
}
