package washing

import (
	"bytes"
	"fmt"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	paper "github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/matching"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/transfer"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/selfkept"
)

// outsider returns the shop that keeps a ledger of its own.
func (w *world) outsider() *trader {
	if w.outside == nil {
		m := NewMarket(w.t, ledgertest.OnVersion5, func(g *ledger.Genesis) { g.Name = selfkept.Host + "/outsider" })
		for range w.traders { // the first dealers of all markets have the same ids
			m.Dealer()
		}
		w.outside = &trader{m.Trader("outsider"), "outsider"}
	}
	return w.outside
}

// sellOutside returns the number of the invoice.
func (w *world) sellOutside(from, to *trader, item ledger.ItemID) string {
	number := fmt.Sprint("OUT-", w.next())
	from.CarryOut(try(from.Fresh().Shipping.PlanShipment(w.ctx, shipping.ShipmentRequest{
		Kind: shipping.SaleShipment, Number: number, NonMember: &shipping.NonMember{Name: to.name, Country: "US"},
		Lines: []shipping.LineRequest{{Item: item}},
	})), nil)
	return number
}

// roundTrip sells goods to another ledger, where they are entered as Canadian, and buys them back with that
// ledger's declaration. The new record must have the taints that the old one has by then.
func (w *world) roundTrip() {
	old := w.atHand(nil, diamonds, rubies, stone, gold)
	b, outsider, m := old.owner, w.outsider(), old.matter()
	w.sellOutside(b, outsider, old.item)
	old.sold, old.back, old.original, old.action = true, true, false, ""
	w.say(old, "The %s sells %s to another ledger.", b, old)
	if w.first != nil && old.isHonest() && w.random.IntN(2) == 0 {
		w.recallGoods(old)
	}

	fields := typedgoods.Fields{"is": old.is + " " + amount(m.Micrograms, m.Count) + " origin=CA", "acquired": "bought-from-non-member"}
	entered := outsider.Do(outsider.Registry.PlanRegistration(w.ctx, Must(registry.ParseRegistration(fields)))).Item
	request := papers.DeclareRequest{Sale: w.sellOutside(outsider, b, entered), For: paper.Customer, Sign: true}
	var archive bytes.Buffer
	Must(0, Must(outsider.Fresh().Papers.Declare(w.ctx, request)).Write(&archive, paper.ArchiveFile))

	p := Must(b.Received.Plan(w.ctx, Must(transfer.ReadDeclaration(book.File{Data: archive.Bytes()})), origin.Bought{}))
	var decision transfer.Decision
	for _, q := range p.Questions {
		answer := transfer.Match{Theirs: matching.None, Ours: q.Item.String()}
		if q.Item == old.item {
			answer.Theirs = p.Lines[0].SupplierStock
		}
		decision.Same = append(decision.Same, answer)
	}
	Must(0, b.Received.Decide(w.ctx, p, decision))
	Must(0, b.Received.Commit(w.ctx, p, false))

	// Later news of the old record reaches the new one only through replies, so the goods begin a lot of their own.
	item := p.Lines[0].Item
	g := w.add(b, old.kind, item, past{
		lots: []*lot{{kind: old.kind, item: item, recorder: b, country: "CA"}}, taints: old.taints, doubted: !old.isHonest(),
	})
	w.say(g, "The %s buys %s back as %s, with a declaration that says Canada.", b, old, g)
}
