package epcis

import (
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// convertVersion3 makes the EPCIS events of the bodies that rules version 3 adds.
func (c *change) convertVersion3() {
	switch body := c.Event.Body.(type) {
	case *custodyv1.Specify:
		e := c.single("").transferred(c)
		e.Statement = render(body, "item")
		c.weighed(e, 0, body.Mass)
	case *custodyv1.Downgrade:
		c.about("", c.Named[len(c.Named)-1]).Statement = render(body, "item")
	case *custodyv1.Repair:
		when := whenTakenIn
		if body.HandBack {
			when = whenHandedBack
		}
		c.single(when).transferred(c).transaction(scheme+"btt:repair", eventURI(c.ID)).Statement = render(body, "item")
	case *custodyv1.AttestReview:
		c.review(body)
	case *custodyv1.Recall:
		if len(body.Item) > 0 {
			c.single(whenItem).transaction(scheme+"btt:warning", eventURI(c.ID)).Statement = render(body, "item")
		}
	case *custodyv1.Dismiss:
		if len(body.Item) > 0 {
			c.single(whenItem).transaction(scheme+"btt:warning", eventURI(ledger.EventID(body.Event))).Statement = render(body, "item")
		}
	}
}

// about begins an event about the named item, or about a part that is set in it.
func (c *change) about(when string, subject *provenance.Item) *Event {
	return c.emit(when).goods(c.whole(c.now, subject)...).transferred(c)
}

func (c *change) review(body *custodyv1.AttestReview) {
	when := whenConfirmed
	if body.Outcome == custodyv1.ReviewOutcome_REVIEW_OUTCOME_DENIED {
		when = whenDenied
	}
	a := c.x.graph.Attestation(ledger.EventID(body.Attestation))
	e := c.about(when, a.About)
	e.transaction(transactionType(a.Attest.Kind), paperURI(a.Attest, a.Party, a.ID))
	e.Statement = render(body, "item")
}

// accreditationAttributes returns the master data of an accreditation, which may be nil.
func accreditationAttributes(a *rules.Accreditation) (list []attribute) {
	switch {
	case a == nil:
		return nil
	case a.ForCause:
		return []attribute{{Namespace + "accreditationRevoked", "FOR_CAUSE"}}
	case a.Revoked != 0:
		return []attribute{{Namespace + "accreditationRevoked", "WITHOUT_CAUSE"}}
	}
	list = append(list, attribute{cbvAttribute + "name", a.Name})
	for _, id := range a.Associations {
		list = append(list, attribute{Namespace + "accreditedBy", partyURI(id)})
	}
	for _, kind := range a.Kinds {
		list = append(list, attribute{Namespace + "accreditedFor", enumText(kind)})
	}
	return list
}

// addMass adds a mass or, for 0, that it is unknown.
func (o *object) addMass(micrograms uint64) {
	if micrograms == 0 {
		o.add("massUnknown", true)
		return
	}
	o.add("micrograms", micrograms)
}
