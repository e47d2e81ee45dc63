package epcis

import (
	"google.golang.org/protobuf/proto"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// amend declares the registration wrong and repeats it as amended. The registration of a divided lot is about other
// items too, and stays.
func (c *change) amend(body *custodyv1.Amend) {
	item := c.item()
	old, registered := c.x.commissioned[item.ID]
	if !registered || len(item.Outputs) > 0 && item.Outputs[0].By.Index < c.Index {
		delete(c.x.commissioned, item.ID) // or a later correction would repeat the old values
		c.single(whenDivided).transferred(c).Statement = render(body, "item")
		return
	}
	amended := proto.CloneOf(body.Goods)
	amended.Acquisition = old.body.Acquisition
	amended.Reference = old.body.Reference
	amended.EarlierItem = old.body.EarlierItem
	c.recommission(amended, c.commission(item, amended))
}

func (c *change) reenter(body *custodyv1.Reenter) {
	release := c.x.released[c.item().ID]
	delete(c.x.released, c.item().ID)
	if body.NeverLeft {
		c.declare(release, "did_not_occur", nil, render(body, "item"))
		return
	}
	e := c.single("").transferred(c)
	e.Statement = render(body, "item")
	c.weighed(e, c.now(c.item().ID).Material, body.Mass)
}

// keepRemoved commissions what was taken off a line. A TransformationEvent would say that the piece was used up.
func (c *change) keepRemoved() {
	stones := c.Made[0]
	after := c.x.items[stones.ID]
	e := c.emit(whenOffLine).goods(c.whole(c.now, stones)...)
	c.at(e.transfer(nil, after), after.Custody)
	e.ILMD = c.made(stones)
}
