package summaries

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/index/advisories"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// TestNoOriginGrows plays random trade in which every registration names producers of its own, and owners restate their
// goods with any of those names. After each entry, the weight that readers show for a producer without the mark of
// a restatement must not exceed what was registered for that producer.
//
// A line that a restatement adds counts as a registration, because such a line inherits no document and has its own warning.
// The only other allowance is the surplus of a weighing, which TestNoDocumentedOriginGrows limits.
func TestNoOriginGrows(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	var grown int
	accepted := acceptedOffers{}
	searchSeeds(t, suitetest.Size[uint64](4, 30), func(t *testing.T, seed uint64) {
		h := newGrowthHistory(t, seed)
		h.play(70)
		accepted.add(h.lateHistory)
		if h.check(t) {
			grown++
		}
	})
	accepted.wantSalesAndMemos(t)
	if t.Logf("in %d histories, only the mark kept the invariant", grown); grown == 0 {
		t.Error("no history grew an origin, so the mark was not tested")
	}
}

func minedBy(producer string, micrograms uint64) *custodyv1.OriginComponent {
	c := pt.Mined(micrograms, "CA")
	c.Producer = producer
	return c
}

// producerWeights has micrograms by producer.
type producerWeights map[string]uint64

// shownWeights is what readers show of each producer: in all, and without the mark.
type shownWeights struct{ all, unmarked producerWeights }

func weightsOf(summaries ...*summary.Summary) shownWeights {
	shown := shownWeights{producerWeights{}, producerWeights{}}
	for _, s := range summaries {
		for p, part := range s.Parts {
			for _, origin := range part.Origins {
				if origin.Producer == "" {
					continue
				}
				shown.all[origin.Producer] += origin.Micrograms
				if !telling.IsRestated(s, p, origin) {
					shown.unmarked[origin.Producer] += origin.Micrograms
				}
			}
		}
	}
	return shown
}

// growthHistory is a revisionHistory that keeps account of the weight that each producer may have.
type growthHistory struct {
	*revisionHistory
	producers []string
	allowed   map[uint64]producerWeights // what an entry adds, by its index
}

func newGrowthHistory(t *testing.T, seed uint64) *growthHistory {
	late := &lateHistory{lateWorld: newRevisionWorld(t), random: rand.New(rand.NewPCG(7, seed))}
	return &growthHistory{revisionHistory: &revisionHistory{lateHistory: late}, allowed: map[uint64]producerWeights{}}
}

func (h *growthHistory) play(steps int) {
	for range 3 {
		h.registerNamed()
	}
	for range steps {
		pick(h.lateHistory, h.registerNamed, h.step, h.step, h.step, h.step, h.handle, h.weigh, h.cut, h.grow, h.grow, h.grow, h.undo)()
		if id, owner := h.live(); owner != nil && h.oneIn(25) { // handle alone lends too rarely for a short search
			h.lend(id, owner)
		}
		if h.oneIn(10) { // readers tell restatements from other amendments by their month
			h.Now += 20 * pt.Day
		}
	}
}

// allow adds to a producer's allowance, from the latest entry on.
func (h *growthHistory) allow(producer string, micrograms uint64) {
	entry := uint64(len(h.Entries()) - 1)
	if h.allowed[entry] == nil {
		h.allowed[entry] = producerWeights{}
	}
	h.allowed[entry][producer] += micrograms
}

func (h *growthHistory) allowAll(parts ...rules.Matter) {
	for _, part := range parts {
		for _, c := range part.Origin {
			h.allow(c.Producer, c.Micrograms)
		}
	}
}

func (h *growthHistory) newProducer(micrograms uint64) *custodyv1.OriginComponent {
	h.producers = append(h.producers, fmt.Sprintf("Producer %03d", len(h.producers)))
	return minedBy(h.producers[len(h.producers)-1], micrograms)
}

func (h *growthHistory) knownProducer(micrograms uint64) *custodyv1.OriginComponent {
	return minedBy(pick(h.lateHistory, h.producers...), micrograms)
}

