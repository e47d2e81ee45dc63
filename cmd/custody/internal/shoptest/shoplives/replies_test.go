package shoplives

import (
	"fmt"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/transfer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
)

// relayQuestion has a member ask about stones that the shop bought outside the ledger. The supplier replies, and then
// corrects itself. The shop's computers take the replies twice, out of order and with a kill.
func (c *computer) relayQuestion() {
	const is = "material=diamond nature=natural stage=polished count=100 mass=5ct"
	ctx, name, buyer := c.t.Context(), fmt.Sprint("Example Gems ", c.next()), c.partner()
	supplier := shoptest.NewMarket(c.t, ledgertest.OnVersion5, func(g *ledger.Genesis) { g.Name += fmt.Sprint("-", c.serial) }).Trader(name)
	lot := must(registry.ParseRegistration(typedgoods.Fields{"is": is, "acquired": "bought-from-non-member"}))
	lot.Label, lot.Purchase = c.newLabel(), registry.Purchase{Supplier: shoptest.Castings}
	sale := shipping.ShipmentRequest{
		Kind: shipping.SaleShipment, Number: "K-560", NonMember: &shipping.NonMember{Name: "Shop", Country: "BE"},
		Lines: []shipping.LineRequest{{Item: supplier.Do(supplier.Registry.PlanRegistration(ctx, lot)).Item}},
	}
	supplier.CarryOut(supplier.Fresh().Shipping.PlanShipment(ctx, sale))

	lot.Purchase = registry.Purchase{Supplier: name, Invoice: "K-560"}
	c.outgrowSeen()
	buyer.outgrowSeen()
	item := c.commit(c.Registry.PlanRegistration(c.ctx, lot)).Item
	c.ship(shipping.SaleShipment, buyer, item)
	buyer.acceptAll()
	var asked []*origin.Material
	for _, g := range must(buyer.look().Supplier.Gaps("")) {
		asked = append(asked, filter(g.Gaps, func(m *origin.Material) bool { return m.Item == item })...)
	}
	require(buyer.Relay.TakesMail(asked), "%s cannot mail a request about %v", buyer.name, asked)
	noError(buyer.Relay.Mail(buyer.ctx, asked))
	q := must(c.Supplier.PlanInquiry(must(c.look().Supplier.GapsOf(name)), ""))
	noError(c.Supplier.KeepInquiries(q))

	var replies [][]byte
	for _, country := range []string{"CA", "BW"} {
		must(supplier.Fresh().Relay.Open(ctx, must(inquiry.ReadTable(q.Draft, "")), "Shop"))
		for _, earlier := range must(supplier.Undo.Answers()) {
			noError(supplier.Undo.Commit(ctx, must(supplier.Undo.Plan(ctx, earlier.ID)), true))
		}
		supplier.RecordAnswer(supplier.Fresh().Supplier.PlanTypedAnswer(ctx, origin.TypedAnswer{
			Supplier: shoptest.Castings, Reply: inquiry.Reply{Countries: country}, ByPhone: true,
		}))
		replies = append(replies, must(supplier.Relay.PlanReply(ctx, "Shop", "")).Draft)
	}

	var size uint64 // once the later reply is in
	for n, i := range c.random.Perm(4) {
		c.converge()
		at := pick(c.world, c.computers)
		take := func() {
			at.open().request(func() {
				e := transfer.ReadContents(book.File{Data: replies[i%2]}, "").Enclosures[0]
				p := must(at.Received.Plan(at.ctx, must(e.Declaration, e.Err), origin.Bought{}))
				at.log("reply %d: %s", i%2+1, p.Lines[0].Outcome)
				noError(at.Received.Commit(at.ctx, p, false))
			})
		}
		if n == 0 {
			at.kill(40, take)
		}
		take()
		now := c.host.running.Replica().Size()
		require(size == 0 || now == size, "reply %d has added entries after the later one", i%2+1)
		if i%2 == 1 {
			size = now
		}
	}
	s := must(buyer.look().Records.Summaries(item))[item]
	require(s.Parts[0].Origins[0].Countries == "BW" && s.Concerns.Adverse() == nil, "the buyer has %+v and %v", s.Parts[0].Origins, s.Concerns)
}
