package play_test

import (
	"flag"
	"fmt"
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/play"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var crossingHistories = flag.Int("crossing", 2500, "how many random histories across all rules versions are compared with the naive model")

var revisionHistories = flag.Int("revisions", 300, "how many random histories of rules version 5 are compared with the naive model")

var crossingOutcomes = map[string]string{
	"ItemRegister":   "recorded UNKNOWN_FIELD MISSING_FIELD INVALID_FIELD MASS_MISMATCH UNWEIGHED NATURE_MISMATCH COMPOSITION_INVALID FINENESS_INVALID MATERIAL_MISMATCH",
	"Specify":        "recorded UNKNOWN_EVENT_TYPE NOT_OWNER FORM_INVALID ALREADY_KNOWN MASS_MISMATCH COUNT_INVALID NOT_PART NATURE_MISMATCH FINENESS_INVALID NON_CANONICAL",
	"Downgrade":      "recorded NOT_OWNER NOT_PART MATERIAL_MISMATCH CORRECTION_INVALID NATURE_MISMATCH TREATMENT_INVALID SET_IN_PIECE",
	"Repair":         "recorded NOT_IN_REPAIR ITEM_NOT_OUTSIDE NOT_HOLDER OFFER_OPEN",
	"Transform":      "recorded UNWEIGHED MASS_MISMATCH CONSERVATION_VIOLATED PORTION_INVALID LOSS_TOO_LARGE NOT_PART",
	"Amend":          "recorded UNKNOWN_EVENT_TYPE BUILT_ON NOT_OWNER ITEM_OUTSIDE OFFER_OPEN SET_IN_PIECE ITEM_STOLEN ITEM_HELD ITEM_DISPUTED",
	"Reenter":        "recorded UNKNOWN_FIELD INVALID_FIELD GOODS_HAD_LEFT NOT_RELEASER",
	"Reweigh":        "recorded UNWEIGHED DIFFERENCE_TOO_LARGE",
	"Attest":         "recorded TOO_LARGE INVALID_FIELD PAPER_MISMATCH NOT_PART NOT_HOLDER SET_IN_PIECE UNWEIGHED NOT_ISSUER CLAIM_TOO_STRONG PAPER_INVALID COUNTRY_INVALID",
	"AttestReview":   "recorded UNKNOWN_ATTESTATION NOT_ACCREDITED NOT_CONCERNED ATTESTATION_WITHDRAWN",
	"Accredit":       "recorded TWO_BODIES_REQUIRED PARTY_SUSPENDED NON_CANONICAL NOT_ISSUER",
	"AccreditRevoke": "recorded NOT_ACCREDITED NOT_ASSOCIATION NOT_CONCERNED",
	"Ruling":         "recorded NOT_ACCREDITED",
	"Recall":         "recorded TWO_BODIES_REQUIRED MISSING_FIELD INVALID_FIELD UNKNOWN_ITEM",
	"Dismiss":        "recorded TWO_BODIES_REQUIRED NOT_RECORDED",
}

// The rules and the naive model agree on histories that begin under version 1, and trade on under
// versions 2, 3 and 4. Events of all versions are tried from the start.
func TestCrossingHistories(t *testing.T) {
	suitetest.NeedLong(t)
	search(t, suitetest.Size(400, *crossingHistories), play.Version4, (*mixed).cross, crossingOutcomes)
}

var revisionOutcomes = map[string]string{
	"Restatement": "recorded UNKNOWN_FIELD NOT_OWNER OFFER_OPEN SET_IN_PIECE ITEM_STOLEN ITEM_HELD ITEM_DISPUTED " +
		"ITEM_CONSUMED FORM_INVALID MASS_MISMATCH NOT_PART NON_CANONICAL MISSING_FIELD",
	"Undo": "recorded BUILT_ON INVALID_FIELD NOT_OWNER",
}

// The rules and the naive model agree on restatements and undos, also of goods from before version 5.
func TestRevisionHistories(t *testing.T) {
	suitetest.NeedLong(t)
	search(t, suitetest.Size(100, *revisionHistories), play.Version5, (*mixed).revise, revisionOutcomes)
}

func (h *mixed) revise() {
	h.reachVersion2()
	h.reachVersion(3)
	h.reachVersion(4)
	underVersion4 := h.IntN(20)
	for step := 0; step < 100 && h.err == nil; step++ {
		if step == underVersion4 {
			h.reachVersion(5)
		}
		h.trade()
		for _, m := range h.world.Ledger.Matters {
			h.equal("unsound piece", soundPiece(h.world.Ledger, m), nil)
		}
	}
}

func (h *mixed) cross() {
	for _, next := range []func(){h.reachVersion2, func() { h.reachVersion(3) }} {
		for range h.IntN(8) {
			h.trade()
		}
		next()
	}
	steps := 40 + h.IntN(40)
	underVersion3 := h.IntN(40)
	for step := range steps {
		if step == underVersion3 {
			h.reachVersion(4)
			h.seen[fmt.Sprint("histories that reach version ", h.twin.version)]++
		}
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

// reachVersion votes for a version. It gives up after a while, since random proposals can block the vote.
func (h *mixed) reachVersion(version uint32) {
	for tries := 0; h.twin.version < version && h.err == nil && tries < 40; tries++ {
		switch {
		case proto.Equal(h.twin.nextRules, ledgertest.Activation(version).GetActivate()):
			h.activate()
		case h.twin.adopted != nil:
			h.handOver()
		case len(h.twin.proposals) > 0:
			h.carry()
		default:
			h.send(h.association(), &custodyv1.MembersPropose{Rules: ledgertest.Activation(version).GetActivate()})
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
