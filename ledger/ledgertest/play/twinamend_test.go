package play_test

import (
	"cmp"
	"math/big"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// The naive model of rules version 4.

func (t *twin) amend(b *custodyv1.Amend) ledger.Reason {
	if b.Revision != nil {
		return t.revise(b)
	}
	m, reason := t.stated(b.Goods)
	if reason = cmp.Or(when(t.who.takesNoGoods(), ledger.TakesNoGoods), reason); reason != "" {
		return reason
	}
	i, reason := t.ownersItem()
	switch {
	case reason != "":
		return reason
	case !i.amendable:
		return ledger.BuiltOn
	case !i.held(t.who.id):
		return i.notHolder()
	case len(t.standing(i)) > 0:
		return ledger.OfferOpen
	}
	i.m = m
	i.claims = nil
	for _, id := range b.Goods.OutsideIds {
		i.claims = append(i.claims, twinClaim{id.Kind, id.Issuer, id.Number})
	}
	for _, a := range t.attests {
		a.outdated = a.outdated || a.item == i.id
	}
	t.forget(i)
	t.moved(i)
	return ""
}

func (t *twin) neverLeft(i *twinItem, b *custodyv1.Reenter) ledger.Reason {
	return cmp.Or(when(b.NeverLeft && (b.Identity != 1 || b.Mass != nil || b.Count != 0), ledger.InvalidField),
		when(b.NeverLeft && t.now > i.voidableUntil, ledger.GoodsHadLeft))
}

// refinedAway reports whether the change may lose all of a substance as base metal.
func (c *twinChange) refinedAway(x substance) bool {
	return c.version >= 4 && c.b.Process == refining && x.metal > 7
}

func (c *twinChange) removeFromLine() ledger.Reason {
	r := c.b.LineRemoval
	m := c.items[0].m.copied()
	taken := m.line(r.BillLine)
	var reason ledger.Reason
	switch at := int(r.BillLine) - 1; {
	case taken == nil:
		return ledger.NotPart
	case !taken.living():
		return ledger.MaterialMismatch
	case r.Count == 0 && r.Micrograms == 0:
		m.bill = slices.Delete(m.bill, at, at+1)
		reason = when(len(m.bill)+len(m.children) == 0 && !m.incomplete, ledger.ProcessInvalid)
	default:
		taken, m.bill[at], reason = c.someStones(taken, r.Micrograms, uint64(r.Count))
	}
	if reason == "" && len(c.outs) > 0 {
		reason = cmp.Or(when(taken.massless(), ledger.Unweighed), when(taken.nature == 0, ledger.NatureMismatch),
			when(c.b.Outputs[0].BillLine != r.BillLine || !describes(c.outs[0], taken), ledger.NotPart))
		c.outs[0] = taken
	}
	if reason != "" {
		return reason
	}
	switch lost := num(cmp.Or(r.Micrograms, taken.mass.Uint64())); {
	case c.exact(m):
		m.mass = c.accounted(m)
	case m.massless():
	case lost.Sign() == 0:
		return ledger.Unweighed
	case lost.Cmp(m.mass) >= 0:
		return ledger.PortionInvalid
	default:
		m.mass = sub(m.mass, lost)
	}
	if reason := c.within(m); reason != "" {
		return reason
	}
	c.items[0].m = m
	return c.done(false)
}

func (t *twin) someStones(line *twinMatter, mg, count uint64) (taken, rest *twinMatter, _ ledger.Reason) {
	if !line.counted() {
		count = 0
	}
	if !line.loosely() || line.counted() && (count == 0 || count >= line.count) {
		return nil, nil, ledger.PortionInvalid
	}
	if line.massless() {
		if rest = line.copied(); count > 0 {
			rest.renumber(line.count - count)
		}
		return line, rest, ""
	}
	if mg == 0 && count > 0 {
		mg = deal(line.mass, []*big.Int{num(count), num(line.count - count)})[0].Uint64()
	}
	if reason := cmp.Or(when(mg == 0, ledger.Unweighed), t.portion(line, mg, count)); reason != "" {
		return nil, nil, reason
	}
	taken, rest = t.carve(line, mg, count)
	return taken, rest, ""
}

func checkPast(b *custodyv1.Attest) ledger.Reason {
	p := b.Past
	if p == nil {
		return ""
	}
	reasons := []ledger.Reason{
		when(b.Kind != 17, ledger.PaperInvalid),
		when(len(p.Owners) == 0 && (p.OwnersUnordered || p.FromSource), ledger.MissingField),
	}
	ascending := func(countries bool, lists ...[]string) {
		for _, list := range lists {
			for n, value := range list {
				reasons = append(reasons, when(countries && !ledger.IsCountry(value), ledger.CountryInvalid),
					when(n > 0 && value <= list[n-1], ledger.NonCanonical))
			}
		}
	}
	for _, o := range p.Owners {
		reasons = append(reasons, when(o.Consumer && o.Role != 0, ledger.PaperInvalid))
		ascending(true, words(o.Country))
	}
	ascending(true, p.ProcessedIn, p.CustomsOrigin, p.ExportedFrom, p.ImportedTo, p.StatedCountries)
	ascending(false, p.StatedProducers, p.StatedRefiners)
	for _, c := range p.Concerns {
		ascending(true, c.Countries)
		ascending(false, c.Treatments.GetCodes())
	}
	return cmp.Or(reasons...)
}
