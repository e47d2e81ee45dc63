package planning

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Request is a signed group of plans. The outbox stores it as JSON. Only the holder of the outbox lock sends or removes
// a request, so if its first sender could not send it, nobody has sent it.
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

	Stored  bool             `json:"-"` // the request is in the outbox
	authors []*client.Author // of each event, while signing
}

// ID returns the id of the request's first event, which identifies the request in the outbox.
func (r *Request) ID() ledger.EventID { return r.Events[0].Event.ID() }

// SignedPlan is one event of a Request, with the change that it makes to the book once it is recorded.
type SignedPlan struct {
	Summary
	Event  ledger.SignedEvent `json:"event"`
	Change Change             `json:"change"`
	// Auxiliary marks an event that only prepares or follows a plan's main event. It has no outbox.Result.
	Auxiliary bool `json:"auxiliary,omitzero"`
	// Step is what the event adds to the request's action.
	Step *book.Step `json:"step,omitzero"`
}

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

// signEvents signs all events of plans, in the order of eventPlans.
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
		if err := s.addPlan(r, by, p, &openings); err != nil {
			return nil, err
		}
	}
	if openingsFile == "" || len(openings) == 0 {
		return r, nil
	}
	return r, book.AppendOpenings(openingsFile, openings)
}

// addPlan signs the events of one plan, adds them to a request, and appends their openings. An event's id is known only
// once the event is signed, so each event is first rewritten to refer to the events before it.
func (s *Planner) addPlan(r *Request, by business.Signer, p *Plan, openings *[]book.Opening) error {
	// 1. Sign the splits. The plan is then about the parts that they take out.
	for _, taking := range p.splits {
		split, err := r.signNext(by, taking)
		if err != nil {
			return err
		}
		split.Auxiliary = true
		r.Events = append(r.Events, split)
		r.Locks = append(r.Locks, taking.Item)
		p = p.after(taking.Item, split.Event.ID())
	}

	// 2. Sign the steps that come first.
	last := chain{}
	if err := r.addSteps(by, last, p.Title, p.before, openings); err != nil {
		return err
	}

	// 3. Sign the main event, and lock the items that no earlier step has locked or made.
	e, err := r.signNext(by, last.continued(p))
	if err != nil {
		return err
	}
	if _, isNew := p.body.(*custodyv1.ItemRegister); isNew {
		e.Item = ledger.NewItemID(e.Event.ID(), 0)
		if p.Goods.Label == "" {
			e.Text = strings.TrimSuffix(e.Text, ".") + " as " + s.ShortID(e.Item) + "."
		}
	}
	r.Events = append(r.Events, e)
	r.Locks = append(r.Locks, slices.DeleteFunc(p.Items(), func(item ledger.ItemID) bool { return last[item] != nil })...)
	*openings = append(*openings, book.Openings(e.Event.ID(), e.Item, e.Change.Openings)...)

	// 4. Resolve the placeholders of the main event's outputs, and sign the steps that follow.
	last.advance(p, e.Event.ID())
	last.bind(ledger.ItemID{}, ledger.NewItemID(e.Event.ID(), 0), e.Event.ID())
	for i, item := range e.Products {
		e.Products[i] = last.resolve(item) // the copy of e in r.Events shares this slice
	}
	return r.addSteps(by, last, p.Title, p.then, openings)
}

// signPlan signs a plan's own event, with a salted hash of each private value.
func signPlan(by business.Signer, p *Plan) (e SignedPlan, err error) {
	e = SignedPlan{Summary: p.Summary, Change: p.change}
	e.Products = slices.Clone(p.Products)
	e.Accepted = business.CodedWarnings(p.Warnings)
	_, e.IsAcceptance = p.body.(*custodyv1.Accept)
	if p.received != nil {
		e.IsAcceptance = p.received.Message.GetAccept() != nil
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
	if err != nil {
		return e, err
	}
	e.Event, err = draft.Signed()
	return e, err
}

// NoSecret is the code of a key that cannot hide stock numbers.
const NoSecret fault.Code = "no-secret"

// signRegistration signs new goods. A stock number goes into the event only as a reference that hides the number.
func signRegistration(
	by business.Signer, goods *custodyv1.ItemRegister, number string, private []ledger.Opening,
) (ledger.SignedEvent, error) {
	goods = proto.CloneOf(goods)
	if number != "" {
		if by.Secret == nil {
			return ledger.SignedEvent{}, fault.New(NoSecret, "stock", "your key has no secret to hide stock numbers with; recover this computer with your recovery sheet, or leave the stock number out")
		}
		reference := client.StockReference(by.Secret, number)
		goods.Reference = reference[:]
	}
	return by.Author.Register(goods, private...)
}
