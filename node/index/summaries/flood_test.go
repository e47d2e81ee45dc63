package summaries

import (
	"bytes"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func copyOfReport(id ledger.ItemID, number string, countries ...string) *custodyv1.Attest {
	report := pt.OriginReport(id, number, countries...)
	report.Own, report.Issuer = false, "Lab One"
	report.Claims[0].Level = custodyv1.Evidence_EVIDENCE_DOCUMENTED
	return report
}

// flood has the rival file documents on an item, and withdraw every hundredth.
func (w *world) flood(id ledger.ItemID, documents int) {
	for n := range documents {
		filed := w.Do(w.rival, w.Declaration(id, 0, "RU"))
		if n%100 == 0 {
			reason := custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_FORGED
			w.Do(w.rival, &custodyv1.AttestWithdraw{Item: id[:], Attestation: filed[:], Reason: reason})
		}
	}
}

// replayed returns the body of version 2 that a node signs, and the number of events that it replays for that.
func (w *world) replayed(subject signed.Subject) (body *signed.Summary, events int) {
	w.read(func(s Source, _ *provenance.Graph) {
		s.Head.Version = signed.Version2
		body = must(signed.Parse(must(s.Payloads(w.Context(), []signed.Subject{subject}))[0]))
		events = len(must(must(s.selectEntries(w.Context(), []signed.Subject{subject})).graph(w.Context(), s.edition())).Events)
	})
	return body, events
}

func TestAFloodOnAParentLotChangesNoSummary(t *testing.T) {
	suitetest.NeedLong(t)
	suitetest.SkipUnderRace(t)
	w := newWorld(t)
	lot := w.Make(w.seller, pt.Rough(pt.Unknown(50*pt.Carat)))[0]
	_, bought := w.sellPart(lot, w.buyer, 10*pt.Carat)
	before, replayedBefore := w.replayed(w.now(bought))

	w.flood(lot, 70_000)
	after, replayedAfter := w.replayed(w.now(bought))
	if text(after.Body) != text(before.Body) || replayedAfter > replayedBefore {
		t.Errorf("%d events give %s\nbefore the flood, %d gave %s", replayedAfter, text(after.Body), replayedBefore, text(before.Body))
	}

	// These entries link to the flood. The first recorder answers when it has none of the lot left.
	w.Pass(lot, w.seller, w.Admit(custodyv1.Role_ROLE_DEALER, "IN"), sale)
	w.Do(w.seller, w.Declaration(lot, 0, "CA"))
	answered, replayedLast := w.replayed(w.now(bought))
	if o := answered.Body.Parts[0].Origins[0]; o.Countries != "CA" || !o.Late || replayedLast > replayedBefore+10 {
		t.Errorf("after a late answer, %d events give the origin %s", replayedLast, text(o))
	}
}

func TestAFloodOnGoodsThatJoinTheParentLaterIsNotReplayed(t *testing.T) {
	w := newWorld(t)
	lot, other := w.parcel("CA"), w.parcel("CA")
	_, bought := w.sellPart(lot, w.buyer, 10*pt.Carat)
	w.flood(other, 200)
	w.Make(w.seller, w.Change(custodyv1.Process_PROCESS_MERGE, []ledger.ItemID{lot, other}, pt.RoughOutput(90*pt.Carat)))
	if _, replayed := w.replayed(w.now(bought)); replayed > 20 {
		t.Errorf("%d events were replayed", replayed)
	}
}

func TestAStrangersDocumentCountsOnceConfirmed(t *testing.T) {
	w := newWorld(t)
	lab := w.Admit(custodyv1.Role_ROLE_LABORATORY, "CH")
	w.Accredit(lab, "Lab One", custodyv1.DocumentKind_DOCUMENT_KIND_ORIGIN_REPORT)
	stone := w.Make(w.seller, pt.Emerald(pt.Mined(pt.Carat, "CO")))[0]
	filed := w.Do(w.rival, copyOfReport(stone, "1001", "ZM"))
	w.flood(stone, 3)
	w.want(w.of(stone))
	w.Do(lab, &custodyv1.AttestReview{Item: stone[:], Attestation: filed[:], Outcome: custodyv1.ReviewOutcome_REVIEW_OUTCOME_CONFIRMED})
	if !w.of(stone).Parts[0].Origins[0].Disputed {
		t.Error("the confirmed report does not count")
	}
}

// Nodes of older releases replay strangers' documents, and must sign the same bytes.
func TestFloodedHistoriesEqualTheWholeLog(t *testing.T) {
	suitetest.NeedLong(t)
	for seed := range suitetest.Size[uint64](2, 12) {
		h := pt.NewHistoryVersion4(t, seed)
		rival := h.Admit(custodyv1.Role_ROLE_DEALER, "AE")
		for range 6 {
			h.Steps(15)
			for _, item := range h.Graph().Items {
				h.Try(rival, h.Declaration(item.ID, 0, "RU"))
			}
		}
		withSource(t, h.Genesis, h.ID, h.Entries(), len(h.Entries()), func(s Source, _ *provenance.Graph) {
			for s.Head.Version = signed.Version; s.Head.Version <= signed.VersionNewest; s.Head.Version++ {
				whole := wholeGraph(s)
				for _, subject := range subjectsOf(whole) {
					if !bytes.Equal(must(s.Payloads(t.Context(), []signed.Subject{subject}))[0], must(signed.Compute(whole, s.Head.Root, subject))) {
						t.Fatalf("seed %d, version %d: %+v differs from the whole log", seed, s.Head.Version, subject)
					}
				}
			}
		})
	}
}
