package advisories

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	grading = custodyv1.DocumentKind_DOCUMENT_KIND_GRADING_REPORT
	confirm = custodyv1.ReviewOutcome_REVIEW_OUTCOME_CONFIRMED
	deny    = custodyv1.ReviewOutcome_REVIEW_OUTCOME_DENIED
)

// labs is a trade with the laboratory that copies name as "GIA", and a rival one.
type labs struct {
	*trade
	named, rival *pt.Party
}

func newLabs(t *testing.T) *labs {
	w := &labs{trade: newTrade(pt.NewVersion3(t))}
	w.named, w.rival = w.Admit(custodyv1.Role_ROLE_LABORATORY, "US"), w.Admit(custodyv1.Role_ROLE_LABORATORY, "BE")
	w.Accredit(w.named, "Gem Institute of Anywhere", grading)
	w.Accredit(w.rival, "Rival Laboratory", grading)
	return w
}

// filing is a copy of a report on a stone of its own.
type filing struct {
	stone ledger.ItemID
	event ledger.EventID
	by    *pt.Party
}

func (w *labs) filed(by *pt.Party, issuer, number string, file byte) filing {
	stone := w.stone(by, "BW")
	return filing{stone, w.report(by, stone, issuer, number, file), by}
}

func (w *labs) review(by *pt.Party, f filing, outcome custodyv1.ReviewOutcome) ledger.EventID {
	return w.Do(by, &custodyv1.AttestReview{Item: f.stone[:], Attestation: f.event[:], Outcome: outcome})
}

func (w *labs) ownReport(lab *pt.Party, stone ledger.ItemID, file byte) {
	w.Do(lab, &custodyv1.Attest{
		Item: stone[:], Kind: grading, Own: true, Number: number, DocumentSha256: slices.Repeat([]byte{file}, 32),
		Claims: []*custodyv1.ClaimMade{{Claim: custodyv1.Claim_CLAIM_MASS, Level: custodyv1.Evidence_EVIDENCE_STATED}},
	})
}

func (w *labs) condemn(f filing) ledger.EventID {
	return w.Do(w.Associations[0], &custodyv1.AttestWithdraw{
		Item: f.stone[:], Attestation: f.event[:], Attestor: f.by.ID[:], Reason: custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_FORGED,
	})
}

func (w *labs) revoke(lab *pt.Party) {
	w.Do(w.Associations[0], &custodyv1.AccreditRevoke{Party: lab.ID[:], ForCause: true})
}

// disputedReports is a random history in which a few files and numbers are filed, reviewed and withdrawn often.
func disputedReports(t *testing.T, seed uint64) history {
	w, random := newLabs(t), rand.New(rand.NewPCG(seed, 0))
	var open []filing
	for range 30 {
		issuer := []string{"GIA", "GIA Antwerp", "Rival Laboratory"}[random.IntN(3)]
		open = append(open, w.filed(w.honest, issuer, fmt.Sprint(6200000000+random.IntN(8)), byte(1+random.IntN(12))))
		switch at, action := random.IntN(len(open)), random.IntN(12); action {
		case 0:
			w.condemn(open[at])
			open = slices.Delete(open, at, at+1)
		case 1:
			w.withdraw(w.honest, open[at].stone, open[at].event)
			open = slices.Delete(open, at, at+1)
		default:
			w.review([]*pt.Party{w.named, w.named, w.rival}[action%3], open[at], []custodyv1.ReviewOutcome{confirm, deny}[action%2])
		}
	}
	w.revoke(w.rival)
	w.filed(w.honest, "Rival Laboratory", "1", 99)
	return history{w.Genesis, w.ID, w.Entries()}
}

func TestAConfirmedClaimBeatsAnEarlierOne(t *testing.T) {
	w := newLabs(t)
	squatter := w.filed(w.other, "GIA", number, 1)
	stone := w.stone(w.honest, "BW", reportNumber)
	honest := filing{stone, w.report(w.honest, stone, "GIA", number, 2), w.honest}
	w.review(w.rival, honest, confirm)
	w.expect(stone, "own reused number")
	w.expect(squatter.stone)

	w.review(w.named, honest, confirm)
	w.incident(w.other, squatter.stone, custodyv1.IncidentKind_INCIDENT_KIND_STOLEN)
	w.expect(stone)
	w.expect(squatter.stone, "own reused number")

	w.review(w.named, squatter, confirm)
	w.expect(stone, "own stolen_number", "own reused number")
	w.expect(squatter.stone)
}

func TestOnlyTheNamedIssuersOwnReportDisplacesAClaim(t *testing.T) {
	w := newLabs(t)
	first := w.filed(w.honest, "GIA", number, 1)
	w.ownReport(w.rival, w.stone(w.other, "BW"), 1)
	w.review(w.rival, w.filed(w.other, "Rival Laboratory", "7", 1), confirm)
	w.expect(first.stone)

	genuine := w.stone(w.other, "BW", reportNumber)
	w.ownReport(w.named, genuine, 2)
	w.expect(first.stone, "own reused number")
	w.expect(genuine)
}

