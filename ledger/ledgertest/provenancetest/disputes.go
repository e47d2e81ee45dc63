package provenancetest

import (
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Decide records a party's dispute and the ruling on it, whose id it returns. disputed is an event id, or nil.
func (w *World) Decide(item ledger.ItemID, by *Party, ground custodyv1.DisputeGround, disputed []byte, outcome custodyv1.RulingOutcome) ledger.EventID {
	w.Helper()
	dispute := w.Do(by, &custodyv1.Dispute{Item: item[:], Ground: ground, Event: disputed})
	ruling := &custodyv1.Ruling{Item: item[:], Dispute: dispute[:], Outcome: outcome}
	if outcome == custodyv1.RulingOutcome_RULING_OUTCOME_SETTLED {
		return w.Do(by, ruling)
	}
	second := w.Associations[1]
	ruling.Second = second.ID[:]
	return w.Do(w.Associations[0], ruling, second.Key)
}

// Disputes records disputes and what follows them. After each step it calls check with an item and the ground of the
// upheld dispute that must count against it, or 0.
func (w *World) Disputes(check func(step string, item ledger.ItemID, want custodyv1.DisputeGround)) {
	const (
		title     = custodyv1.DisputeGround_DISPUTE_GROUND_TITLE
		custody   = custodyv1.DisputeGround_DISPUTE_GROUND_CUSTODY
		origin    = custodyv1.DisputeGround_DISPUTE_GROUND_ORIGIN
		upheld    = custodyv1.RulingOutcome_RULING_OUTCOME_UPHELD
		dismissed = custodyv1.RulingOutcome_RULING_OUTCOME_DISMISSED
		sale      = custodyv1.Mode_MODE_SALE
	)
	vendor, shop, third := w.Admit(custodyv1.Role_ROLE_MINER, "BW"), w.Admit(custodyv1.Role_ROLE_RETAILER, "BE"), w.Admit(custodyv1.Role_ROLE_RETAILER, "FR")
	sold := func() ledger.ItemID {
		item := w.Make(vendor, Rough(Mined(2*Carat, "BW")))[0]
		w.Pass(item, vendor, shop, sale)
		return item
	}

	item := sold()
	w.Decide(item, vendor, title, nil, dismissed)
	check("dismissed", item, 0)
	w.Decide(item, vendor, title, nil, upheld)
	check("upheld", item, title)
	w.Decide(item, shop, title, nil, dismissed)
	w.Pass(item, shop, third, sale)
	check("sold to a third party, after another dispute", item, title)
	parts := w.Make(third, w.Change(custodyv1.Process_PROCESS_SPLIT, []ledger.ItemID{item}, RoughOutput(Carat), RoughOutput(Carat)))
	w.Pass(parts[0], third, vendor, sale)
	w.Pass(parts[0], vendor, shop, sale)
	check("a part that went through the winner", parts[0], 0)
	check("the other part", parts[1], title)

	item = sold()
	w.Decide(item, vendor, title, nil, upheld)
	w.Decide(item, vendor, title, nil, custodyv1.RulingOutcome_RULING_OUTCOME_SETTLED)
	check("settled by the winner", item, 0)
	w.Decide(item, shop, title, nil, upheld)
	check("won by the owner", item, 0)
	w.Decide(item, vendor, custody, nil, upheld)
	check("custody", item, custody)
	w.Pass(item, shop, vendor, sale)
	check("custody is back", item, 0)

	item = sold()
	ruling := w.Decide(item, vendor, origin, nil, upheld)
	w.Pass(item, shop, vendor, sale)
	w.Pass(item, vendor, third, sale)
	w.Decide(item, third, origin, ruling[:], dismissed)
	check("origin, after a handover and a lost appeal", item, origin)
	w.Decide(item, third, origin, ruling[:], upheld)
	check("overturned", item, 0)

	ring, jeweler := w.Ring()
	stone := w.Matter(ring).Children[0]
	ruling = w.Decide(stone, w.Associations[0], title, nil, upheld)
	check("the ring around a stone", ring, title)
	w.Decide(ring, jeweler, title, ruling[:], upheld)
	check("overturned for the ring", ring, 0)
}