// namedGoods returns goods of some form, whose origins come from source.
func (h *growthHistory) namedGoods(source func(micrograms uint64) *custodyv1.OriginComponent) *custodyv1.ItemRegister {
	gold := func(micrograms uint64) *custodyv1.OriginComponent {
		return pt.Of(custodyv1.Metal_METAL_GOLD, source(micrograms))
	}
	switch h.random.IntN(7) {
	case 0:
		return pt.Rough(source(pt.Carat), source(99*pt.Carat))
	case 1:
		return pt.Diamond(natural, source(pt.Carat))
	case 2:
		return pt.Metal(custodyv1.Form_FORM_BULK, gold(64*pt.Gram))
	case 3:
		return pt.Piece(pt.DiamondLine(pt.Carat, natural, source(pt.Carat)), pt.GoldLine(4*pt.Gram, source(0)))
	case 4:
		parcel := pt.Diamond(natural, source(10*pt.Carat))
		parcel.Form, parcel.Count = custodyv1.Form_FORM_COUNTED_PARCEL, 200
		return parcel
	}
	return pt.Rough(source(64 * pt.Carat))
}

func (h *growthHistory) registerNamed() {
	id := h.Make(h.seller, h.namedGoods(h.newProducer))[0]
	h.items = append(h.items, id)
	h.allowAll(h.Matter(id))
	h.allowAll(h.Matter(id).Bill...)
}

// weigh finds goods up to 0.5% heavier.
func (h *growthHistory) weigh() {
	if id, owner := h.live(); owner != nil {
		mass := h.Matter(id).Book() * pick[uint64](h.lateHistory, 996, 1003, 1005) / 1000
		h.try(owner, &custodyv1.Reweigh{Item: h.Ref(id), Mass: pt.Weighed(mass)})
	}
}

// cut polishes or splits diamonds, with a gain on the scales.
func (h *growthHistory) cut() {
	id, owner := h.live()
	if owner == nil {
		return
	}
	mass := h.Matter(id).Mass
	gain := mass * 4 / 1000
	balance := &custodyv1.Balance{Material: custodyv1.Material_MATERIAL_DIAMOND, GainMicrograms: gain}
	work := h.Change(custodyv1.Process_PROCESS_SPLIT, []ledger.ItemID{id}, pt.RoughOutput(mass/2), pt.RoughOutput(mass-mass/2+gain))
	if h.oneIn(2) {
		balance.LossMicrograms = mass - mass/2
		work = h.Change(custodyv1.Process_PROCESS_CUT, []ledger.ItemID{id}, pt.PolishedOutput(mass/2+gain))
	}
	work.Balances = []*custodyv1.Balance{balance}
	h.try(owner, work)
}

// restater returns an item, which may be set in a piece or sold to a customer, and the party that may restate it.
func (h *growthHistory) restater() (ledger.ItemID, *pt.Party) {
	id := pick(h.lateHistory, h.items[max(0, len(h.items)-25):]...)
	outermost := h.Item(id)
	for outermost.Set() {
		outermost = h.Item(outermost.Within)
	}
	owner := outermost.Owner()
	for _, p := range h.parties() {
		mayRestate := owner.Is(p.ID) || owner.Outside != nil && owner.Outside.ReleasedBy == p.ID
		if mayRestate && outermost.Status == rules.Live {
			return id, p
		}
	}
	return id, nil
}

func (h *growthHistory) undo() {
	if id, party := h.restater(); party != nil {
		h.try(party, h.Undo(id))
	}
}

// grow restates goods, mostly as more of what they are.
func (h *growthHistory) grow() {
	id, party := h.restater()
	if party == nil {
		return
	}
	before := h.Matter(id)
	goods, dropped := h.grown(before)
	if _, ok := h.try(party, h.Revision(id, goods, dropped...)); !ok {
		return
	}
	bill := h.Matter(id).Bill
	keptLines := min(len(before.Bill)-len(dropped), len(bill))
	h.allowAll(bill[keptLines:]...)
	for _, part := range append(slices.Clone(before.Bill), before) {
		surplus := part.Mass - min(part.Mass, part.Book())
		for _, c := range part.Origin {
			h.allow(c.Producer, surplus)
		}
	}
}

