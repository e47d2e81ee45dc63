package summaries

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// twoBuyers returns the parts of one lot that the buyer and the rival have bought.
func (w *lateWorld) twoBuyers() (buyers, rivals ledger.ItemID) {
	lot, buyers := w.sold("BW")
	_, rivals = w.sellPart(lot, w.rival, 10*pt.Carat)
	return buyers, rivals
}

// copyFinding has the rival file a copy of a screening that finds laboratory-grown stones.
func (w *lateWorld) copyFinding(id ledger.ItemID) ledger.EventID {
	screening := pt.Screening(id, fmt.Sprint("S", w.Now), 3)
	screening.Own, screening.Issuer = false, "Example Laboratory"
	for _, claim := range screening.Claims {
		claim.Level = custodyv1.Evidence_EVIDENCE_DOCUMENTED
	}
	return w.Do(w.rival, screening)
}

func (w *lateWorld) confirm(id ledger.ItemID, copied ledger.EventID) {
	w.Do(w.lab, &custodyv1.AttestReview{Item: id[:], Attestation: copied[:], Outcome: custodyv1.ReviewOutcome_REVIEW_OUTCOME_CONFIRMED})
}

// wantOnCertificate checks whether the concerns that a certificate tells of some goods have a text.
func (w *lateWorld) wantOnCertificate(version uint8, id ledger.ItemID, phrase string, want bool) {
	w.Helper()
	told := telling.WithoutParcelFindings(w.inVersion(version, w.now(id)))
	paper := text(telling.ConcernsIn(told, told.Concerns.Public()))
	if strings.Contains(paper, phrase) != want {
		w.Errorf("version %d: want %q on the certificate: %t\n%s", version, phrase, want, paper)
	}
}

func TestOnlyAConfirmedFindingOnOtherGoodsReachesTheCertificate(t *testing.T) {
	t.Parallel()
	w := newRevisionWorld(t)
	part, rivals := w.twoBuyers()
	copied := w.copyFinding(rivals)
	w.want(w.inVersion(signed.Version4, w.now(part)), "note nature-found")
	w.wantOnCertificate(signed.Version4, part, "same parcel", false)

	w.confirm(rivals, copied)
	w.wantOnCertificate(signed.Version4, part, "same parcel", true)
	w.wantOnCertificate(signed.Version4, part, "nobody has checked", false)
	w.wantOnCertificate(signed.Version3, part, "same parcel", true)
	if !slices.Contains(w.changedByLastEntry(w.buyer), part) {
		t.Error("the confirmation does not announce the buyer's part")
	}

	w.Do(w.Associations[0], &custodyv1.AccreditRevoke{Party: w.lab.ID[:], ForCause: true})
	w.wantOnCertificate(signed.Version4, part, "laboratory-grown", false)
	if !slices.Contains(w.changedByLastEntry(w.buyer), part) {
		t.Error("the revocation does not announce the buyer's part")
	}
}

func TestUncheckedCopiesCrowdOutNoConfirmedFinding(t *testing.T) {
	t.Parallel()
	w := newRevisionWorld(t)
	part, rivals := w.twoBuyers()
	for range 65 {
		w.answer(w.rival, rivals, "RU")
	}
	w.finds(rivals)
	w.want(w.inVersion(signed.Version4, w.now(part)), "note nature-found", "note origin-found")
	w.wantOnCertificate(signed.Version4, part, "laboratory-grown", true)
	w.wantOnCertificate(signed.Version4, part, "Russia", false)
}