func TestAConfirmationLaundersNoVoidedOrigin(t *testing.T) {
	w := newLabs(t)
	w.void(w.honest, w.stone(w.honest, "RU", reportNumber))
	again := w.filed(w.honest, "GIA", number, 1)
	w.review(w.named, again, confirm)
	w.expect(again.stone, "own reused number")
}

func TestAForgedFileCountsWhereverItIsFiled(t *testing.T) {
	w := newLabs(t)
	earlier, own := w.filed(w.honest, "GIA", "1", 1), w.filed(w.other, "GIA", "2", 1)
	w.withdraw(w.other, own.stone, own.event)
	w.expect(earlier.stone)

	forged := w.filed(w.other, "GIA", "3", 1)
	withdrawal := w.condemn(forged)
	rough := w.Make(w.other, pt.Rough(pt.Mined(5*pt.Carat, "BW")))[0]
	certificate := w.Certificate(rough, "BW0001", 5*pt.Carat, "BW")
	certificate.DocumentSha256 = slices.Repeat([]byte{1}, 32)
	w.Do(w.other, certificate)
	w.expect(rough, "own withdrawn file")
	for _, cause := range w.expect(earlier.stone, "own withdrawn file") {
		w.Dismiss(cause.Item, cause.Event)
	}
	w.expect(earlier.stone)
	w.expect(rough, "own withdrawn file")
	w.Dismiss(forged.stone, withdrawal)
	w.expect(rough)
}

func TestADenialReachesLaterUnconfirmedFilings(t *testing.T) {
	w := newLabs(t)
	earlier, denied := w.filed(w.honest, "GIA", "1", 1), w.filed(w.other, "GIA", number, 1)
	w.review(w.named, denied, deny)
	w.expect(earlier.stone)
	w.expect(w.filed(w.other, "GIA Antwerp", "2", 1).stone, "own denied file", "own reused file")
	scan := w.filed(w.other, "G.I.A.", number, 2)
	w.expect(scan.stone, "own denied number")
	w.review(w.rival, scan, confirm)
	w.expect(scan.stone, "own denied number")
	w.review(w.named, scan, confirm)
	w.expect(scan.stone)
}

func TestADenialSparesGoodsThatHadTheNumberFirst(t *testing.T) {
	w := newLabs(t)
	stone := w.stone(w.honest, "BW", reportNumber)
	w.review(w.named, w.filed(w.other, "GIA", number, 1), deny)
	w.report(w.honest, stone, "GIA", number, 1)
	w.expect(stone)
}

func TestARivalLaboratoryRaisesNothing(t *testing.T) {
	w := newLabs(t)
	w.review(w.rival, w.filed(w.other, "Rival Laboratory", number, 1), deny)
	honest := w.filed(w.honest, "GIA", number, 1)
	w.review(w.rival, honest, deny)
	w.expect(honest.stone)
	w.view(func(v *View) {
		if told, _ := v.Unconfirmed(honest.stone); len(told) != 1 || told[0].Kind != advisory.Denied {
			t.Errorf("the owner is told %v", told)
		}
	})
	w.review(w.rival, honest, confirm)
	w.revoke(w.rival)
	w.expect(honest.stone)
}

func TestEveryCopyOfARevokedIssuerIsInDoubt(t *testing.T) {
	w := newLabs(t)
	unchecked, checked, denied := w.filed(w.honest, "GIA", "1", 1), w.filed(w.honest, "GIA", "2", 2), w.filed(w.honest, "GIA", "3", 3)
	w.review(w.named, checked, confirm)
	w.Dismiss(denied.stone, w.review(w.named, denied, deny))
	w.revoke(w.named)
	for _, f := range []filing{unchecked, checked, denied, w.filed(w.honest, "GIA", "4", 4)} {
		w.expect(f.stone, "own issuer_revoked")
	}
	w.Accredit(w.named, "Gem Institute of Anywhere", grading)
	w.review(w.named, checked, confirm)
	w.expect(checked.stone)
	w.expect(w.filed(w.honest, "GIA", "5", 5).stone)
	w.expect(unchecked.stone, "own issuer_revoked")
}

func TestGoodsRestOnWhoReviewedTheirCopies(t *testing.T) {
	w := newLabs(t)
	confirmed, denied := w.filed(w.honest, "GIA", "1", 1), w.filed(w.honest, "GIA", "2", 2)
	w.filed(w.honest, "GIA", "3", 3)
	w.review(w.named, confirmed, confirm)
	w.review(w.named, denied, deny)
	w.view(func(v *View) {
		reached, err := v.Trace(FromParty(w.named.ID), func(ledger.ItemID) uint64 { return ledger.NoLink })
		if err != nil || len(reached) != 2 || reached[confirmed.stone].Since == 0 || reached[denied.stone].Since != v.size-1 {
			t.Errorf("%v, %v", reached, err)
		}
	})
}
