package planning

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Sign turns plans into a request for the outbox, with its enclosures and its steps for the log of actions.
// If openingsFile is not empty, that file gets a copy of the private values and their salts.
func (s *Planner) Sign(ctx context.Context, by business.Signer, plans []*Plan, openingsFile string) (*Request, error) {
	r, err := s.signEvents(by, plans, openingsFile)
	if err != nil {
		return nil, err
	}
	if err := r.enclose(eventPlans(plans)); err != nil {
		return nil, err
	}
	if isReplay := plans[0].newIDs != nil; !isReplay {
		r.logSteps(ctx, eventPlans(plans))
	}
	return r, nil
}

func (s *Planner) signEvents(by business.Signer, plans []*Plan, openingsFile string) (*Request, error) {
	r := &Request{SignedAt: s.Now()}
	if err := r.formGroups(by.Author, eventPlans(plans)); err != nil {
		return nil, err
	}
	if plans[0].newIDs != nil {
		return r, r.signReplay(by, plans[0])
	}
	var openings []book.Opening
	for _, p := range plans {
		for _, taking := range p.splits {
			split, err := r.signNext(by, taking)
			if err != nil {
				return nil, err
			}
			split.Auxiliary = true
			r.Events = append(r.Events, split)
			r.Locks = append(r.Locks, taking.Item)
			p = p.after(taking.Item, split.Event.ID())
		}
		last := chain{}
		if err := r.addSteps(by, last, p.Title, p.before, &openings); err != nil {
			return nil, err
		}
		e, err := r.signNext(by, last.continued(p))
		if err != nil {
			return nil, err
		}
		if _, isNew := p.body.(*custodyv1.ItemRegister); isNew {
			e.Item = ledger.NewItemID(e.Event.ID(), 0)
			if p.Goods.Label == "" {
				e.Text = strings.TrimSuffix(e.Text, ".") + " as " + s.ShortID(e.Item) + "."
			}
		}
		r.Events = append(r.Events, e)
		r.Locks = append(r.Locks, slices.DeleteFunc(p.Items(), func(item ledger.ItemID) bool { return last[item] != nil })...)
		openings = append(openings, book.Openings(e.Event.ID(), e.Item, e.Change.Openings)...)
		last.advance(p, e.Event.ID())
		last.bind(ledger.ItemID{}, ledger.NewItemID(e.Event.ID(), 0), e.Event.ID())
		for i, item := range e.Products {
			e.Products[i] = last.resolve(item)
		}
		if err := r.addSteps(by, last, p.Title, p.then, &openings); err != nil {
			return nil, err
		}
	}
	if openingsFile == "" || len(openings) == 0 {
		return r, nil
	}
	return r, book.AppendOpenings(openingsFile, openings)
}

func signPlan(by business.Signer, p *Plan) (e SignedPlan, err error) {
	e = SignedPlan{Summary: p.Summary, Change: p.change}
	e.Products = slices.Clone(p.Products)
	e.Accepted = business.CodedWarnings(p.Warnings)
	if p.received != nil {
		e.Event, err = p.received.Draft.Signed()
		return e, err
	}
	for _, field := range slices.Sorted(maps.Keys(p.private)) {
		if value := p.private[field]; value != "" {
			opening, err := by.Author.Private(field, value)
			if err != nil {
				return e, err
			}
			e.Change.Openings = append(e.Change.Openings, opening)
		}
	}
	if goods, ok := p.body.(*custodyv1.ItemRegister); ok {
		e.Event, err = signRegistration(by, goods, p.change.uniqueNumber(), e.Change.Openings)
		return e, err
	}
	draft, err := by.Author.Draft(ledger.EventOf(p.body), e.Change.Openings)
	if err == nil {
		e.Event, err = draft.Signed()
	}
	return e, err
}

// NoSecret is the code of a key that cannot hide stock numbers.
const NoSecret fault.Code = "no-secret"

func signRegistration(by business.Signer, goods *custodyv1.ItemRegister, number string, private []ledger.Opening) (ledger.SignedEvent, error) {
	if goods = proto.CloneOf(goods); number != "" {
		if by.Secret == nil {
			return ledger.SignedEvent{}, fault.New(NoSecret, "stock", "your key has no secret to hide stock numbers with")
		}
		reference := client.StockReference(by.Secret, number)
		goods.Reference = reference[:]
	}
	return by.Author.Register(goods, private...)
}

// Request is a signed group of plans. The outbox stores it as JSON. Only the holder of the outbox lock
// sends or removes one, so a request that its first sender could not send was sent by nobody.
type Request struct {
	Key      RequestKey      `json:"key"`
	SignedAt time.Time       `json:"signed_at"`
	Events   []SignedPlan    `json:"events"`
	Locks    []ledger.ItemID `json:"locks"`
	// Breaks has the index of the first event of each further group; see Plan.AllowGroups.
	Breaks []int `json:"breaks,omitzero"`
	// Enclosures come from Attachment.Enclose. Their JSON name is that of the released outbox.
	Enclosures []json.RawMessage `json:"manifests,omitzero"`
	Action     *book.Action      `json:"action,omitzero"`

	Stored  bool             `json:"-"` // it is in the outbox
	authors []*client.Author // of each event, while signing
}

type SignedPlan struct {
	Summary
	Event  ledger.SignedEvent `json:"event"`
	Change Change             `json:"change"`
	// Auxiliary marks an event that only prepares the next one. It has no Result.
	Auxiliary bool `json:"auxiliary,omitzero"`
	// Step is what the event adds to the request's action.
	Step *book.Step `json:"step,omitzero"`
}

func (r *Request) ID() ledger.EventID { return r.Events[0].Event.ID() }
