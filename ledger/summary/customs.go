package summary

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// madeIn returns the country in which an item was made. Parting and merging make nothing new.
func (cache *Cache) madeIn(item *provenance.Item) string {
	sources := func(p point) []point {
		if p.isInputs() {
			return p.inputs()
		}
		if len(p.item.Inputs) > 0 && regroups(p.item.MadeBy) {
			return p.inputs()[:1]
		}
		return nil
	}
	return cache.madeIns.fold(point{item, item.End()}, sources, func(p point, inherited []string) string {
		if own := p.madeIn(); own != "" {
			return own
		}
		if len(inherited) == 0 || slices.Min(inherited) != slices.Max(inherited) {
			return ""
		}
		return inherited[0]
	})
}

// regroups reports whether an event only parts or merges goods.
func regroups(e *provenance.Event) bool {
	_, accepts := e.Body.(*custodyv1.Accept)
	t, _ := e.Body.(*custodyv1.Transform)
	return accepts || t.GetProcess() == custodyv1.Process_PROCESS_SPLIT || t.GetProcess() == custodyv1.Process_PROCESS_MERGE
}

// madeIn returns the country of manufacture that the item's own entries give.
func (p point) madeIn() string {
	if p.isInputs() {
		return ""
	}
	d, _ := p.item.DescribedBefore(p.left)
	stated := d.ProcessedIn
	if m := p.item.Created; m.Form == custodyv1.Form_FORM_PIECE || m.Material == custodyv1.Material_MATERIAL_METAL {
		stated = cmp.Or(d.CustomsOrigin, stated) // the "made in" of a stock list
	}
	if stated != "" {
		return stated
	}
	switch made, _ := p.item.MadeBy.Body.(*custodyv1.Transform); made.GetProcess() {
	case custodyv1.Process_PROCESS_ASSEMBLE, custodyv1.Process_PROCESS_CUT, custodyv1.Process_PROCESS_MELT, custodyv1.Process_PROCESS_REFINE:
		return made.Country
	}
	return ""
}

// crossingCode returns the tariff code of the last border crossing that has one, or "" if the goods or their code
// have changed since. An accepted part keeps that of its parcel.
func (cache *Cache) crossingCode(item *provenance.Item) string {
	parcel := func(p point) []point {
		if _, isPart := p.item.MadeBy.Body.(*custodyv1.Accept); isPart && len(p.item.Inputs) > 0 {
			return []point{{p.item.Inputs[0].Item, p.item.MadeBy.Index}}
		}
		return nil
	}
	return cache.codes.fold(point{item, item.End()}, parcel, func(p point, inherited []string) (code string) {
		if len(inherited) > 0 {
			code = inherited[0]
		}
		for _, e := range p.item.Events {
			later := e.Index >= p.left
			if later && p.left != p.item.End() {
				break
			}
			switch body := e.Body.(type) {
			case *custodyv1.BorderCross:
				if !later && body.HsCode != "" {
					code = body.HsCode
				}
			case *custodyv1.Correct:
				if body.HsCode != "" {
					code = ""
				}
			case *custodyv1.Downgrade:
				if body.Nature != 0 {
					code = ""
				}
			case *custodyv1.Amend:
				a := e.Amendment()
				switch {
				case a == nil || a.IsUndone() || a.KeepsOriginOf(0) && a.Before.HSCode == a.After.HSCode:
				case later && !slices.Contains(p.item.Amendments, a):
					return code
				default:
					code = ""
				}
			case *custodyv1.Transform:
				if later {
					return code
				}
				code = ""
			}
		}
		return code
	})
}
