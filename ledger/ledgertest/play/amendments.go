package play

import (
	"cmp"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// The actions of this file need rules version 4.

const (
	farmedIn = custodyv1.OriginKind_ORIGIN_KIND_FARMED_IN
	grownIn  = custodyv1.OriginKind_ORIGIN_KIND_GROWN_IN
)

// amend restates goods: as anything at all, or as registered but for one line or the origin.
func (w *World) amend() *plan {
	anyItem := w.chance(25)
	t, ok := w.find(func(t thing) bool { return t.Status == rules.Live && (anyItem || t.Amendable && w.clear(t)) })
	if !ok {
		return nil
	}
	by := w.ownerOrAnybody(t)
	return &plan{by: by, body: &custodyv1.Amend{Item: w.ref(t.ID), Goods: w.amendedGoods(t, by)}, want: Unsure}
}

func (w *World) amendedGoods(t thing, by *Actor) *custodyv1.ItemRegister {
	goods := w.registration(t)
	switch {
	case goods == nil || w.chance(30):
		goods = oneOf(w, w.goods(by), w.cultivated(), w.registerJewelry().body.(*custodyv1.ItemRegister))
	case len(goods.Bill) > 0:
		goods.Mass = nil
		goods.Bill[w.random.IntN(len(goods.Bill))] = w.openLine(uint64(max(goods.Count, 1)))
		goods.Bill = goods.Bill[oneOf(w, 0, 0, 0, 1):]
	case len(goods.Origin) > 0:
		goods.Origin[0].Countries = []string{w.country(diamondShares)}
	}
	goods.Acquisition = 0
	goods.Reference = nil
	goods.EarlierItem = nil
	return goods
}

// registration returns a copy of the item's registration, or nil if another event made it.
func (w *World) registration(t thing) *custodyv1.ItemRegister {
	if t.Registered >= uint64(len(w.Ledger.Entries)) {
		return nil
	}
	entry, err := ledger.DecodeEntry(w.Ledger.Entries[t.Registered])
	if err != nil {
		return nil
	}
	event, rejection := ledger.DecodeEvent(ledger.RulesVersionNewest, entry.Signed)
	if rejection != nil {
		return nil
	}
	goods, _ := event.Body.(*custodyv1.ItemRegister)
	return goods
}

// cultivated returns pearls from a farm, or stones from a laboratory.
func (w *World) cultivated() *custodyv1.ItemRegister {
	r := meleeOf(w.random, int(w.between(2, 30)))
	r.Nature = custodyv1.Nature_NATURE_LAB_GROWN
	source := r.Origin[0]
	source.Kind = grownIn
	if w.chance(50) {
		r.Material = custodyv1.Material_MATERIAL_PEARL
		r.Nature = custodyv1.Nature_NATURE_CULTURED
		r.Stage = 0
		source.Kind = farmedIn
	}
	if w.rarely() {
		r.Nature = custodyv1.Nature(w.between(1, 5))
	}
	if w.rarely() {
		source.Countries = nil
	}
	return r
}

func (w *World) registerCultivated() *plan {
	return &plan{by: w.party(), body: w.cultivated(), want: Unsure}
}

// voidSale says that released goods never left, sometimes at the last moment or just after it.
func (w *World) voidSale() *plan {
	t, ok := w.find(func(t thing) bool { return t.Custody.Outside != nil && w.clear(t) })
	if !ok {
		return w.release()
	}
	if w.options.StepMs > 0 && w.chance(15) {
		w.now = max(w.now, t.NeverLeftUntil()+w.between(0, 1))
	}
	b := &custodyv1.Reenter{Item: w.ref(t.ID), Identity: custodyv1.Identity_IDENTITY_STATED, NeverLeft: true}
	p := &plan{by: w.actor(t.Custody.Outside.ReleasedBy), body: b, want: Unsure}
	switch {
	case p.by == nil || w.rarely():
		p.by = w.party()
	case w.rarely():
		b.Identity = custodyv1.Identity_IDENTITY_EXAMINED
	case w.rarely():
		b.Mass = w.weighed(t.m)
	}
	return p
}

// downgradeSold has the seller correct what a customer owns.
func (w *World) downgradeSold() *plan {
	t, ok := w.find(func(t thing) bool { return t.Owner().Outside != nil && w.clear(t) && !isMetal(t.m) })
	if !ok {
		return nil
	}
	p := w.downgradeOf(t)
	if !w.rarely() {
		p.by = cmp.Or(w.actor(t.Owner().Outside.ReleasedBy), p.by)
	}
	return p
}

// removeStones takes a line off a piece, or some of its stones, and may keep them.
func (w *World) removeStones() *plan {
	t, ok := w.workable(func(m rules.Matter) bool {
		return slices.ContainsFunc(m.Bill, stoneLike) && (m.Count == 0 || !w.careful)
	})
	if !ok {
		return nil
	}
	at := slices.IndexFunc(t.m.Bill, stoneLike)
	line := t.m.Bill[at]
	removal := &custodyv1.LineRemoval{BillLine: uint32(at + 1)}
	if w.chance(15) {
		removal.BillLine = uint32(w.between(1, 3))
	}
	if w.chance(50) {
		removal.Count = uint32(w.between(1, uint64(max(line.Count, 1))))
	}
	if w.chance(30) {
		removal.Micrograms = w.between(1, cmp.Or(line.Mass, 9_000_000))
	}
	b := &custodyv1.Transform{Process: custodyv1.Process_PROCESS_REWORK, Inputs: w.refs([]thing{t}), LineRemoval: removal}
	if taken, _, rejection := rules.RemoveFromBill(t.m, removal); rejection == nil && w.chance(50) {
		out := outputLike(taken, cmp.Or(taken.Mass, 1000), taken.Count)
		out.Nature = cmp.Or(out.Nature, custodyv1.Nature_NATURE_NATURAL)
		out.BillLine = removal.BillLine
		if w.rarely() {
			out.Mass.Micrograms++
		}
		b.Outputs = []*custodyv1.Output{out}
	}
	if w.rarely() {
		b.Additions = []*custodyv1.BillLine{solder(100)}
	}
	return &plan{by: t.holder(w), body: b, want: Unsure}
}

// refineScrap loses all base metal of an alloy, and by mistake its silver.
func (w *World) refineScrap() *plan {
	t, ok := w.workable(func(m rules.Matter) bool { return len(m.Composition) > 1 })
	if !ok {
		return nil
	}
	b := &custodyv1.Transform{Process: custodyv1.Process_PROCESS_REFINE, Inputs: w.refs([]thing{t})}
	for _, c := range compositionOf(t.m.Composition) {
		if c.Metal >= copper || c.Metal == silver && w.rarely() {
			b.Balances = append(b.Balances, &custodyv1.Balance{Material: t.m.Material, Metal: c.Metal, LossMicrograms: c.Micrograms})
			continue
		}
		b.Outputs = append(b.Outputs, &custodyv1.Output{
			Material: t.m.Material, Form: custodyv1.Form_FORM_BULK, Mass: mass(c.Micrograms), Composition: []*custodyv1.Constituent{c},
		})
	}
	return &plan{by: t.holder(w), body: b, want: Unsure}
}

// declarePast files a document with a past outside the ledger, a long number, or a farm's or laboratory's country.
func (w *World) declarePast() *plan {
	p := w.laterDocument()
	if p == nil {
		return nil
	}
	b := p.body.(*custodyv1.Attest)
	if b.Number != "" && w.chance(30) {
		b.Number += strings.Repeat("X", oneOf(w, 33, 64)-len(b.Number))
	}
	if w.chance(25) {
		b.OriginKind = oneOf(w, farmedIn, grownIn)
	}
	if b.Kind == declaration || w.rarely() {
		b.Past = w.past()
	}
	return p
}

func (w *World) past() *custodyv1.Past {
	countries := func() []string {
		if w.rarely() {
			return oneOf(w, []string{"XQ"}, []string{"IN", "BE"})
		}
		return oneOf(w, nil, []string{w.country(diamondShares)})
	}
	past := &custodyv1.Past{
		FromSource: w.chance(20), OwnersUnordered: w.chance(10),
		ProcessedIn: countries(), CustomsOrigin: countries(), ExportedFrom: countries(), ImportedTo: countries(),
		StatedCountries: countries(), StatedProducers: []string{"other.example.org"},
	}
	for range w.between(0, 3) {
		owner := &custodyv1.PastOwner{Role: custodyv1.Role(w.between(0, 8)), Country: w.country(diamondShares)}
		owner.Consumer = owner.Role == 0 || w.rarely()
		past.Owners = append(past.Owners, owner)
	}
	if w.chance(40) {
		past.Concerns = []*custodyv1.PastConcern{{Code: oneOf(w, "recalled", "origin-found", "damaged"), Countries: countries()}}
	}
	return past
}