// grown returns a new statement of goods, and the numbers of the lines that it leaves out.
func (h *growthHistory) grown(m rules.Matter) (goods *custodyv1.ItemRegister, dropped []uint32) {
	if h.oneIn(8) {
		for n := range m.Bill {
			dropped = append(dropped, uint32(n+1))
		}
		return h.namedGoods(h.knownProducer), dropped
	}
	if m.Form != custodyv1.Form_FORM_PIECE {
		l := h.grownPart(m)
		return &custodyv1.ItemRegister{
			Material: l.Material, Form: l.Form, Nature: l.Nature, Stage: l.Stage, Mass: l.Mass, Count: l.Count, Composition: l.Composition, Origin: l.Origin,
		}, nil
	}
	goods = pt.Piece()
	goods.Count = pick(h.lateHistory, m.Count, m.Count, 2, 100)
	for n, line := range m.Bill {
		if h.oneIn(6) {
			dropped = append(dropped, uint32(n+1))
		} else {
			goods.Bill = append(goods.Bill, h.grownPart(line))
		}
	}
	if h.oneIn(4) {
		goods.Bill = append(goods.Bill, pt.DiamondLine(pt.Carat, natural, h.knownProducer(pt.Carat)))
	}
	return goods, dropped
}

// grownPart states loose goods or a line anew: heavier or lighter, with other shares or names, or as the scales show them.
func (h *growthHistory) grownPart(m rules.Matter) *custodyv1.BillLine {
	l := h.reweighed(m)
	l.Count = m.Count
	if m.Book() == 0 {
		return l
	}
	for i, c := range m.Origin {
		l.Origin[i].Micrograms = c.Micrograms
	}
	first, last := l.Origin[0], l.Origin[len(l.Origin)-1]
	switch h.random.IntN(6) {
	case 0: // the same weight, with other shares
		first.Micrograms, last.Micrograms = last.Micrograms, first.Micrograms
	case 1:
		l.Origin[0] = pt.Of(first.Metal, h.knownProducer(first.Micrograms))
	case 2:
		first.Micrograms += m.Mass - min(m.Mass, m.Book())
	case 3: // a stone becomes a parcel, or a parcel gets more stones
		l.Form, l.Count = custodyv1.Form_FORM_COUNTED_PARCEL, 2*max(m.Count, 1)
		first.Micrograms *= 2
	default:
		first.Micrograms = first.Micrograms * pick[uint64](h.lateHistory, 500, 1001, 1008, 2000, 100_000) / 1000
	}
	var mass uint64
	for _, c := range l.Origin {
		mass += c.Micrograms
	}
	l.Mass, l.Composition = pt.Weighed(mass), pt.Composition(l.Origin)
	return l
}

// check asserts the invariant after each entry. It reports whether some producer's goods, with the marked ones, ever
// weighed more than its allowance.
func (h *growthHistory) check(t *testing.T) (hasGrown bool) {
	log := must(NewCopy(h.GenesisFile))
	must(0, log.Append(h.Entries()[1:]...))
	index := must(advisories.Open(advisories.Config{Genesis: h.Genesis, Ledger: h.ID}, log))
	defer index.Close()

	allowed := producerWeights{}
	for _, entry := range h.Applied {
		for producer, micrograms := range h.allowed[entry.Index] {
			allowed[producer] += micrograms
		}
		if len(allowed) == 0 {
			continue // the ledger is still being founded
		}
		var summaries map[ledger.ItemID]*summary.Summary
		must(0, index.Read(t.Context(), log, entry.Index+1, func(view *advisories.View) error {
			summaries = h.snapshot(Source{h.Genesis, log, view, signed.Head{Version: signed.VersionNewest, Ledger: h.ID, Size: entry.Index + 1, At: h.Now}}).summaries
			return nil
		}))
		shown := weightsOf(slices.Collect(maps.Values(summaries))...)
		for producer, micrograms := range shown.all {
			hasGrown = hasGrown || micrograms > allowed[producer]
			if shown.unmarked[producer] > allowed[producer] {
				t.Fatalf("after entry %d, %s has %d micrograms without the mark, and at most %d were registered\n%v\n%s",
					entry.Index, producer, shown.unmarked[producer], allowed[producer], entry.Event.Body, text(naming(producer, summaries)))
			}
		}
	}
	return hasGrown
}

// naming returns the summaries that show a producer without the mark.
func naming(producer string, summaries map[ledger.ItemID]*summary.Summary) (found []*summary.Summary) {
	for _, s := range summaries {
		if weightsOf(s).unmarked[producer] > 0 {
			found = append(found, s)
		}
	}
	return found
}
