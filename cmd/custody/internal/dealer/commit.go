package dealer

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/meter"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// PlansMax is the most plans that are recorded together.
const PlansMax = ledger.GroupEventsMax

// Codes of the errors of Execute.
const (
	ItemPending fault.Code = "item-pending" // an earlier request on the item has an unknown outcome
	ItemChanged fault.Code = "item-changed" // an earlier request was recorded after the plan was made
)

// Result is a plan that the ledger has recorded. The book stores it as JSON.
type Result struct {
	Summary
	Receipt ledger.Receipt `json:"receipt"`
	// Numbered has the stock numbers that the event gave, and the splits that prepared it.
	Numbered []Numbered `json:"numbered,omitzero"`
	// BookOnly marks the result of an Action without events.
	BookOnly bool `json:"book_only,omitzero"`
	// Kept is the result of work that signs by itself; see KeepResult.
	Kept json.RawMessage `json:"kept,omitzero"`
	// Proof is nil unless the caller waited for it and it came in time.
	Proof *client.Proof `json:"-"`
}

// commitPlans signs approved plans, and records all of them or none.
func (s *Service) commitPlans(ctx context.Context, op Operation, plans []*Plan) ([]*Result, error) {
	results, err := s.signAndSend(ctx, op, plans)
	if err != nil {
		return results, err
	}
	s.hooks.AfterCommit(ctx, slices.ContainsFunc(plans, (*Plan).MayQueueMail))
	return results, nil
}

func (s *Service) signAndSend(ctx context.Context, op Operation, plans []*Plan) ([]*Result, error) {
	if err := checkPlans(plans); err != nil {
		return nil, err
	}
	signer, err := s.Signer() // before the lock: it may wait for a person
	if err != nil {
		return nil, err
	}
	unlock, err := s.Book.LockOutbox(ctx, true)
	if err != nil {
		return nil, err
	}
	defer unlock()
	if results, err := s.replay(ctx, op); results != nil || err != nil {
		return results, err
	}
	if err := s.checkUnlocked(ctx, plans); err != nil {
		return nil, err
	}
	if err := s.checkCurrent(ctx, plans); err != nil {
		return nil, err
	}
	r, err := s.Sign(ctx, signer, plans, op.OpeningsFile)
	if err != nil {
		return nil, err
	}
	r.Key = op.Key
	s.Step("signed")
	if err := s.enqueue(r); err != nil {
		return nil, err
	}
	s.Step("stored")
	results, err := s.send(ctx, r, op.WaitFinal)
	return results, s.explainFailure(ctx, plans, err)
}

// eventPlans returns one plan for each event that the plans record.
func eventPlans(plans []*Plan) (all []*Plan) {
	for _, p := range plans {
		all = append(all, slices.Concat(p.splits, p.before, []*Plan{p}, p.then)...)
	}
	return all
}

// Step reports a step to AfterStep.
func (s *Service) Step(name string) {
	if s.AfterStep != nil {
		s.AfterStep(name)
	}
}

func checkPlans(plans []*Plan) error {
	if len(plans) == 0 || len(plans) > PlansMax {
		return fault.New(fault.Invalid, "", "%d items at once: expected 1 to %d", len(plans), PlansMax)
	}
	seen := map[planSubject]bool{}
	for _, p := range plans {
		if p.NeedsDraft() {
			return ErrOthersMustSign
		}
		if seen[p.subject()] && p.Item != (ledger.ItemID{}) {
			// The second event would be a signed double sale, so refuse it as the ledger would.
			what := p.Line.Title() + " is named twice, so nothing was signed."
			return NewRefusal(&client.Refused{Reason: ledger.StalePrev, Message: what}, NamedTwice, what)
		}
		seen[p.subject()] = true
		for _, value := range p.private {
			if len(value) > ledger.OpeningValueBytesMax {
				return fault.New(fault.Invalid, "", "%.40q...: expected at most %d bytes", value, ledger.OpeningValueBytesMax)
			}
		}
	}
	return nil
}

