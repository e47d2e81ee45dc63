package play

import (
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// The actions of this file need rules version 3.

// registerJewelry registers one piece or several equal ones, of which anything may be unknown.
func (w *World) registerJewelry() *plan {
	pieces := oneOf[uint64](w, 1, 1, 1, 2, 3)
	r := &custodyv1.ItemRegister{Form: custodyv1.Form_FORM_PIECE, Acquisition: custodyv1.Acquisition(w.between(1, 4)), BillIncomplete: w.chance(25)}
	if pieces > 1 {
		r.Count = uint32(pieces)
	}
	known := uint64(0)
	for range oneOf(w, 0, 1, 1, 2, 2, 2, 2, 3) {
		line := w.openLine(pieces)
		r.Bill, known = append(r.Bill, line), known+line.Mass.GetMicrograms()
	}
	r.Mass = mass(oneOf(w, 0, 0, known, known+pieces*w.between(1, 9_000_000), known+pieces*9_000_000))
	if r.Acquisition == custodyv1.Acquisition_ACQUISITION_TRADE_IN || w.rarely() {
		r.EarlierItem = randomBytes(w.random, 20)
	}
	return &plan{by: w.party(), body: r, want: Unsure}
}

// openLine returns a line of metal or stones for so many equal pieces.
func (w *World) openLine(pieces uint64) *custodyv1.BillLine {
	l := &custodyv1.BillLine{Form: custodyv1.Form_FORM_BULK}
	if w.chance(40) {
		l.Mass = mass(pieces * w.between(1, 3_000_000))
	}
	source := &custodyv1.OriginComponent{Kind: oneOf(w, custodyv1.OriginKind_ORIGIN_KIND_MINED, custodyv1.OriginKind_ORIGIN_KIND_RECYCLED)}
	if source.Kind == custodyv1.OriginKind_ORIGIN_KIND_MINED {
		source.Countries = []string{w.country(diamondShares)}
	}
	if w.chance(50) {
		l.Material, l.Metal = custodyv1.Material_MATERIAL_METAL, oneOf(w, gold, gold, gold, silver, copper, custodyv1.Metal_METAL_OTHER)
		if l.Metal <= silver && w.chance(60) || w.rarely() {
			l.FinenessPermyriad = oneOf[uint32](w, 5850, 7500, 10_000)
		}
		source.Metal = l.Metal
		w.refiner(&source.Refiner, &source.RefinerId)
		if w.rarely() {
			l.Metal = oneOf(w, 0, silver)
		}
	} else {
		l.Material, l.Stage, l.Nature = custodyv1.Material_MATERIAL_DIAMOND, custodyv1.Stage_STAGE_POLISHED, custodyv1.Nature_NATURE_NATURAL
		if w.chance(30) {
			l.Nature, l.NatureUnknown = 0, true
		}
		if w.chance(40) {
			l.Form, l.Count = custodyv1.Form_FORM_COUNTED_PARCEL, uint32(pieces*w.between(2, 20))
		}
		source.Micrograms = l.Mass.GetMicrograms()
	}
	if w.rarely() {
		l.NatureUnknown = !l.NatureUnknown
	}
	if w.rarely() {
		source.Micrograms = oneOf[uint64](w, 0, 1000)
	}
	if w.chance(35) {
		l.Origin = []*custodyv1.OriginComponent{source}
	}
	return l
}

// refiner names one half of the time. The names are made up.
func (w *World) refiner(name, id *string) {
	if w.chance(50) {
		*name, *id = oneOf(w, "ticino-melt.example.org", "other.example.org"), oneOf(w, "", "CID999001")
	}
	if w.rarely() {
		*id = oneOf(w, "CID999001", "XID999001", "CID99900A")
	}
}

func (w *World) registerRefined() *plan {
	r := w.metal()
	if w.rarely() {
		r = w.loose()
	}
	if len(r.Origin) == 0 {
		return nil
	}
	r.Acquisition = custodyv1.Acquisition_ACQUISITION_BOUGHT_FROM_NON_MEMBER
	w.refiner(&r.Origin[0].Refiner, &r.Origin[0].RefinerId)
	return &plan{by: w.party(), body: r, want: Unsure}
}

// ownerOrAnybody is the party that may change an item, or now and then another.
func (w *World) ownerOrAnybody(t thing) *Actor {
	if owner := t.owner(w); owner != nil && !w.rarely() {
		return owner
	}
	return w.party()
}

func (w *World) specify() *plan {
	t, ok := w.find(func(t thing) bool { return w.clear(t) && (t.m.Form == custodyv1.Form_FORM_PIECE || !w.careful) })
	if !ok {
		return nil
	}
	pieces, b := uint64(max(t.m.Count, 1)), &custodyv1.Specify{Item: w.ref(t.ID)}
	wanted := func(unknown bool) bool { return unknown && w.chance(70) || w.rarely() && w.chance(30) }
	room := t.m.Mass
	for _, line := range t.m.Bill {
		room -= min(room, line.Mass)
	}
	for i, line := range t.m.Bill {
		d := &custodyv1.LineDetails{Line: uint32(i + 1)}
		if wanted(line.Mass == 0) {
			d.Mass = mass(oneOf(w, pieces*w.between(1, 3_000_000), w.between(1, 3_000_000), room, room+1))
		}
		if wanted(line.Form == custodyv1.Form_FORM_BULK && line.Count == 0 && w.chance(40)) {
			d.Count = uint32(oneOf(w, 1, pieces*w.between(1, 9)))
		}
		if wanted(line.Metal != 0 && line.Fineness == 0) {
			d.FinenessPermyriad = oneOf[uint32](w, 3750, 9250, 10_000)
		}
		if wanted(line.NatureUnknown()) {
			d.Nature = custodyv1.Nature(w.between(1, 5))
		}
		if w.rarely() {
			d.Line = uint32(w.between(1, 4))
		}
		if d.Mass != nil || d.Count+d.FinenessPermyriad != 0 || d.Nature != 0 || w.rarely() {
			b.Lines = append(b.Lines, d)
		}
	}
	if wanted(t.m.Mass == 0 && w.chance(40)) {
		b.Mass = mass(oneOf(w, pieces, 1) * w.between(1, 9_000_000))
	}
	if wanted(t.m.Incomplete) {
		b.Added = []*custodyv1.BillLine{w.openLine(pieces)}
	}
	b.BillComplete = wanted(t.m.Incomplete)
	return &plan{by: w.ownerOrAnybody(t), body: b, want: Unsure}
}

// somePart chooses the goods within an item that an event is about: a set item, a bill line, both or neither.
func (w *World) somePart(t thing) (part *thing, line uint32, goods rules.Matter) {
	goods = t.m
	if len(goods.Children) > 0 && w.chance(70) {
		child := w.thing(oneOf(w, goods.Children...))
		if len(child.m.Children) > 0 && w.chance(50) {
			child = w.thing(child.m.Children[0])
		}
		part, goods = &child, child.m
	} else if other, ok := w.find(func(thing) bool { return true }); ok && w.rarely() {
		part = &other
	}
	if len(goods.Bill) > 0 && w.chance(85) {
		line = uint32(w.between(1, uint64(len(goods.Bill))))
		return part, line, goods.Bill[line-1]
	}
	if w.rarely() {
		line = uint32(len(goods.Bill) + 1)
	}
	return part, line, goods
}

func (w *World) downgrade() *plan {
	t, ok := w.find(func(t thing) bool { return w.clear(t) && !isMetal(t.m) })
	if !ok {
		return nil
	}
	return w.downgradeOf(t)
}

func (w *World) downgradeOf(t thing) *plan {
	part, line, _ := w.somePart(t)
	b := &custodyv1.Downgrade{Item: w.ref(t.ID), BillLine: line, Nature: oneOf[custodyv1.Nature](w, 0, 0, 1, 2, 2, 2, 3, 4, 5)}
	if part != nil {
		b.Part = w.ref(part.ID)
	}
	if w.chance(50) {
		b.Treatments = &custodyv1.Treatments{List: 2022, Codes: []string{oneOf(w, "H", "F", "L", "N", "SYN")}}
	}
	return &plan{by: w.ownerOrAnybody(t), body: b, want: Unsure}
}

// repair takes the next step of one: the sale, the intake, a setter's work, or the handing back.
func (w *World) repair() *plan {
	t, ok := w.find(func(t thing) bool { return w.clear(t) && (t.Owner().Outside != nil || !w.careful) })
	if !ok || w.chance(15) {
		if t, ok = w.find(w.own); !ok {
			return nil
		}
		return &plan{by: t.holder(w), body: &custodyv1.Release{Item: w.ref(t.ID), Reason: custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER, Country: "US"}}
	}
	p := &plan{by: w.party(), want: Unsure, body: &custodyv1.Repair{Item: w.ref(t.ID), HandBack: t.InRepair() != w.chance(10)}}
	if t.Owner().Outside == nil || w.rarely() {
		return p
	}
	p.by = w.actor(t.Owner().Outside.ReleasedBy)
	switch holder := t.holder(w); {
	case holder == nil:
	case holder != p.by && w.chance(70):
		p.by, p.body = holder, w.offerOf(t, p.by, custodyv1.Mode_MODE_RETURN)
	case holder == p.by && w.chance(50):
		p.body = w.offerOf(t, w.other(holder.ID), oneOf(w, custodyv1.Mode_MODE_SERVICE, custodyv1.Mode_MODE_SERVICE, custodyv1.Mode_MODE_SALE))
	}
	return p
}

// addUnweighed puts an open line into an assembly, a rework or a melt.
func (w *World) addUnweighed() *plan {
	p := oneOf(w, w.assemble, w.assemble, w.rework, w.rework, w.melt)()
	if p == nil {
		return nil
	}
	b, line := p.body.(*custodyv1.Transform), w.openLine(1)
	line.Origin = nil
	b.Additions, p.want = append(b.Additions, line), Unsure
	if b.Process == custodyv1.Process_PROCESS_ASSEMBLE {
		known := b.Outputs[0].Mass.GetMicrograms() + line.Mass.GetMicrograms()
		b.Outputs[0].Mass = mass(oneOf(w, 0, known, known+w.between(1, 5_000_000)))
	}
	return p
}

// polish loses some of a line, which may be of stones, too light, or not there.
func (w *World) polish() *plan {
	t, ok := w.wholePiece()
	if !ok {
		return nil
	}
	loss := &custodyv1.LineLoss{
		BillLine:   uint32(w.between(1, uint64(max(len(t.m.Bill), 1)))),
		Micrograms: w.between(1, oneOf[uint64](w, 100, 50_000, 50_000, 9_000_000)),
	}
	body := &custodyv1.Transform{Process: custodyv1.Process_PROCESS_REWORK, Inputs: w.refs([]thing{t}), LineLoss: loss}
	return &plan{by: t.holder(w), body: body, want: Unsure}
}
