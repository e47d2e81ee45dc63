package summary

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// addTodaysNews adds the stops and findings that an item of the summary has today, after later changes or in a later piece.
func (a *assessment) addTodaysNews(part int, then *provenance.Item) {
	item := then.Graph().Item(then.ID)
	if item.LastIndex < then.End() {
		return
	}
	for _, c := range List(a.cache.assess(item, a.cache.read(item)).found...).Adverse() {
		counts := c.Rank == Stop || c.Code == NatureFound || c.Code == OriginFound || c.Code == FindingWithdrawn
		if counts && !slices.ContainsFunc(a.found, func(known Concern) bool { return known.covers(c) }) {
			a.add(part, c, nil)
		}
	}
}

// addLaterNews adds what became known of each stage of a part after the matter left it.
func (a *assessment) addLaterNews(part int, r record) {
	for _, s := range r.stages {
		isRevised := false
		for _, e := range s.EventsFrom(s.left) {
			isRevised = isRevised || e.Amendment().IsRevision()
			if changes := r.laterRevision(e.Amendment()); len(changes) > 0 {
				a.add(part, Concern{Code: LotAmended, Changes: changes}, e)
			}
			if !mayBeNews(e) {
				continue
			}
			c, ok := r.despiteRevisions(func(r record) (Concern, bool) { return r.laterNews(e) })
			if !ok {
				continue
			}
			if _, corrects := e.Body.(*custodyv1.Correct); corrects && isRevised {
				c.Changes = r.onOwnRecord(c.Changes)
			}
			bySeller := len(s.spans) > 0 && s.spans[len(s.spans)-1].Title[0].Owner.Is(e.Party)
			if s.ID != r.Item.ID && (c.Code != LotAmended || !bySeller) {
				c.Scope = Related
				c.Changes = c.Changes.filter(func(c Change) bool { return c.Of != "" }) // places may be a later owner's
			}
			if c.Code != LotAmended || len(c.Changes) > 0 {
				a.add(part, c, e)
			}
		}
	}
}

// addLotCorrections adds the registrant's corrections of items that were split off the same lot as a part.
func (a *assessment) addLotCorrections(part int, r record) {
	passed := map[ledger.ItemID]bool{}
	for _, s := range r.stages {
		passed[s.ID] = true
	}
	for _, s := range r.stages {
		if !s.Begins() {
			continue
		}
		for _, e := range s.Lot.Corrections {
			c, ok := r.despiteRevisions(func(r record) (Concern, bool) { return r.lotCorrection(e) })
			if ok && !passed[e.Named[0].ID] {
				a.add(part, c, e)
			}
		}
	}
}

// lotCorrection returns what the registrant's correction or downgrade of another item says against a part.
func (r record) lotCorrection(e *provenance.Event) (Concern, bool) {
	c, _ := r.laterNews(e)
	if _, downgrades := e.Body.(*custodyv1.Downgrade); downgrades { // such stones are split off because they differ
		c.Scope = Related
	} else {
		c.Changes = c.Changes.filter(func(c Change) bool { return c.Field == FieldCountries && r.traits().has(c.Field, c.Was) })
	}
	return c, len(c.Changes) > 0
}

// mayBeNews reports whether laterNews can find anything in an event.
func mayBeNews(e *provenance.Event) bool {
	switch body := e.Body.(type) {
	case *custodyv1.Attest:
		return body.Treatments != nil
	case *custodyv1.Downgrade, *custodyv1.Correct:
		return true
	}
	return false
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
		correction, _ := e.Correction()
		was, now := originTraits(correction.OriginBefore).get(FieldCountries), originTraits(correction.OriginAfter).get(FieldCountries)
		if was != now && !r.traits().has(FieldCountries, now) {
			c.Changes = Changes{{Of: material, Field: FieldCountries, Was: was, Now: now}}
		}
		place := func(field Field, was, now string, known []string) {
			if now != "" && now != was && !slices.Contains(known, now) && !slices.Contains(r.course.route.Replaced, now) {
				c.Changes = append(c.Changes, Change{Field: field, Was: was, Now: now})
			}
		}
		place(FieldProcessedIn, correction.Before.ProcessedIn, body.ProcessedIn, r.course.route.ProcessedIn)
		place(FieldCustomsOrigin, correction.Before.CustomsOrigin, body.CustomsOrigin, r.course.route.CustomsOrigin)
		place(FieldExportedFrom, correction.Before.ExportedFrom, body.ExportedFrom, r.course.route.ExportedFrom)
	}
	return c, len(c.Changes) > 0
}