// planSubject is what one commit may name only once: an item, or for a document one part of it.
type planSubject struct {
	item, part ledger.ItemID
	line       uint32
	withdrawn  string
}

func (p *Plan) subject() planSubject {
	document, _ := p.body.(*custodyv1.Attest)
	withdrawal, _ := p.body.(*custodyv1.AttestWithdraw)
	return planSubject{p.Item, wire.ItemID(document.GetPart()), document.GetBillLine(), string(withdrawal.GetAttestation())}
}

// checkCurrent refuses a plan whose item has moved on since it was read, perhaps while a question
// was open. The ledger would refuse it too, but only after a second sale had been signed.
func (s *Service) checkCurrent(ctx context.Context, plans []*Plan) error {
	if err := s.CheckPlansNotCarried(plans); err != nil {
		return err
	}
	var moved []ledger.ItemID
	for _, p := range eventPlans(plans) {
		if err := p.checkStillWaits(s.Book); err != nil {
			return err
		}
		switch p.body.(type) {
		case *custodyv1.Offer, *custodyv1.Release, *custodyv1.Transform:
			if !p.reserved {
				moved = append(moved, p.items()...)
			}
		}
	}
	if err := s.CheckNotSold(moved...); err != nil {
		return err
	}
	var refs []*custodyv1.ItemRef
	for _, p := range plans {
		for _, step := range append([]*Plan{p}, p.splits...) {
			refs = append(refs, step.readRefs()...)
		}
	}
	return meter.Each(ctx, "Checking the lines before signing", len(refs), func(ctx context.Context, i int) error {
		item := wire.ItemID(refs[i].Item)
		now, err := s.Client.GetItem(ctx, item, client.Linearizable)
		if err != nil {
			return s.Explain(ctx, item, err)
		}
		refused := &client.Refused{Reason: ledger.StalePrev, Message: fmt.Sprintf("item %s has changed, so nothing was signed", item)}
		switch {
		case now.Item.Status == custodyv1.ItemStatus_ITEM_STATUS_CONSUMED:
			refused = &client.Refused{Reason: ledger.ItemConsumed, Message: fmt.Sprintf("item %s is used up, so nothing was signed", item)}
		case bytes.Equal(now.Item.Prev, refs[i].Prev):
			return nil
		}
		return s.Explain(ctx, item, refused)
	})
}

// readRefs returns the items that the plan advances, each with its last event at the time of planning.
func (p *Plan) readRefs() []*custodyv1.ItemRef {
	if p.item == nil || p.reads != nil {
		return p.reads
	}
	switch body := p.body.(type) {
	case *custodyv1.Transform:
		return transformRefs(body)
	case interface{ GetItem() *custodyv1.ItemRef }:
		return []*custodyv1.ItemRef{{Item: p.Item[:], Prev: p.item.View.Prev}}
	}
	return nil
}

func transformRefs(t *custodyv1.Transform) []*custodyv1.ItemRef {
	refs := slices.Concat(t.Inputs, t.Removed)
	for _, filing := range t.Filings {
		refs = append(refs, filing.Item)
	}
	return refs
}

// items returns the existing items that the plan's event is about.
func (p *Plan) items() (items []ledger.ItemID) {
	if p.received != nil {
		return p.received.Event.Names()
	}
	if p.reads != nil {
		for _, ref := range p.reads {
			items = append(items, wire.ItemID(ref.Item))
		}
		return items
	}
	if p.Item != (ledger.ItemID{}) {
		items = append(items, p.Item)
	}
	if downgrade, ok := p.body.(*custodyv1.Downgrade); ok && downgrade.Part != nil {
		items = append(items, wire.ItemID(downgrade.Part.Item))
	}
	if transform, ok := p.body.(*custodyv1.Transform); ok {
		for _, ref := range transformRefs(transform)[1:] {
			items = append(items, wire.ItemID(ref.Item))
		}
	}
	return items
}

