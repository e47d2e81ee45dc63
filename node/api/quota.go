package api

import (
	"context"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/api/access"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// These limits bound what one business adds to the history of one item, which summaries of other goods may have to
// replay. They are no rules of the ledger: only the node that receives a write applies them, and writes that are still
// in flight are not counted.
const (
	// strangersPaperworkMax is for a business that has never owned or held the item.
	strangersPaperworkMax = 100
	paperworkMax          = 1_000
	// handlingMax is higher, because each sale of a part of a large lot takes an offer.
	handlingMax = 10_000

	// shortHistory is an estimated number of entries below which a history cannot have paperworkMax entries, except
	// with a chance of less than one in a trillion.
	shortHistory = 224
)

// activity is a class of events that share a limit.
type activity uint8

const (
	// unlimited events end the item, or end something that a limited event began. So a business at its limit can still
	// withdraw its documents and offers, take goods back, and split a lot.
	unlimited activity = iota
	paperwork
	handling
)

func activityOf(event *ledger.Event) activity {
	switch body := event.Body.(type) {
	case *custodyv1.Attest, *custodyv1.AttestReview, *custodyv1.Correct, *custodyv1.Amend, *custodyv1.Specify,
		*custodyv1.Downgrade, *custodyv1.Dispute, *custodyv1.Ruling:
		return paperwork
	case *custodyv1.Offer, *custodyv1.Release, *custodyv1.Share, *custodyv1.BorderCross, *custodyv1.Reweigh:
		return handling
	case *custodyv1.Repair:
		if !body.HandBack {
			return handling
		}
	case *custodyv1.Incident:
		switch body.Kind {
		case custodyv1.IncidentKind_INCIDENT_KIND_LOST, custodyv1.IncidentKind_INCIDENT_KIND_STOLEN, custodyv1.IncidentKind_INCIDENT_KIND_DAMAGED:
			return handling
		}
	case *custodyv1.Transform:
		switch body.Process {
		case custodyv1.Process_PROCESS_TREAT, custodyv1.Process_PROCESS_ASSEMBLE, custodyv1.Process_PROCESS_REWORK:
			return handling
		}
	}
	return unlimited
}

// limitFloods refuses a write that would take a business beyond one of the limits above.
func (s *ledgerService) limitFloods(ctx context.Context, events []*ledger.Event) *fault {
	if !slices.ContainsFunc(events, func(event *ledger.Event) bool { return activityOf(event) != unlimited }) {
		return nil
	}
	snapshot, err := reader{s.backend}.atLeast(ctx, 1, "") // what this node has, without asking the leader
	if err != nil {
		return nil // a node that cannot read may still pass writes on
	}
	defer snapshot.Close()
	check := floodCheck{snapshot, &s.tallies, map[quota]int{}}
	for at, event := range events {
		if activityOf(event) == unlimited {
			continue
		}
		for _, id := range event.Names() {
			refusal, err := check.add(event, id)
			if err != nil {
				s.config.Logger.Warn("could not count a party's entries on an item", "error", err)
			} else if refusal != "" {
				f := invalid(ledger.TooLarge, "item", refusal)
				f.event = at
				return f
			}
		}
	}
	return nil
}

// floodCheck checks the events of one write in their order.
type floodCheck struct {
	snapshot *store.Snapshot
	tallies  *tallies
	added    map[quota]int // by the write's earlier events
}

// add counts an event on one of its items. If the event is beyond a limit, add returns the text of the refusal.
func (c floodCheck) add(event *ledger.Event, id ledger.ItemID) (refusal string, err error) {
	item, exists := c.snapshot.Item(id)
	if !exists {
		return "", nil
	}
	own := quota{id, event.Party, activityOf(event)}
	added := c.added[own]
	c.added[own]++

	// Most writes end here, without a look at any entry.
	mayBeStranger := own.activity == paperwork && !access.Has(c.snapshot, event.Party, item)
	if !mayBeStranger {
		if entries, err := c.snapshot.EstimateItemEntries(item, shortHistory); err != nil || entries+added < shortHistory {
			return "", err
		}
	}
	party, _ := c.snapshot.Party(event.Party)
	if _, isDuplicate := c.snapshot.EventIndex(event.ID); party.Association || isDuplicate {
		return "", nil
	}

	count, isCounted, err := c.tallies.of(id).count(c.snapshot, event)
	count += added
	switch {
	case err != nil || !isCounted:
		c.added[own]--
		return "", err
	case own.activity == handling && count >= handlingMax:
		return fmt.Sprintf("you have offered, released, weighed or otherwise handled item %s %d times, which is the limit; "+
			"split the item and go on with the new items, or ask your association", id, handlingMax), nil
	case own.activity == paperwork && count >= paperworkMax:
		return fmt.Sprintf("you have filed %d documents and corrections on item %s, which is the limit; "+
			"file each further document on the part that it is about, or ask your association", paperworkMax, id), nil
	case mayBeStranger && count >= strangersPaperworkMax:
		if hadItem, err := c.hasHad(event.Party, item); err != nil || hadItem {
			return "", err
		}
		return fmt.Sprintf("you have never owned or held item %s, and have filed %d documents and other statements on it, "+
			"which is the limit; ask its owner or your association", id, strangersPaperworkMax), nil
	}
	return "", nil
}

// hasHad reports whether a party has ever owned or held an item.
func (c floodCheck) hasHad(party ledger.PartyID, item rules.Item) (bool, error) {
	standings, err := access.Direct(new(access.Cache).Past(c.snapshot), party, item)
	return slices.ContainsFunc(standings, func(s access.Standing) bool {
		return s.Relation != access.Buyer && s.Relation != access.Borrower // an offer alone gives nobody the goods
	}), err
}
