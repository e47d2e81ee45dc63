package dealer

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
)

// Kind is a section of the inbox: a State, Late or Contested.
type Kind = State

// The sections that are not states.
const (
	Late      Kind = "late"
	Contested Kind = "contested" // or disputed, held, lost, stolen or damaged
)

var sections = []Kind{Waiting, Late, Contested, Out, Borrowed, InRepair, Sent}

// Notice is a line of the inbox.
type Notice struct {
	Kind Kind
	*Line
	Text string
}

// Inbox lists what needs the shop's attention, each item once: by section, and there by what is due first.
func (s *Service) Inbox() (notices []Notice, err error) {
	lines, err := s.lines(book.In(book.Busy, book.Offered))
	for _, l := range lines {
		n := Notice{l.State, l, l.Standing()}
		switch {
		case l.State == Waiting || l.State == Gone:
		case l.Late:
			n.Kind = Late
		case len(l.Alerts) > 0:
			n.Kind = Contested
		}
		if slices.Contains(sections, n.Kind) {
			notices = append(notices, n)
		}
	}
	slices.SortFunc(notices, func(a, b Notice) int {
		return cmp.Or(slices.Index(sections, a.Kind)-slices.Index(sections, b.Kind), a.Due.Compare(b.Due), cmp.Compare(a.Entry, b.Entry))
	})
	return notices, err
}

// Standing is Status with everything that is wrong.
func (l *Line) Standing() string {
	text := words.Join("; ", l.Status, words.After("treatments: ", l.Treatments), strings.Join(l.Alerts, "; "))
	if l.Late {
		return "LATE: " + text
	}
	return text
}

// Number has the notices count from 1 for the next commands in a terminal window. What arrives
// later, or what another window shows, changes no number.
func (s *Service) Number(terminal int, notices []Notice) error {
	var lines []book.InboxLine
	for _, n := range notices {
		lines = append(lines, book.InboxLine{Item: n.ID, Offer: n.Offer})
	}
	return s.Book.ShowInbox(terminal, lines)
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
	stocked, stockErr := s.lines(book.WithStock(text))
	if err := cmp.Or(shownErr, stockErr); err != nil {
		return t, err
	}
	if number > len(shown) {
		if len(stocked) == 0 && (onlyLine || len(digits) < prefixMin) {
			if rows, _ := s.byReference(text); len(rows) == 0 {
				return t, fault.New(UnknownLine, "", "%w: %s is neither a stock number nor a line of the inbox as you last saw it", ErrUnknown, digits)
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
