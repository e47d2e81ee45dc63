package summary

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func needsKimberley(m rules.Matter) bool {
	return vocabulary.CheckDocument(custodyv1.DocumentKind_DOCUMENT_KIND_KIMBERLEY_CERTIFICATE, m.Material, m.Nature, m.Stage) == nil
}

// avoidedKimberley reports whether goods crossed a border without a certificate after an amendment from rough natural
// diamonds, or before one to them. The rules accept both, since the amendment may correct a real slip.
func (r record) avoidedKimberley(a *provenance.Amendment) (avoided bool) {
	wasRough := needsKimberley(a.Before.Matter)
	if wasRough == needsKimberley(a.After.Matter) {
		return false
	}
	uncertified := func(e *provenance.Event) bool {
		crossing, ok := e.Body.(*custodyv1.BorderCross)
		return ok && len(crossing.Certificate) == 0 && wasRough == (e.Index > a.Event.Index)
	}
	ofLot := map[ledger.ItemID]bool{}
	item := a.Event.Named[0]
	ofLot[item.ID] = true
	if item.Lot == nil && !wasRough { // what worked goods were made of was rough too
		for _, source := range provenance.Upstream(item) {
			ofLot[source.ID] = true
		}
	}
	for _, s := range r.allStages() {
		isMember := ofLot[s.ID] || s.Lot != nil && s.Lot == item.Lot
		if isMember || slices.ContainsFunc(s.Inputs, func(in provenance.Link) bool { return ofLot[in.Item.ID] }) {
			ofLot[s.ID] = true
			s.visit(func(_ *provenance.Item, events []*provenance.Event) {
				avoided = avoided || slices.ContainsFunc(events, uncertified)
			})
		}
	}
	return avoided
}
