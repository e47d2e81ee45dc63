package declaration

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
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
func (m *Material) addChains(names telling.Names, history provenance.History, path []*provenance.Item) {
	lots, onPath := beginnings(path)
	for _, item := range lots {
		first := firstStep(item)
		m.lots = append(m.lots, first)
		if len(m.Chains) == lotsMax {
			m.MoreLots++
			continue
		}
		first.Earlier = earlierOwners(history, item)
		m.Chains = append(m.Chains, append([]Step{first}, owners(names, spansFrom(names.Graph, item, onPath))...))
	}
}

// earlierOwners returns the owners that a supplier names for a lot or for what was made of it, or nil.
func earlierOwners(history provenance.History, lot *provenance.Item) *summary.Earlier {
	for _, item := range slices.Backward(history.Path) {
		if e, _ := summary.EarlierOwners(history, item); len(e.Owners) > 0 && slices.Contains(provenance.Upstream(item), lot) {
			return &e
		}
	}
	return nil
}

const (
	unrecordedOwners = "earlier owners not recorded"
	producedByOwner  = "produced by its first owner, who says so"
)

// beforeRecord words the gap before a record, by summary.Chain.Acquired.
var beforeRecord = map[string]string{
	summary.Added:            "added in the workshop; " + unrecordedOwners,
	"produced":               "owners before its maker not recorded", // who did not produce the materials
	"bought-from-non-member": "a supplier outside the ledger; " + unrecordedOwners,
	"trade-in":               "traded in by a customer; " + unrecordedOwners,
}

// firstStep says what was before the record of a lot.
func firstStep(lot *provenance.Item) Step {
	if !lot.Begins() {
		return Step{Who: beforeRecord[summary.Added], Gap: true}
	}
	s := Step{Who: cmp.Or(beforeRecord[codeOf(lot.Acquisition)], unrecordedOwners), Gap: true}
	isPiece := lot.Matter.Form == custodyv1.Form_FORM_PIECE || lot.Created.Form == custodyv1.Form_FORM_PIECE
	if lot.Acquisition == custodyv1.Acquisition_ACQUISITION_PRODUCED && !isPiece {
		s = Step{Who: producedByOwner}
	}
	if lot.Acquisition != custodyv1.Acquisition_ACQUISITION_TRADE_IN { // no customer is named as a supplier
		s.lot = lot.ID.String()
		s.registrant = lot.MadeBy.Party.String()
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
func owners(names telling.Names, spans []provenance.Span) (steps []Step) {
	var last []rules.Share
	for _, span := range spans {
		step := Step{Since: dayOf(span.From.RecordedAt), Entry: span.From.Index}
		var who []string
		for _, share := range span.Title {
			who = append(who, names.Holder(share.Owner))
			step.Gap = step.Gap || share.Owner.Outside != nil
		}
		step.Who = telling.List(who, "and")
		if len(span.Title) == 1 && !step.Gap {
			step.Party = span.Title[0].Owner.Party.String()
			step.partyCountry = names.Graph.Parties[span.Title[0].Owner.Party].Country
		}
		if !slices.EqualFunc(last, span.Title, sameOwner) {
			steps = append(steps, step)
		}
		last = span.Title
	}
	return steps
}

func sameOwner(a, b rules.Share) bool {
	x, y := a.Owner.Outside, b.Owner.Outside
	if x == nil || y == nil {
		return x == y && a.Owner.Party == b.Owner.Party
	}
	return x.Country == y.Country && x.Reason == y.Reason
}
