package api_test

import (
	"slices"
	"testing"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestLinkTellsOfADisputeUpheldAfterTheSale(t *testing.T) {
	m := newMarket(t)
	item := m.register("stone", "maker")
	m.pass("stone", "maker", "buyer", sale)
	key := m.KeyOf(m.parties["maker"].Party())
	want := func(step string, alerts ...string) {
		if _, got := m.follow(t, "stone", key); !slices.Equal(got, alerts) {
			t.Errorf("%s: alerts %q, want %q", step, got, alerts)
		}
	}
	body := &custodyv1.Dispute{Item: item[:], Ground: custodyv1.DisputeGround_DISPUTE_GROUND_TITLE}
	dispute := m.do("maker", &custodyv1.Event{Body: &custodyv1.Event_Dispute{Dispute: body}}).Event
	want("open", "dispute-open")
	m.Rule(item, dispute, custodyv1.RulingOutcome_RULING_OUTCOME_UPHELD)
	want("upheld", "dispute-upheld")
	m.pass("stone", "buyer", "last", sale)
	want("sold on", "dispute-upheld")
	key = m.KeyOf(m.parties["buyer"].Party()) // its record has the ruling
	want("in the record", "dispute-upheld")
}
