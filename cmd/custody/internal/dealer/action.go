package dealer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Target is the item that an action is about.
type Target struct {
	Item ledger.ItemID
	// Offer is the one to answer, so that new terms are not accepted unseen; zero for the open one.
	Offer ledger.EventID
	// From made the offer; zero for whom the ledger names.
	From ledger.PartyID
	// Prev is the last event on the item that the caller knows of; zero for the latest. With it,
	// an action can be prepared at a node that shows nothing.
	Prev ledger.EventID
}

// Action is an event that is ready to be signed. It holds only while nothing else happens to the item.
type Action struct {
	Line     *Line  // before the action
	Question string // Sell AL-101 (round diamond 1.01 ct) to A Customer for 4500 EUR?
	// Duplicates must be shown to a person, who decides whether to go on.
	Duplicates   []Duplicate
	Irreversible bool
	// Obstacle is the refusal to expect. A person is better told it than asked the question.
	Obstacle error
	// Separates says what the new item is that an acceptance makes: "received" or "missing".
	Separates string
	// Exposed says what every node still sees of a discreet registration.
	Exposed string
	Due     time.Time // of the answer to an offer

	done    string
	sale    bool     // keep adds a sale
	item    *fetched // nil if it is new, or was not shown
	ref     ledger.ItemRef
	private map[custodyv1.PrivateField]string
	sign    func(Signer, []ledger.Opening) (ledger.SignedEvent, error)
	keep    func(*book.Tx, ledger.EventID) // what else goes into the book; may be nil
}

// Done is an action that the ledger has recorded.
type Done struct {
	Text    string
	Item    ledger.ItemID
	Receipt ledger.Receipt
}

// prepare begins an action on the current state of an item.
func (s *Service) prepare(ctx context.Context, t Target) (*Action, error) {
	a := &Action{ref: ledger.ItemRef{Item: t.Item, Prev: t.Prev}, private: map[custodyv1.PrivateField]string{}}
	f, err := s.fetch(ctx, t.Item, nil, 0)
	if t.Prev != (ledger.EventID{}) && errors.Is(err, client.ErrRefused) {
		a.Line = &Line{Label: t.Item.String(), Row: book.Row{Copy: book.Copy{ID: t.Item, Stone: "not shown"}}}
		return a, nil
	}
	if errors.Is(err, client.ErrTampered) {
		if _, other := s.Client.Status(ctx); errors.Is(other, client.ErrTampered) { // a wrong genesis file, not a lie
			return nil, &client.Refused{Reason: ledger.WrongLedger, Message: other.Error()}
		}
	}
	if err != nil {
		return nil, s.Explain(ctx, t.Item, err)
	}
	a.item, a.ref.Prev = f, cmp.Or(t.Prev, ledger.EventID(f.View.Prev))
	a.Line, err = s.lineOf(f)
	return a, err
}

// say words the question and the result: "Sell", "Sold", "to A Customer".
func (a *Action) say(verb, past string, rest ...string) {
	text := words.Join(" ", a.Line.Title(), words.Join(" ", rest...))
	a.Question, a.done = verb+" "+text+"?", past+" "+text+"."
}

// expect notes an obstacle if the item is in one of the states.
func (s *Service) expect(ctx context.Context, a *Action, reason ledger.Reason, states ...State) {
	if slices.Contains(states, a.Line.State) {
		a.Obstacle = s.Explain(ctx, a.ref.Item, &client.Refused{Reason: reason, Message: a.Line.Status})
	}
}

func (s *Service) findDuplicates(ctx context.Context, a *Action) (_ *Action, err error) {
	if a.item != nil && a.Obstacle == nil {
		a.Duplicates, err = s.duplicatesOf(ctx, a.item)
	}
	return a, err
}

// Sign signs an action and has the ledger record it.
func (s *Service) Sign(ctx context.Context, a *Action) (*Done, error) {
	return s.SignWith(ctx, a, func(event ledger.SignedEvent, _ []book.Opening) (ledger.Receipt, error) {
		return s.Client.Append(ctx, event)
	})
}

// SignWith is Sign for a caller that sends the event itself. What only the book will know is on
// disk before send is called: if the disk is full, nothing is sent.
func (s *Service) SignWith(ctx context.Context, a *Action, send func(ledger.SignedEvent, []book.Opening) (ledger.Receipt, error)) (*Done, error) {
	event, values, err := s.signEvent(a)
	if err != nil {
		return nil, err
	}
	done := &Done{Text: a.done, Item: cmp.Or(a.ref.Item, client.RegisteredItem(event))}
	openings := book.Openings(event.ID(), done.Item, values)
	if err := s.keepPrivate(a, event.ID(), openings); err != nil {
		return nil, err
	}
	done.Receipt, err = send(event, openings)
	// Neither write below is needed: Sync settles sales by the ledger.
	refused, _ := errors.AsType[*client.Refused](err)
	if refused != nil && !refused.EarlierSendUnknown && a.sale {
		_ = s.Book.Update(func(t *book.Tx) error { t.DropSale(event.ID()); return nil })
	}
	if err != nil {
		if expected, ok := errors.AsType[*Refusal](a.Obstacle); ok && refused != nil && refused.Reason == expected.Reason {
			return nil, &Refusal{refused, expected.What, expected.Next}
		}
		return nil, s.Explain(ctx, done.Item, err)
	}
	if a.sale {
		_ = s.Book.Update(func(t *book.Tx) error { t.ConfirmSale(event.ID(), done.Receipt.Index); return nil })
	}
	if a.Line.Label == "" {
		done.Text = strings.TrimSuffix(done.Text, ".") + " as " + s.ShortID(done.Item) + "."
	}
	return done, nil
}

func (s *Service) signEvent(a *Action) (event ledger.SignedEvent, values []ledger.Opening, err error) {
	for _, value := range a.private {
		if len(value) > ledger.OpeningValueBytesMax {
			return event, nil, fmt.Errorf("%.40q...: expected at most %d bytes", value, ledger.OpeningValueBytesMax)
		}
	}
	signer, err := s.Signer()
	if err != nil {
		return event, nil, err
	}
	for _, field := range slices.Sorted(maps.Keys(a.private)) {
		if value := a.private[field]; value != "" {
			opening, err := signer.Author.Private(field, value)
			if err != nil {
				return event, nil, err
			}
			values = append(values, opening)
		}
	}
	event, err = a.sign(signer, values)
	return event, values, err
}

func (s *Service) keepPrivate(a *Action, event ledger.EventID, openings []book.Opening) error {
	if len(openings) == 0 && a.keep == nil {
		return nil
	}
	return s.Book.Update(func(t *book.Tx) error {
		for _, o := range openings {
			t.Keep(o)
		}
		if a.keep != nil {
			a.keep(t, event)
		}
		return nil
	})
}