// Sign turns plans into a request for the outbox, with its enclosures and its steps for the log of actions.
// If openingsFile is not empty, that file gets a copy of the private values and their salts.
func (s *Service) Sign(ctx context.Context, by Signer, plans []*Plan, openingsFile string) (*request, error) {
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

func (s *Service) signEvents(by Signer, plans []*Plan, openingsFile string) (*request, error) {
	r := &request{SignedAt: s.Now()}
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
			if p.Line.Label == "" {
				e.Text = strings.TrimSuffix(e.Text, ".") + " as " + s.ShortID(e.Item) + "."
			}
		}
		r.Events = append(r.Events, e)
		r.Locks = append(r.Locks, slices.DeleteFunc(p.items(), func(item ledger.ItemID) bool { return last[item] != nil })...)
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

func signPlan(by Signer, p *Plan) (e signedPlan, err error) {
	e = signedPlan{Summary: p.Summary, Change: p.change}
	e.Products = slices.Clone(p.Products)
	e.Accepted = coded(p.Warnings)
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

// explainFailure adds to a refusal what happened to the item at fault.
func (s *Service) explainFailure(ctx context.Context, plans []*Plan, err error) error {
	if explained := s.explainWrongDate(ctx, err); explained != nil {
		return explained
	}
	events := eventPlans(plans)
	refused, ok := errors.AsType[*client.Refused](err)
	if !ok || refused.Event < 0 || refused.Event >= len(events) || fault.CodeOf(err) == PartlyRecorded {
		return err
	}
	p := events[refused.Event]
	if expected, ok := errors.AsType[*Refusal](p.Obstacle); ok && refused.Reason == expected.Reason {
		return &Refusal{Refused: refused, Fault: expected.Fault}
	}
	if len(p.items()) > 1 { // any of them may be at fault
		return cmp.Or(explainDueDates(p.inputs, refused), err)
	}
	return s.Explain(ctx, p.Item, err)
}

// NoSecret is the code of a key that cannot hide stock numbers.
const NoSecret fault.Code = "no-secret"

func signRegistration(by Signer, goods *custodyv1.ItemRegister, number string, private []ledger.Opening) (ledger.SignedEvent, error) {
	if goods = proto.CloneOf(goods); number != "" {
		if by.Secret == nil {
			return ledger.SignedEvent{}, fault.New(NoSecret, "stock", "your key has no secret to hide stock numbers with")
		}
		reference := client.StockReference(by.Secret, number)
		goods.Reference = reference[:]
	}
	return by.Author.Register(goods, private...)
}

// Made returns the items that a transformation made, or the Products of several steps.
func (r *Result) Made() (items []ledger.ItemID) {
	if r.Products != nil {
		return r.Products
	}
	for i := range r.Outputs {
		items = append(items, ledger.NewItemID(r.Receipt.Event, uint32(i)))
	}
	return items
}

// explainDueDates returns a Refusal if one sender's goods were refused for their different due dates, or else nil.
func explainDueDates(inputs []*custodyv1.ItemView, refused *client.Refused) error {
	if refused.Reason != ledger.TitleDiffers || len(inputs) == 0 {
		return nil
	}
	term := wire.LastTerm(inputs[0])
	for _, input := range inputs[1:] {
		other := wire.LastTerm(input)
		if term == nil || other == nil || !bytes.Equal(term.From, other.From) || term.UntilMs == other.UntilMs {
			continue
		}
		due := time.UnixMilli(int64(max(term.UntilMs, other.UntilMs))).UTC().Format(time.DateOnly)
		return &Refusal{
			Refused: refused,
			Fault: fault.New(DueDatesDiffer, "",
				"These goods are due back at different times, and one piece can have only one due date.").With("until", due),
		}
	}
	return nil
}
