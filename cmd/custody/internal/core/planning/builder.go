package planning

import (
	"cmp"
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// This file has the methods with which a feature builds a plan. Features never sign or store a plan themselves.

// NewPlan starts a plan that reads no item. The body may be set later.
func NewPlan(body proto.Message) *Plan { return &Plan{Goods: &stock.Item{}, body: body} }

// Record returns the item as it was read, or nil if it is new or the node does not show it.
func (p *Plan) Record() *records.Record { return p.item }

// Ref returns the item with its last event, for the body.
func (p *Plan) Ref() *custodyv1.ItemRef { return p.ref }

// SetBody sets what the event says.
func (p *Plan) SetBody(body proto.Message) { p.body = body }

// Body returns what the event says.
func (p *Plan) Body() proto.Message { return p.body }

// Resend makes the plan record an event that all have signed already.
func (p *Plan) Resend(signed *ReceivedDraft) { p.received = signed }

// SetPrivate makes the event carry the salted hash of a value, unless the value is empty.
func (p *Plan) SetPrivate(field custodyv1.PrivateField, value string) {
	if p.private == nil {
		p.private = map[custodyv1.PrivateField]string{}
	}
	p.private[field] = value
}

// HasPrivate reports whether one of the fields has a value.
func (p *Plan) HasPrivate(fields ...custodyv1.PrivateField) bool {
	return slices.ContainsFunc(fields, func(field custodyv1.PrivateField) bool { return p.private[field] != "" })
}

// Change returns what the book gets once the event is recorded, for the planner to fill in.
func (p *Plan) Change() *Change { return &p.change }

// SetInputs notes the goods that go into a transformation, so that a refusal can be explained.
func (p *Plan) SetInputs(inputs ...*custodyv1.ItemView) { p.inputs = inputs }

// Inputs returns the goods that SetInputs has noted.
func (p *Plan) Inputs() []*custodyv1.ItemView { return p.inputs }

// SplitFirst records splits at the start of the plan's group. The plan is then about the parts that they take out.
func (p *Plan) SplitFirst(splits ...*Plan) { p.splits = append(p.splits, splits...) }

// First records steps between the splits and the plan's own event.
func (p *Plan) First(steps ...*Plan) { p.before = append(p.before, steps...) }

// Then records steps after the plan's own event. In these steps, the zero item stands for the event's first output.
func (p *Plan) Then(steps ...*Plan) { p.then = append(p.then, steps...) }

// UseReservation marks the plan as the one that records a waiting sale, so that this sale does not block it.
func (p *Plan) UseReservation() {
	for _, event := range eventPlans([]*Plan{p}) {
		event.reserved = true
	}
}

// Attach keeps a feature's private data with the plan.
func (p *Plan) Attach(value Attachment) { p.attachment = value }

// Attachment returns what Attach has kept, or nil.
func (p *Plan) Attachment() Attachment { return p.attachment }

// SayOf is Say for a plan that is not about one of the business's items.
func (p *Plan) SayOf(verb, past, what string) {
	p.Title = verb + " " + what
	p.Question = p.Title + "?"
	p.Text = past + " " + what + "."
}

// Refuse sets the obstacle to a refusal by the ledger, in the words of err.
func (p *Plan) Refuse(reason ledger.Reason, err *fault.Error) {
	p.Obstacle = &business.Refusal{Refused: &client.Refused{Reason: reason, Message: err.Error()}, Fault: err}
}

// NameThePart is the code of a request that needs another line or part of a piece. It has the value "item".
const NameThePart fault.Code = "name-the-part"

// CheckLine returns an error if the item has no such line. Zero stands for the whole item.
func (p *Plan) CheckLine(line uint32) error {
	if count := len(p.Goods.Raw().View.GetMatter().GetBill()); p.item != nil && uint64(line) > uint64(count) {
		return fault.New(NameThePart, "line", "there is no line %d: %s has %s", line,
			p.Goods.Title(), telling.Count(count, "line")).With("item", p.Goods.Label)
	}
	return nil
}

// OnLine continues a verb with " line 2 of", or with nothing for line 0.
func OnLine(line uint32) string {
	if line == 0 {
		return ""
	}
	return fmt.Sprintf(" line %d of", line)
}

// Hide is SetPrivate for a typed value; name is the request's field. No node sees the value, so Hide checks that a
// later disclosure could carry it.
func (p *Plan) Hide(field custodyv1.PrivateField, name, value string) error {
	value = words.OneLine(value)
	if value == "" {
		return nil
	}
	opening := &custodyv1.Opening{Field: field, Salt: make([]byte, len(ledger.Opening{}.Salt)), Value: value}
	_, rejection := ledger.DecodeOpening(&ledger.Event{}, opening)
	if rejection != nil && rejection.Reason != ledger.OpeningMismatch { // an empty event matches no opening
		return fault.New(fault.Invalid, name, "%s; type it otherwise", rejection.Message)
	}
	p.SetPrivate(field, value)
	return nil
}

// Say sets the plan's title, question and result text, as in Say("Sell", "Sold", "to A Customer").
func (p *Plan) Say(verb, past string, rest ...string) {
	text := words.Join(" ", p.Goods.Title(), words.Join(" ", rest...))
	p.Title = verb + " " + p.Goods.Title()
	p.Question = verb + " " + text + "?"
	p.Text = past + " " + text + "."
}

// Note adds a sentence to the question and the result.
func (p *Plan) Note(sentence string) {
	p.Question = sentence + " " + p.Question
	p.noteInResult(sentence)
}

func (p *Plan) noteInResult(sentence string) {
	p.Notes = append(p.Notes, sentence)
	p.Text += " " + sentence
}

// Warn adds a warning.
func (p *Plan) Warn(w business.Warning) { p.Warnings = append(p.Warnings, w) }

// Country returns the code of a field's country. If there is no such country it sets the obstacle.
func (p *Plan) Country(field, text string) string {
	if text == "" {
		return ""
	}
	code, err := typedgoods.CountryCode(text)
	if err != nil {
		p.Refuse(ledger.CountryInvalid, fault.New(fault.Invalid, field, "%.60q: %w", text, err))
	}
	return cmp.Or(code, text)
}

// Step returns a plan for a further event of the same request.
func (p *Plan) Step(body proto.Message, item ledger.ItemID) *Plan {
	return &Plan{Summary: Summary{Title: p.Title, Text: p.Text, Item: item}, Goods: p.Goods, body: body}
}

// Adopt takes over the obstacle and the warnings of a plan that is part of the same request.
func (p *Plan) Adopt(step *Plan) {
	p.Obstacle = cmp.Or(p.Obstacle, step.Obstacle)
	for _, w := range step.Warnings {
		if !slices.ContainsFunc(p.Warnings, func(known business.Warning) bool { return known.Message == w.Message }) {
			p.Warn(w)
		}
	}
}

// WarnIfRate warns of a price that is still a rate after money.Price.For.
func (p *Plan) WarnIfRate(field string, price money.Price) {
	if price.Is(money.Each, money.PerCarat, money.PerGram) {
		p.Warn(business.Warning{
			Code: business.PriceNotTotaled, Field: field, Routine: true,
			Message: price.String() + " gives no total for " + p.Goods.Title() +
				", so your sums leave it out. A total price would count.",
		})
	}
}
