package released

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// lotsMax bounds the chains of one material: a melt can have thousands of inputs.
const lotsMax = 20

// beginnings returns the lots in which a path begins, and the set of all its items.
func beginnings(path []*provenance.Item) (lots []*provenance.Item, onPath map[*provenance.Item]bool) {
	onPath = make(map[*provenance.Item]bool, len(path))
	for _, item := range path {
		onPath[item] = true
	}
	for _, item := range path {
		if !slices.ContainsFunc(item.Inputs, func(l provenance.Link) bool { return onPath[l.Item] }) {
			lots = append(lots, item)
		}
	}
	return lots, onPath
}

// addChains follows each lot in which a path begins to the path's end.
func (m *Material) addChains(g *provenance.Graph, path []*provenance.Item) {
	lots, onPath := beginnings(path)
	for _, item := range lots {
		first := firstStep(item)
		m.lots = append(m.lots, first)
		if len(m.Chains) == lotsMax {
			m.MoreLots++
			continue
		}
		m.Chains = append(m.Chains, append([]Step{first}, owners(g, spansFrom(g, item, onPath))...))
	}
}

// firstStep says what was before the record of a lot.
func firstStep(lot *provenance.Item) Step {
	if !lot.Begins() {
		return Step{Who: "added in the workshop; earlier owners not recorded", Gap: true}
	}
	s := Step{Who: "earlier owners not recorded", Gap: true, lot: lot.ID.String(), registrant: lot.MadeBy.Party.String()}
	switch lot.Acquisition {
	case custodyv1.Acquisition_ACQUISITION_PRODUCED:
		if lot.Matter.Form == custodyv1.Form_FORM_PIECE { // its maker did not produce the materials
			s.Who = "owners before its maker not recorded"
		} else {
			s.Who, s.Gap = "produced by its first owner, who says so", false
		}
	case custodyv1.Acquisition_ACQUISITION_BOUGHT_FROM_NON_MEMBER:
		s.Who = "a supplier outside the ledger; earlier owners not recorded"
	case custodyv1.Acquisition_ACQUISITION_TRADE_IN: // without a lot, so that no customer is named as its supplier
		return Step{Who: "traded in by a customer; earlier owners not recorded", Gap: true}
	}
	return s
}

// spansFrom returns the spans of a lot and of what was made of it along a path, by entry. Those of
// a parcel end where the material left it.
func spansFrom(g *provenance.Graph, lot *provenance.Item, onPath map[*provenance.Item]bool) (spans []provenance.Span) {
	seen := map[*provenance.Item]bool{lot: true}
	for queue := []*provenance.Item{lot}; len(queue) > 0; queue = queue[1:] {
		var left uint64
		for _, link := range queue[0].Outputs {
			if !onPath[link.Item] {
				continue
			}
			left = max(left, link.By.Index)
			if !seen[link.Item] {
				seen[link.Item] = true
				queue = append(queue, link.Item)
			}
		}
		for _, span := range g.Holders(queue[0]) {
			if left == 0 || span.From.Index < left {
				spans = append(spans, span)
			}
		}
	}
	slices.SortStableFunc(spans, func(a, b provenance.Span) int { return cmp.Compare(a.From.Index, b.From.Index) })
	return spans
}

// owners returns a step for each change of title.
func owners(g *provenance.Graph, spans []provenance.Span) (steps []Step) {
	for _, span := range spans {
		step := Step{Since: date(span.From.RecordedAt), Entry: span.From.Index}
		var who []string
		for _, share := range span.Title {
			who = append(who, holderName(g, share.Owner))
			step.Gap = step.Gap || share.Owner.Outside != nil
		}
		step.Who = listOf(who, "and")
		if len(span.Title) == 1 && !step.Gap {
			step.Party = span.Title[0].Owner.Party.String()
		}
		if n := len(steps); n == 0 || steps[n-1].Who != step.Who || steps[n-1].Party != step.Party {
			steps = append(steps, step)
		}
	}
	return steps
}

func partyName(g *provenance.Graph, id ledger.PartyID) string {
	p, ok := g.Parties[id]
	switch {
	case !ok || p.Association:
		return cmp.Or(g.Associations[id], id.String())
	case p.Accreditation != nil && p.Accreditation.Revoked == 0:
		return p.Accreditation.Name
	}
	return fmt.Sprintf("%s in %s (%.4s)", withArticle(cmp.Or(optionalWord(p.Role), "member")), countryName(p.Country), id)
}

func holderName(g *provenance.Graph, h rules.Holder) string {
	if h.Outside == nil {
		return partyName(g, h.Party)
	}
	if h.Outside.Reason == custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER {
		return "a private customer in " + countryName(h.Outside.Country)
	}
	return fmt.Sprintf("somebody outside the ledger, in %s (%s)", countryList(h.Outside.Country, ""), enumWord(h.Outside.Reason))
}
