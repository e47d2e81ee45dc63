package play_test

import (
	"flag"
	"fmt"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/play"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/suitetest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var crossingHistories = flag.Int("crossing", 2500, "how many random histories across all rules versions are compared with the naive model")

var crossingOutcomes = map[string]string{
	"ItemRegister":   "recorded UNKNOWN_FIELD MISSING_FIELD INVALID_FIELD MASS_MISMATCH UNWEIGHED NATURE_MISMATCH COMPOSITION_INVALID FINENESS_INVALID MATERIAL_MISMATCH",
	"Specify":        "recorded UNKNOWN_EVENT_TYPE NOT_OWNER FORM_INVALID ALREADY_KNOWN MASS_MISMATCH COUNT_INVALID NOT_PART NATURE_MISMATCH FINENESS_INVALID NON_CANONICAL",
	"Downgrade":      "recorded NOT_OWNER NOT_PART MATERIAL_MISMATCH CORRECTION_INVALID NATURE_MISMATCH TREATMENT_INVALID SET_IN_PIECE",
	"Repair":         "recorded NOT_IN_REPAIR ITEM_NOT_OUTSIDE NOT_HOLDER OFFER_OPEN",
	"Transform":      "recorded UNWEIGHED MASS_MISMATCH CONSERVATION_VIOLATED",
	"Reweigh":        "recorded UNWEIGHED DIFFERENCE_TOO_LARGE",
	"Attest":         "recorded INVALID_FIELD PAPER_MISMATCH NOT_PART NOT_HOLDER SET_IN_PIECE UNWEIGHED NOT_ISSUER CLAIM_TOO_STRONG PAPER_INVALID COUNTRY_INVALID",
	"AttestReview":   "recorded UNKNOWN_ATTESTATION NOT_ACCREDITED NOT_CONCERNED ATTESTATION_WITHDRAWN",
	"Accredit":       "recorded TWO_BODIES_REQUIRED PARTY_SUSPENDED NON_CANONICAL NOT_ISSUER",
	"AccreditRevoke": "recorded NOT_ACCREDITED NOT_ASSOCIATION NOT_CONCERNED",
	"Ruling":         "recorded NOT_ACCREDITED",
	"Recall":         "recorded TWO_BODIES_REQUIRED MISSING_FIELD INVALID_FIELD UNKNOWN_ITEM",
	"Dismiss":        "recorded TWO_BODIES_REQUIRED NOT_RECORDED",
}

// The rules and the naive model agree on histories that begin under version 1, and trade on under
// versions 2 and 3. Events of version 3 are tried from the start.
func TestCrossingHistories(t *testing.T) {
	count := *crossingHistories
	if !suitetest.Long() {
		count = min(count, 100)
	}
	search(t, count, play.Version3, (*mixed).cross, crossingOutcomes)
}

func (h *mixed) cross() {
	for _, next := range []func(){h.reachVersion2, h.reachVersion3} {
		for range h.IntN(8) {
			h.trade()
		}
		next()
	}
	for range 40 + h.IntN(40) {
		if h.err != nil {
			return
		}
		if h.chance(4) {
			pick(h, h.wait, h.proposeMembers, h.carry)()
		} else {
			h.trade()
		}
		for _, m := range h.world.Ledger.Matters {
			h.equal("unsound piece", soundPiece(h.world.Ledger, m), nil)
		}
	}
}

func (h *mixed) reachVersion3() {
	for h.twin.version < 3 && h.err == nil {
		switch {
		case h.twin.nextRules != nil:
			h.activate()
		case h.twin.adopted != nil:
			h.handOver()
		case len(h.twin.proposals) > 0:
			h.carry()
		default:
			h.send(h.association(), &custodyv1.MembersPropose{Rules: ledgertest.Activation(3).GetActivate()})
		}
	}
}

// soundPiece checks that origins account for exactly the weighed mass of each line, and that unknown
// parts have room within a gross mass.
func soundPiece(l *play.Ledger, m rules.Matter) error {
	least, open := uint64(0), m.Incomplete
	for _, line := range m.Bill {
		book := line.Mass
		if line.Unweighed() {
			book = 0
		}
		if line.Book() != book || len(line.Origin) == 0 {
			return fmt.Errorf("a line of %d micrograms has origins for %d", line.Mass, line.Book())
		}
		least, open = least+max(line.Mass, 1), open || line.Mass == 0
	}
	for _, id := range m.Children {
		if child := l.Items[id]; child.Within == m.Item {
			least, open = least+max(l.Matters[id].Mass, 1), open || l.Matters[id].Mass == 0
		}
	}
	switch {
	case l.Items[m.Item].Status != rules.Live:
	case m.Mass == 0 && !open:
		return fmt.Errorf("item %s has no mass, and nothing in it is unknown", m.Item)
	case m.Mass != 0 && open && least > m.Mass:
		return fmt.Errorf("item %s weighs %d micrograms, its parts at least %d", m.Item, m.Mass, least)
	}
	return nil
}
