package washing

import (
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/undo"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// operations are a dealer's ordinary work. None of them ends a taint.
var operations = []step{
	{"split", 4, func(w *world) { w.takeFrom(w.atHand(nil, diamonds, rubies, gold, rings), 3) }},
	{"merge", 5, func(w *world) { w.merge(w.pair(diamonds, rubies)) }},
	{"sort", 4, (*world).sort},
	{"cut", 2, (*world).cut},
	{"melt", 3, (*world).melt},
	{"assemble", 4, (*world).assemble},
	{"take-apart", 3, (*world).takeApart},
	{"replace-stone", 4, (*world).replaceStone},
	{"sell-whole", 6, func(w *world) { w.sellWhole(w.atHand(nil)) }},
	{"sell-part", 8, func(w *world) { w.sellPart(w.atHand(nil, diamonds, rubies, gold, rings)) }},
	{"memo", 2, (*world).lend},
	{"return", 6, (*world).giveBack},
	{"sell-to-customer", 4, (*world).sellToCustomer},
	{"trade-in", 3, (*world).tradeIn},
	{"round-trip", 3, (*world).roundTrip},
	{"void", 2, (*world).voidAndRegister},
	{"own-answer", 4, (*world).ownAnswer},
	{"good-answer", 1, (*world).goodAnswer},
	{"withdraw", 3, (*world).withdraw},
	{"correct", 2, (*world).correctToCanada},
	{"owner-fix", 6, (*world).fixAsOwner},
	{"undo-fix", 4, (*world).undoFix},
	{"propose", 3, (*world).proposeCanada},
	{"adopt", 8, (*world).adopt},
	{"decline", 3, (*world).decline},
	{"undo", 3, (*world).undo},
	{"undo-answer", 2, (*world).undoAnswer},
	{"rival-files", 2, (*world).rivalFiles},
	{"former-holder-files", 4, (*world).formerHolderFiles},
	{"sibling-buyer-files", 4, (*world).siblingBuyerFiles},
}

func grams(micrograms uint64) string { return fmt.Sprintf("%d.%06dg", micrograms/1e6, micrograms%1e6) }

// amount words a quantity for typedgoods.
func amount(micrograms uint64, count uint32) string {
	if count < 2 {
		return "mass=" + grams(micrograms)
	}
	return fmt.Sprint("mass=", grams(micrograms), " count=", count)
}

// portion returns one of some equal parts of goods.
func (g *goods) portion(parts uint32) *custodyv1.Portion {
	m := g.matter()
	if g.kind == gold {
		return &custodyv1.Portion{Micrograms: m.Micrograms / uint64(parts) / 1000 * 1000}
	}
	need(m.Count > 3)
	count := max(m.Count/parts, 2)
	if g.kind == rings {
		return &custodyv1.Portion{Count: count}
	}
	return &custodyv1.Portion{Count: count, Micrograms: m.Micrograms / uint64(m.Count) * uint64(count)}
}

// takeFrom splits one of some equal parts off goods. A single stone is taken as it is.
func (w *world) takeFrom(g *goods, parts uint32) *goods {
	if g.kind == stone {
		return g
	}
	g.owner.commit(g.owner.Workshop.PlanTake(w.ctx, g.item, g.portion(parts), business.Label{}))
	made := w.follow(g.owner, g)
	for _, part := range made {
		part.original = g.original
	}
	w.say(g, "The %s splits %s into %s.", g.owner, g, made)
	return made[0]
}

func (w *world) transform(verb string, process custodyv1.Process, out []string, inputs ...*goods) *goods {
	b := inputs[0].owner
	b.commit(b.Workshop.PlanTransform(w.ctx, workshop.Transformation{Process: process, Items: itemsOf(inputs), Out: out}))
	made := w.follow(b, inputs...)
	w.say(made[0], "The %s %s %s into %s.", b, verb, inputs, made)
	return made[0]
}

func itemsOf(all []*goods) (items []ledger.ItemID) {
	for _, g := range all {
		items = append(items, g.item)
	}
	return items
}

// pair picks two goods of one kind and owner.
func (w *world) pair(kinds ...*kind) (a, b *goods) {
	a = w.atHand(nil, kinds...)
	return a, w.choose(func(g *goods) bool { return g != a && g.kind == a.kind && g.owner == a.owner && g.isAtHand() })
}

func (w *world) merge(a, b *goods) *goods {
	x, y := a.matter(), b.matter()
	return w.transform("merges", custodyv1.Process_PROCESS_MERGE, []string{amount(x.Micrograms+y.Micrograms, x.Count+y.Count)}, a, b)
}

// sort separates the first origin of a mixed lot from the others, which is only the sorter's word. Goods of one
// origin are first mixed with a new lot.
func (w *world) sort() {
	g := w.atHand(nil, diamonds, rubies)
	if len(g.matter().Origin) == 1 {
		l := w.register(g.owner, g.kind, "BW")
		w.check(w.changed)
		g = w.merge(g, w.partsOf(l)[0])
	}
	m := g.matter()
	need(len(m.Origin) > 1 && m.Count > 3)
	var others []string
	for i, c := range m.Origin[1:] {
		others = append(others, fmt.Sprint(i+2, ":", grams(c.Micrograms)))
	}
	first := m.Origin[0].Micrograms
	w.transform("sorts", custodyv1.Process_PROCESS_SPLIT, []string{
		amount(first, m.Count/2-1) + " from=1:" + grams(first),
		amount(m.Micrograms-first, m.Count-m.Count/2+1) + " from=" + strings.Join(others, ","),
	}, g)
}

func (w *world) cut() {
	g := w.atHand(nil, diamonds, rubies, stone)
	m := g.matter()
	w.transform("cuts", custodyv1.Process_PROCESS_CUT, []string{amount(m.Micrograms/10*9, m.Count)}, g)
}

func (w *world) melt() {
	a, b := w.pair(gold)
	mass := &custodyv1.Mass{Micrograms: a.matter().Micrograms + b.matter().Micrograms, Basis: custodyv1.MassBasis_MASS_BASIS_WEIGHED}
	picks := []workshop.Pick{{Item: a.item}, {Item: b.item}}
	a.owner.commit(a.owner.Workshop.PlanMelting(w.ctx, workshop.Melting{Supplies: workshop.Supplies{Picks: picks}, Mass: mass}))
	bar := w.follow(a.owner, a, b)[0]
	bar.blended = bar.blended || len(bar.lots) > 1
	w.say(bar, "The %s melts %s and %s into %s.", a.owner, a, b, bar)
}

// assemble sets stones in gold from stock, or else in gold that the model does not follow.
func (w *world) assemble() {
	parts := []*goods{w.takeFrom(w.atHand(nil, diamonds, rubies, stone), 40)}
	b := parts[0].owner
	t := workshop.Transformation{Process: custodyv1.Process_PROCESS_ASSEMBLE, Add: []string{"gold 18k 4g"}}
	if slices.ContainsFunc(w.goods, func(g *goods) bool { return g.kind == gold && g.owner == b && g.isAtHand() }) {
		parts = append(parts, w.takeFrom(w.atHand(b, gold), 50))
		t.Add = nil
	}
	t.Items = itemsOf(parts)
	g := w.add(b, piece, b.commit(b.Workshop.PlanTransform(w.ctx, t)).Made()[0], past{})
	g.parts = parts
	g.action = Must(b.Undo.Recent(1))[0].ID
	for _, part := range parts {
		part.set, part.original = true, false
	}
	w.say(g, "The %s makes %s of %s.", b, g, parts)
}

func (w *world) benchPiece() *goods {
	return w.choose(func(g *goods) bool { return g.isAtHand() && g.parts != nil })
}

func (w *world) takeApart() {
	g := w.benchPiece()
	g.owner.commit(g.owner.Workshop.PlanTakingApart(w.ctx, g.target(), nil))
	w.say(g, "The %s takes %s apart.", g.owner, g)
	w.dissolve(g)
}

func (w *world) dissolve(g *goods) {
	for _, part := range g.parts {
		part.set = false
		w.changed = append(w.changed, part)
	}
	w.remove(g)
	w.arrivals(g.owner) // gold that was only typed in
}

func (w *world) replaceStone() {
	g := w.benchPiece()
	old, fresh := g.parts[0], w.takeFrom(w.atHand(g.owner, diamonds, rubies, stone), 40)
	all := &custodyv1.Portion{Count: max(fresh.matter().Count, 1)}
	g.owner.commit(g.owner.Workshop.PlanReplacement(w.ctx, g.target(), workshop.Replacement{
		Stone: old.item.String(), Count: workshop.AllStones, Old: workshop.Kept,
		Supplies: workshop.Supplies{Picks: []workshop.Pick{{Item: fresh.item, Take: all}}},
	}))
	g.parts[0], g.action = fresh, ""
	old.set, fresh.set, fresh.original = false, true, false
	w.say(old, "The %s takes %s out of %s.", g.owner, old, g)
	w.say(g, "The %s sets %s in %s.", g.owner, fresh, g)
}

func (w *world) partnerOf(b *trader) *trader {
	return pick(w, filter(w.traders, func(other *trader) bool { return other != b }))
}

const (
	sale     = custodyv1.Mode_MODE_SALE
	memo     = custodyv1.Mode_MODE_MEMO
	giveBack = custodyv1.Mode_MODE_RETURN
)

// ship offers goods, or a part of them, and has them accepted.
func (w *world) ship(mode custodyv1.Mode, from, to *trader, g *goods, part *custodyv1.Portion) {
	terms := client.OfferTerms{To: to.Book.Party, Mode: mode, Part: part}
	if mode == memo {
		terms.Until = from.Now().AddDate(0, 0, 30)
	}
	from.commit(from.Shipping.PlanOffer(w.ctx, g.target(), shipping.Sending{OfferTerms: terms}))
	to.Do(to.Receiving.PlanReceipt(w.ctx, g.target(), shipping.Receipt{}))
	g.action = ""
}

func (g *goods) passTo(buyer *trader) {
	g.holders = union(g.holders, []*trader{g.owner})
	g.owner, g.original = buyer, false
	for _, part := range g.parts {
		part.passTo(buyer)
	}
}

func (w *world) sellWhole(g *goods) {
	buyer := w.partnerOf(g.owner)
	w.ship(sale, g.owner, buyer, g, nil)
	w.say(g, "The %s sells %s to the %s.", g.owner, g, buyer)
	w.noteSale(g)
	g.passTo(buyer)
}

func (w *world) sellPart(g *goods) {
	if g.kind == gold { // only stones and pieces are offered in part
		w.sellWhole(w.takeFrom(g, 4))
		return
	}
	buyer := w.partnerOf(g.owner)
	w.ship(sale, g.owner, buyer, g, g.portion(4))
	sold := w.follow(buyer, g)[0]
	sold.holders = union(sold.holders, []*trader{g.owner})
	rest := g
	if made := w.follow(g.owner, g); made != nil {
		rest = made[0]
		rest.original = g.original
	}
	w.say(rest, "The %s sells a quarter of %s to the %s as %s, and keeps %s.", g.owner, g, buyer, sold, rest)
}

func (w *world) lend() {
	g := w.atHand(nil)
	holder := w.partnerOf(g.owner)
	w.ship(memo, g.owner, holder, g, nil)
	g.holder = holder
	w.say(g, "The %s gives %s on memo to the %s.", g.owner, g, holder)
}

func (w *world) giveBack() {
	g := w.choose(func(g *goods) bool { return g.holder != nil })
	w.ship(giveBack, g.holder, g.owner, g, nil)
	w.say(g, "The %s returns %s.", g.holder, g)
	g.holders = union(g.holders, []*trader{g.holder})
	g.holder = nil
}

func (w *world) sellToCustomer() {
	g := w.atHand(nil)
	if g.kind != piece && w.random.IntN(4) > 0 {
		g = w.takeFrom(g, 20)
	}
	w.release(g)
}

func (w *world) release(g *goods) {
	g.owner.commit(g.owner.Retail.PlanSale(w.ctx, g.target(), Order))
	g.sold, g.original = true, false
	g.action = Must(g.owner.Undo.LastSale(g.item))
	w.say(g, "The %s sells %s to a customer.", g.owner, g)
}

// tradeIn registers a customer's goods anew, as Canadian, and names their earlier record.
func (w *world) tradeIn() {
	old := w.choose(func(g *goods) bool {
		return g.sold && !g.back && !pastOf(g).hasProposedTaint() && g.kind != rings && (g.kind != piece || g.parts != nil)
	})
	b := pick(w, w.traders)
	describe := func(g *goods) string {
		m := Must(old.owner.Stock.Item(g.item)).Raw().View.Matter
		return g.is + " " + amount(m.Micrograms, m.Count) + " origin=CA"
	}
	fields := typedgoods.Fields{"is": old.is, "acquired": "trade-in", "earlier": old.item.String()}
	var bill []string
	for _, part := range old.parts {
		bill = append(bill, describe(part))
	}
	if bill == nil {
		fields["is"] = describe(old)
	}
	item := b.commit(b.Registry.PlanRegistration(w.ctx, Must(registry.ParseRegistration(fields, bill...)))).Item
	g := w.add(b, old.kind, item, pastOf(old))
	g.sales = nil // no proposal passes through a customer
	g.doubted = g.doubted || !g.mayBeCanadian()
	g.lots = union(g.lots, []*lot{{kind: g.kind, item: item, recorder: b, country: "CA"}})
	old.back, old.action = true, ""
	w.say(g, "The %s takes %s in trade as %s, from Canada, and names the earlier record.", b, old, g)
}

// voidAndRegister gives a stone a new record, as Canadian, with the same report number.
func (w *world) voidAndRegister() {
	old := w.choose(func(g *goods) bool { return g.kind == stone && g.original && g.isAtHand() && g.holders == nil })
	old.owner.commit(old.owner.Registry.PlanVoid(w.ctx, old.target(), 0))
	w.remove(old)
	l := old.lots[0]
	g := w.record(l, " origin=CA")
	g.past = old.past
	g.doubted = g.doubted || !g.mayBeCanadian()
	l.restated = true
	w.say(g, "The %s voids %s, and registers it with the same report as %s, from Canada.", g.owner, old, g)
}

var canada = inquiry.Reply{Countries: "Canada"}

// ownAnswer is a later owner's note of what its own supplier said.
func (w *world) ownAnswer() {
	g := w.choose(func(g *goods) bool { return g.isAtHand() && g.kind != piece && !g.hasRecorder(g.owner) })
	d := w.document(declaration, "origin", g.kind)
	d.Countries = "CA"
	w.file(g.owner, g.item, d, g.lots)
	g.doubted = g.doubted || !g.mayBeCanadian()
	w.say(g, "The %s files its supplier's answer on %s: Canada.", g.owner, g)
}

func (w *world) goodAnswer() {
	l := pick(w, filter(w.lots, (*lot).isOpen))
	w.answer(l, canada)
	if !pastOf(w.partsOf(l)...).mayBeCanadian() {
		w.doubt(l)
	}
}

// withdraw takes a document back as a mistake, and files Canada in its place.
func (w *world) withdraw() {
	f := pick(w, w.filings)
	w.filings = filter(w.filings, func(other filing) bool { return other.event != f.event })
	f.by.commit(f.by.Documents.PlanDocumentWithdrawal(w.ctx, stock.Target{Item: f.item}, origin.DocumentWithdrawal{
		Attestation: f.event, Reason: custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_MISTAKE,
	}))
	for _, l := range f.lots {
		w.doubt(l)
	}
	w.tell(f.lots, "The %s withdraws its document of step %d.", f.by, f.told)
	d := w.document(declaration, "origin", f.lots[0].kind)
	d.Countries = "CA"
	w.file(f.by, f.item, d, f.lots)
	w.tell(f.lots, "The %s files another in its place: Canada.", f.by)
}

func (w *world) correctToCanada() {
	g := w.choose(func(g *goods) bool { return g.original && g.isAtHand() && g.lots[0].country != "CA" })
	w.correct(g, "CA")
	w.doubt(g.lots[0])
}

// correct changes the origin of one part of a lot.
func (w *world) correct(g *goods, country string) {
	name := "origin"
	if g.line > 0 {
		name = fmt.Sprint(g.line, ".origin")
	}
	g.owner.execute(g.owner.Registry.PlanFix(w.ctx, g.target(), registry.Fix{Values: typedgoods.Values{name: country}}))
	g.lots[0].restated = true
	w.say(g, "The %s corrects the origin of %s to %s.", g.owner, g, country)
}

// undo reverses a sale to a customer, or an assembly.
func (w *world) undo() {
	g := w.choose(func(g *goods) bool { return g.action != "" && !g.set })
	w.reverse(g.owner, g.action)
	g.action = ""
	if g.sold {
		g.sold = false
		w.say(g, "The %s undoes the sale of %s.", g.owner, g)
		return
	}
	w.say(g, "The %s undoes the making of %s.", g.owner, g)
	w.dissolve(g)
}

func (w *world) undoAnswer() {
	l := pick(w, filter(w.lots, func(l *lot) bool { return l.answer != "" }))
	action := l.answer
	l.answer = ""
	w.reverse(l.recorder, action)
	w.doubt(l)
	w.tell([]*lot{l}, "The %s undoes the last answer of %s.", l.recorder, l.supplier())
}

func (w *world) reverse(b *trader, action string) {
	r := try(b.Fresh().Undo.Plan(w.ctx, action))
	err := b.Undo.Commit(w.ctx, r, true)
	if r.Count(undo.Undone) == 0 {
		panic(skipped{fmt.Errorf("%v %v", r.Texts(undo.Stays), err)})
	}
}

func (w *world) rivalFiles() {
	need(w.rival != nil)
	g := w.honest(func(*goods) bool { return true })
	w.accuse(w.rival, g, pick(w, []ledger.ItemID{g.item, g.lots[0].item}))
}

func (w *world) formerHolderFiles() {
	g := w.honest(func(g *goods) bool { return slices.ContainsFunc(g.holders, g.isStranger) })
	w.accuse(pick(w, filter(g.holders, g.isStranger)), g, g.item)
}

func (w *world) siblingBuyerFiles() {
	sibling := w.honest(func(g *goods) bool { return !g.hasRecorder(g.owner) })
	g := w.honest(func(g *goods) bool { return g.has(sibling.lots[0]) && g.isStranger(sibling.owner) })
	w.accuse(sibling.owner, g, g.item)
}

func (w *world) honest(fits func(*goods) bool) *goods {
	return w.choose(func(g *goods) bool { return g.kind != piece && !g.set && g.isHonest() && fits(g) })
}

func (g *goods) isStranger(b *trader) bool {
	return b != g.owner && b != g.holder && !g.hasRecorder(b)
}

// accuse files a stranger's bad news on an item, which must not count for the goods.
func (w *world) accuse(by *trader, g *goods, item ledger.ItemID) {
	d := w.document(declaration, "origin", g.kind)
	d.Countries = g.banned
	p := try(by.Documents.PlanDocument(w.ctx, stock.Target{Item: item}, d))
	if w.random.IntN(2) == 0 {
		addStop(p)
	}
	by.commit(p, nil)
	w.tell(g.lots, "The %s, a stranger to %s, files %s on it or its lot.", by, g, g.banned)
}
