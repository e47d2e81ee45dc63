package rules

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// downgrade corrects stones or pearls towards the less valuable. Nobody loses by believing
// that, so it needs no evidence and no countersignature.
func (j *judge) downgrade(body *custodyv1.Downgrade) *ledger.Rejection {
	item, rejection := j.downgradedItem()
	if rejection != nil {
		return rejection
	}
	target := item
	if body.Part != nil {
		if target, rejection = j.itemAt(j.event.Items[1]); rejection != nil {
			return rejection
		}
		if rejection := isPart(target, item, "downgrade.part"); rejection != nil {
			return rejection
		}
	}
	m := j.matter(target.ID)
	goods := &m
	switch {
	case int(body.BillLine) > len(m.Bill):
		return noSuchLine("downgrade.bill_line", body.BillLine, m)
	case body.BillLine != 0:
		m.Bill = slices.Clone(m.Bill)
		goods = &m.Bill[body.BillLine-1]
	}
	if rejection := downgradeGoods(goods, body); rejection != nil {
		rejection.Field = "downgrade." + rejection.Field
		return rejection
	}
	j.state.putMatter(m)
	j.put(item)
	if body.Part != nil {
		j.put(target)
	}
	return nil
}

// downgradedItem is like ownItem. From rules version 4 on, the seller speaks for an owner outside, who has no key.
func (j *judge) downgradedItem() (Item, *ledger.Rejection) {
	if item, rejection := j.soldItem(); rejection == nil && j.version >= ledger.RulesVersion4 {
		return item, free(item, change)
	}
	return j.ownItem()
}

func downgradeGoods(m *Matter, body *custodyv1.Downgrade) *ledger.Rejection {
	switch {
	case m.Material != diamond && m.Material != gem && m.Material != pearl:
		return ledger.RejectField(ledger.MaterialMismatch, "item", "only stones and pearls are downgraded; in a piece, name the line or the part")
	case body.Nature == 0 && body.Treatments == nil:
		return ledger.RejectField(ledger.CorrectionInvalid, "nature", "nothing is corrected")
	}
	if body.Nature != 0 {
		if rejection := downgradeNature(m, body.Nature); rejection != nil {
			return rejection
		}
	}
	if body.Treatments == nil {
		return nil
	}
	return addTreatments(m, body.Treatments)
}

// downgradeNature also drops what cannot hold for the new nature: a mine, and the code for untreated.
func downgradeNature(m *Matter, nature custodyv1.Nature) *ledger.Rejection {
	const natural = custodyv1.Nature_NATURE_NATURAL
	if m.Nature != natural || nature == natural {
		return ledger.RejectField(ledger.CorrectionInvalid, "nature", "only goods recorded as natural are corrected, to something less valuable")
	}
	m.Nature = nature
	switch nature {
	case custodyv1.Nature_NATURE_COMPOSITE:
	case custodyv1.Nature_NATURE_LAB_GROWN:
		m.Origin = []Component{{Source{Kind: custodyv1.OriginKind_ORIGIN_KIND_LAB_GROWN}, m.Book()}}
	default:
		m.Origin = []Component{{Source{Kind: custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN}, m.Book()}}
	}
	if nature != custodyv1.Nature_NATURE_CULTURED && slices.Equal(m.Treatments, []string{untreated}) {
		m.Treatments, m.TreatedBy = nil, 0
	}
	return checkNature(*m)
}
