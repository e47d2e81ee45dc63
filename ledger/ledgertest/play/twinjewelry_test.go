package play_test

import (
	"cmp"
	"math/big"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// The naive model of unknown values, downgrades and repairs under rules version 3.

func (m *twinMatter) massless() bool  { return m.mass.Sign() == 0 }
func (m *twinMatter) unweighed() bool { return m.massless() || m.main != 0 }
func (m *twinMatter) living() bool    { return m.material >= 1 && m.material <= 3 }

func (m *twinMatter) fine() *big.Int {
	return new(big.Int).Div(new(big.Int).Mul(m.mass, num(cmp.Or(m.fineness, 10_000))), num(10_000))
}

func (m *twinMatter) checkFineness() ledger.Reason {
	return when(m.fineness != 0 && (m.main > 7 || !m.massless() && m.fine().Sign() == 0), ledger.FinenessInvalid)
}

// derived gives a line the composition and the masses of origin that follow from what is known.
func (m *twinMatter) derived() *twinMatter {
	if m.massless() || m.book().Sign() > 0 || m.main >= 1 && m.main <= 7 && m.fineness == 0 {
		return m
	}
	source, rest := m.origin[0], sub(m.mass, m.fine())
	source.mg = m.fine()
	m.origin = []twinSource{source}
	if m.metal() {
		m.alloy = map[custodyv1.Metal]*big.Int{m.main: source.mg}
	}
	if rest.Sign() > 0 {
		m.alloy[11] = rest
		m.origin = append(m.origin, twinSource{metal: 11, kind: custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN, mg: rest})
	}
	m.main, m.fineness = 0, 0
	return m
}

// massless counts the parts of a piece that have no mass.
func (t *twin) massless(m *twinMatter) uint64 {
	parts := slices.Clone(m.bill)
	for _, id := range m.children {
		parts = append(parts, t.items[id].m)
	}
	return uint64(len(parts) - len(without(parts, (*twinMatter).massless)))
}

func (t *twin) exact(m *twinMatter) bool { return !m.incomplete && t.massless(m) == 0 }

// gross checks the mass of a new piece against its parts, or calculates it.
func (t *twin) gross(m *twinMatter, differs ledger.Reason) ledger.Reason {
	known := t.accounted(m)
	switch {
	case m.massless() && t.exact(m):
		m.mass = known
	case t.exact(m):
		return when(known.Cmp(m.mass) != 0, differs)
	}
	return t.within(m)
}

func (t *twin) within(m *twinMatter) ledger.Reason {
	return when(!m.massless() && add(t.accounted(m), num(t.massless(m))).Cmp(m.mass) > 0, ledger.MassMismatch)
}

// line returns the goods themselves for 0, and nil if there is no such line.
func (m *twinMatter) line(n uint32) *twinMatter {
	switch {
	case m == nil || int(n) > len(m.bill):
		return nil
	case n == 0:
		return m
	}
	return m.bill[n-1]
}

// goodsIn searches an item for a part, at most depth deep. Without an id it returns the item's own matter.
func (t *twin) goodsIn(i *twinItem, part []byte, depth int) *twinMatter {
	if len(part) == 0 {
		return i.m
	}
	for _, id := range i.m.children {
		switch child := t.items[id]; {
		case depth == 0 || child.within != i.id:
		case id == ledger.ItemID(part):
			return child.m
		case t.goodsIn(child, part, depth-1) != nil:
			return t.goodsIn(child, part, depth-1)
		}
	}
	return nil
}

// copied returns matter, with lines, that the caller may change.
func (m *twinMatter) copied() *twinMatter {
	c := *m
	c.bill = nil
	for _, line := range m.bill {
		c.bill = append(c.bill, line.copied())
	}
	return &c
}

func (t *twin) ownersItem() (*twinItem, ledger.Reason) {
	i, reason := t.advanced(t.e.Items[0])
	if reason != "" {
		return nil, reason
	}
	return i, cmp.Or(when(i.within == ledger.ItemID{} && !i.owned(t.who.id), i.notOwner()), i.blocked("change"))
}

func (t *twin) specify(b *custodyv1.Specify) ledger.Reason {
	i, reason := t.ownersItem()
	if reason != "" {
		return reason
	}
	m, pieces := i.m.copied(), max(i.m.count, 1)
	extends := len(b.Added) > 0 || b.BillComplete
	if reason := cmp.Or(when(m.form != custodyv1.Form_FORM_PIECE, ledger.FormInvalid), when(b.Mass == nil && len(b.Lines) == 0 && !extends, ledger.MissingField),
		when(b.Mass != nil && !m.massless(), ledger.AlreadyKnown), when(b.Mass.GetMicrograms()%pieces != 0, ledger.CountInvalid)); reason != "" {
		return reason
	}
	m.mass = add(m.mass, num(b.Mass.GetMicrograms()))
	for n, d := range b.Lines {
		if reason := cmp.Or(when(n > 0 && d.Line <= b.Lines[n-1].Line, ledger.NonCanonical), when(m.line(d.Line) == nil, ledger.NotPart)); reason != "" {
			return reason
		}
		if reason := m.line(d.Line).fillIn(d, pieces); reason != "" {
			return reason
		}
	}
	if extends {
		empty := len(m.bill)+len(b.Added)+len(m.children) == 0
		if reason := cmp.Or(when(!m.incomplete, ledger.AlreadyKnown), when(empty, ledger.MissingField), m.addLines(b.Added)); reason != "" {
			return reason
		}
		m.incomplete = !b.BillComplete
	}
	if known := t.accounted(m); !t.exact(i.m) {
		switch {
		case t.within(m) != "":
			return ledger.MassMismatch
		case !t.exact(m):
		case m.massless():
			m.mass = known
		case sub(m.mass, known).Cmp(scales(known)) <= 0:
		case b.BillComplete:
			return ledger.MassMismatch
		default:
			m.incomplete = true
		}
	}
	i.m = m
	t.moved(i)
	return ""
}

func (m *twinMatter) fillIn(d *custodyv1.LineDetails, pieces uint64) ledger.Reason {
	switch {
	case d.Mass == nil && d.Count == 0 && d.FinenessPermyriad == 0 && d.Nature == 0:
		return ledger.MissingField
	case d.Mass != nil && !m.massless(), d.Count != 0 && (m.form != custodyv1.Form_FORM_BULK || m.count != 0),
		d.FinenessPermyriad != 0 && (m.main == 0 || m.fineness != 0), d.Nature != 0 && (m.nature != 0 || !m.living()):
		return ledger.AlreadyKnown
	}
	m.mass, m.fineness, m.nature = add(m.mass, num(d.Mass.GetMicrograms())), m.fineness+uint64(d.FinenessPermyriad), m.nature+d.Nature
	if d.Count == 1 {
		m.form = custodyv1.Form_FORM_SINGLE
	} else if d.Count > 1 {
		m.form, m.count = custodyv1.Form_FORM_COUNTED_PARCEL, uint64(d.Count)
	}
	mass := m.mass.Uint64()
	if reason := cmp.Or(when(mass%pieces != 0 || uint64(d.Count)%pieces != 0 || mass > 0 && mass < m.count, ledger.CountInvalid), m.checkFineness()); reason != "" {
		return reason
	}
	m.derived()
	return when(d.Nature != 0 && !m.mayBe(), ledger.NatureMismatch)
}

// mayBe reports whether the nature of stones or pearls fits their material and origin.
func (m *twinMatter) mayBe() bool {
	pearl := m.material == custodyv1.Material_MATERIAL_PEARL
	switch m.nature {
	case custodyv1.Nature_NATURE_CULTURED:
		return pearl
	case custodyv1.Nature_NATURE_LAB_GROWN:
		return !pearl && !slices.ContainsFunc(m.origin, func(s twinSource) bool { return s.kind != 4 && s.kind != 6 })
	}
	return true
}

func (t *twin) downgrade(b *custodyv1.Downgrade) ledger.Reason {
	i, reason := t.ownersItem()
	if t.version >= 4 && reason == ledger.ItemOutside && i.releasedBy == t.who.id {
		reason = i.blocked("change")
	}
	if reason != "" {
		return reason
	}
	target := i
	if b.Part != nil {
		if target, reason = t.advanced(t.e.Items[1]); reason != "" {
			return reason
		}
		if reason := (&twinChange{items: []*twinItem{i}}).partOf(target); reason != "" {
			return reason
		}
	}
	whole := target.m.copied()
	m := whole.line(b.BillLine)
	switch {
	case m == nil:
		return ledger.NotPart
	case !m.living():
		return ledger.MaterialMismatch
	case b.Nature == 0 && b.Treatments == nil, b.Nature == 1, b.Nature != 0 && m.nature != 1:
		return ledger.CorrectionInvalid
	}
	if b.Nature != 0 {
		m.nature = b.Nature
		if kind := map[custodyv1.Nature]custodyv1.OriginKind{2: 4, 3: 6, 4: 6}[b.Nature]; kind != 0 {
			m.origin = []twinSource{{kind: kind, mg: m.book()}}
		}
		m.treated = without(m.treated, func(code string) bool { return code == "N" && b.Nature != custodyv1.Nature_NATURE_CULTURED })
		if !m.mayBe() {
			return ledger.NatureMismatch
		}
	}
	if more := b.Treatments; more != nil {
		fresh := without(more.Codes, func(code string) bool { return slices.Contains(m.treated, code) })
		if vocabulary.CheckTreatments(more.List, more.Codes, m.material, m.nature, m.species) != nil || len(fresh) == 0 || fresh[0] == "N" {
			return ledger.TreatmentInvalid
		}
		m.treated = append(without(m.treated, func(code string) bool { return code == "N" }), fresh...)
		slices.Sort(m.treated)
	}
	target.m = whole
	t.moved(i)
	t.moved(target)
	return ""
}

func (t *twin) repair(b *custodyv1.Repair) ledger.Reason {
	i, reason := t.advanced(t.e.Items[0])
	if reason != "" {
		return reason
	}
	me, customer := t.who.id, i.title[0].owner
	reason = when(!customer.outside() || i.releasedBy != me, ledger.NotInRepair)
	if b.HandBack {
		reason = cmp.Or(reason, when(i.holder.outside(), ledger.NotInRepair), when(!i.held(me), ledger.NotHolder), when(len(t.standing(i)) > 0, ledger.OfferOpen), i.blocked("back"))
	} else {
		reason = cmp.Or(reason, when(!i.holder.outside(), ledger.ItemNotOutside), i.blocked("reenter"))
	}
	if reason != "" {
		return reason
	}
	i.voidableUntil = 0
	i.holder, i.terms = twinHolder{party: me}, []twinTerm{{mode: custodyv1.Mode_MODE_SERVICE, from: me}}
	if b.HandBack {
		i.holder, i.terms = customer, nil
		t.forget(i)
	}
	t.moved(i)
	return ""
}
