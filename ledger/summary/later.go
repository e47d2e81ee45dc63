package summary

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// addTodaysNews adds the stops and findings that an item of the summary has today, after later changes or in a later piece.
func (a *assessment) addTodaysNews(part int, then *provenance.Item) {
	item := then.Graph().Item(then.ID)
	if item.LastIndex < then.End() {
		return
	}
	for _, c := range List(assess(item, read(item)).found...).Adverse() {
		counts := c.Rank == Stop || c.Code == NatureFound || c.Code == OriginFound || c.Code == FindingWithdrawn
		if counts && !slices.ContainsFunc(a.found, func(known Concern) bool { return known.covers(c) }) {
			a.add(part, c, nil)
		}
	}
}

// addLaterNews adds what became known of each stage of a part after the matter left it.
func (a *assessment) addLaterNews(part int, r record) {
	for _, s := range r.stages {
		for _, e := range s.EventsFrom(s.left) {
			c, ok := r.laterNews(e)
			if !ok {
				continue
			}
			bySeller := len(s.spans) > 0 && s.spans[len(s.spans)-1].Title[0].Owner.Is(e.Party)
			if s.ID != r.Item.ID && (c.Code != LotAmended || !bySeller) {
				c.Scope = Related
			}
			a.add(part, c, e)
		}
	}
}

// laterNews returns what a later event on the same lot says against a part, unless its record has that already.
func (r record) laterNews(e *provenance.Event) (c Concern, ok bool) {
	material := MaterialOf(r.Matter)
	c.Code = LotAmended
	switch body := e.Body.(type) {
	case *custodyv1.Attest:
		d := r.Item.Graph().Attestation(e.ID)
		if body.Treatments == nil || !d.Objects() || MaterialOf(d.Goods()) != material || slices.Contains(r.history.Documents, d) {
			return c, false
		}
		found := r.undisclosed(d)
		c = Concern{Code: TreatmentFound, Document: name(body.Kind), Issuers: confirmers(d), Found: Finding{Treatments: found}}
		return c, len(found) > 0
	case *custodyv1.Downgrade:
		goods := e.Changes.Matters[0]
		if body.BillLine > 0 {
			goods = goods.Bill[body.BillLine-1]
		}
		if MaterialOf(goods) != material || body.Part != nil && r.Line > 0 && goods.Item != r.Item.ID {
			return c, false
		}
		if body.Nature != 0 && r.Matter.Nature == custodyv1.Nature_NATURE_NATURAL {
			c.Changes = append(c.Changes, Change{Of: material, Field: FieldNature, Was: name(r.Matter.Nature), Now: name(body.Nature)})
		}
		if len(without(body.Treatments.GetCodes(), r.Matter.Treatments...)) > 0 {
			was, now := strings.Join(r.Matter.Treatments, " "), strings.Join(goods.Treatments, " ")
			c.Changes = append(c.Changes, Change{Of: material, Field: FieldTreatments, Was: was, Now: now})
		}
	case *custodyv1.Correct:
		if len(body.Origin) == 0 {
			return c, false
		}
		correction, _ := e.Correction()
		was, now := originTraits(correction.OriginBefore).get(FieldCountries), originTraits(correction.OriginAfter).get(FieldCountries)
		if was != now && !r.traits().has(FieldCountries, now) {
			c.Changes = Changes{{Of: material, Field: FieldCountries, Was: was, Now: now}}
		}
	}
	return c, len(c.Changes) > 0
}
