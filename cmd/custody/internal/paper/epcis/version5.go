package epcis

import (
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// undoable is what the undo of a revision needs.
type undoable struct {
	before commissioned // zero if the item had no registration that stood
	event  *Event       // that states the revision
}

// revise converts an amendment of rules version 5. Only the revision of untouched goods replaces their registration:
// other goods are no longer what was registered, and another party cannot declare the registrant's event wrong.
func (c *change) revise(body *custodyv1.Amend) {
	if c.IsUndo() {
		c.undo(body)
		return
	}
	id := c.item().ID
	before := c.x.commissioned[id]
	if state := c.x.items[id]; state.Amendable || !state.Offered && state.Registrant == c.Party {
		c.amend(body)
	} else {
		if state.Offered { // else the registrant may still void the registration
			delete(c.x.commissioned, id)
		}
		outermost := c.x.items[c.Named[len(c.Named)-1].ID]
		e := c.at(c.emit(whenRevised).goods(c.whole(c.now, c.Named...)...), outermost.Custody)
		e.Statement = render(body, "item")
	}
	if c.Amendment().IsUndone() {
		c.x.undoable[id] = undoable{before, c.events[len(c.events)-1]}
	}
}

// undo declares the event of a revision wrong, and restores the registration that stood before it.
func (c *change) undo(body *custodyv1.Amend) {
	item := c.item()
	revision := c.x.undoable[item.ID]
	delete(c.x.undoable, item.ID)
	old := revision.before
	if replacedRegistration := c.x.commissioned[item.ID].event == revision.event; replacedRegistration {
		e := c.commission(item, old.body)
		e.EPCList, e.QuantityList, e.Goods = old.event.EPCList, old.event.QuantityList, old.event.Goods
		c.recommission(old.body, e)
		return
	}
	c.declare(revision.event, "incorrect_data", nil, render(body, "item"))
	if old.event != nil {
		c.x.commissioned[item.ID] = old
	}
}
