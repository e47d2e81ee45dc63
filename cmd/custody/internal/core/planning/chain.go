package planning

import (
	"bytes"
	"cmp"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// chain maps items to their last events in a group that is being signed. The zero item stands for a new item.
type chain map[ledger.ItemID]*custodyv1.ItemRef

func newRef(item ledger.ItemID, prev ledger.EventID) *custodyv1.ItemRef {
	return &custodyv1.ItemRef{Item: item[:], Prev: prev[:]}
}

// advance notes that a plan was signed as event, which is now the last event of the plan's items and outputs.
func (c chain) advance(p *Plan, event ledger.EventID) {
	for _, item := range p.Items() {
		c[item] = newRef(item, event)
	}
	c.bindOutputs(p, event)
}

// bindOutputs binds the placeholders of what a plan's event makes.
func (c chain) bindOutputs(p *Plan, event ledger.EventID) {
	if p.placeholder == (ledger.EventID{}) {
		return
	}
	for i := range uint32(wire.Outputs(p.body)) {
		c.bind(ledger.NewItemID(p.placeholder, i), ledger.NewItemID(event, i), event)
	}
}

// bind has a placeholder stand for an item that an event has made.
func (c chain) bind(placeholder, item ledger.ItemID, event ledger.EventID) {
	c[item] = newRef(item, event)
	c[placeholder] = c[item]
}

// resolve returns the item that a placeholder stands for, and any other item as it is.
func (c chain) resolve(item ledger.ItemID) ledger.ItemID {
	if ref := c[item]; ref != nil {
		return wire.ItemID(ref.Item)
	}
	return item
}

// refsOf returns the items that a body advances.
func refsOf(body proto.Message) []*custodyv1.ItemRef {
	switch body := body.(type) {
	case *custodyv1.Amend:
		return append([]*custodyv1.ItemRef{body.Item}, body.Revision.GetPieces()...)
	case interface{ GetItem() *custodyv1.ItemRef }:
		return []*custodyv1.ItemRef{body.GetItem()}
	case *custodyv1.Transform:
		return transformRefs(body)
	}
	return nil
}

// continued returns a copy of a plan that builds on the events signed so far.
func (c chain) continued(p *Plan) *Plan {
	if len(c) == 0 {
		return p
	}
	next := *p
	next.body = proto.Clone(p.body)
	if document, ok := next.body.(*custodyv1.Attest); ok {
		item := c.resolve(wire.ItemID(document.Item))
		document.Item = item[:]
		next.Item = item
		return &next
	}
	refs := refsOf(next.body)
	if len(refs) == 0 {
		return p
	}
	for _, ref := range refs {
		if last := c[c.resolve(wire.ItemID(ref.Item))]; last != nil {
			ref.Item = last.Item
			ref.Prev = last.Prev
		}
	}
	next.Item = wire.ItemID(refs[0].Item)
	return &next
}

// addSteps signs the auxiliary plans that go before or after a main plan, and appends their openings.
func (r *Request) addSteps(by business.Signer, last chain, title string, steps []*Plan, openings *[]book.Opening) error {
	for _, p := range steps {
		p = last.continued(p)
		e, err := r.signNext(by, p)
		if err != nil {
			return err
		}
		e.Auxiliary = true
		e.Title = cmp.Or(e.Title, title)
		r.Events = append(r.Events, e)
		for _, item := range p.Items() {
			if last[item] == nil {
				r.Locks = append(r.Locks, item)
			}
		}
		*openings = append(*openings, book.Openings(e.Event.ID(), e.Item, e.Change.Openings)...)
		last.advance(p, e.Event.ID())
	}
	return nil
}

// The outputs of the split that takes a part out of a parcel.
const (
	KeptOutput = iota
	TakenOutput
)

// after returns the plan with the part that a signed split has taken out, in place of the whole.
func (p *Plan) after(whole ledger.ItemID, split ledger.EventID) *Plan {
	next := *p
	part := ledger.NewItemID(split, TakenOutput)
	if p.Item == whole {
		next.Item = part
	}
	next.body = proto.Clone(p.body)
	var refs []*custodyv1.ItemRef
	switch body := next.body.(type) {
	case *custodyv1.Offer:
		refs = append(refs, body.Item)
	case *custodyv1.Release:
		refs = append(refs, body.Item)
	case *custodyv1.Transform:
		refs = body.Inputs
	}
	for _, ref := range refs {
		if bytes.Equal(ref.Item, whole[:]) {
			ref.Item = part[:]
			ref.Prev = split[:]
		}
	}
	return &next
}
