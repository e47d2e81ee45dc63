package check

import (
	"crypto/sha256"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	listsField    = "Advisory file"
	documentField = "Were you given a document"
)

func testAdvisories(t *testing.T, b *browsertest.Browser) {
	w := pt.New(t)
	ring, _ := w.Ring()
	file, report := w.Bundle(ring, w.Matter(ring).Children[0])
	certificate := must(provenance.OfBundle(report)).Item(ring).Papers()[0].ID
	b.Show(Offline(w.ID))
	b.Choose("Proof file", "ring.custody", file)
	b.Hides("Verified record")

	empty, lists := w.Advise(report, ring)
	b.Choose(listsField, "ring.advisories", empty)
	b.Shows("Verified record", "complete up to", "does not confirm its origin", "No accredited laboratory")
	b.Choose(documentField, "kimberley.pdf", []byte("BW0017"))
	b.Shows("On record.", "Kimberley certificate BW0017")
	b.Choose(documentField, "other.pdf", []byte("BW0018"))
	b.Shows("Not on record.")

	other := w.Make(w.Admit(custodyv1.Role_ROLE_MINER, "BW"), pt.Rough(pt.Mined(pt.Carat, "BW")))[0]
	_, otherReport := w.Bundle(other)
	foreign, _ := w.Advise(otherReport, other)
	b.Choose(listsField, "other.advisories", foreign)
	b.Shows("it is for other goods", "does not fit")
	b.Hides("add the advisory file")

	short := lists[ring]
	short.Signatures = short.Signatures[:1]
	b.Choose(listsField, "short.advisories", must(advisory.Lists{ring: short}.Encode()))
	b.Shows("was left out", "too few associations")
	b.Hides("Verified record")

	related, _ := w.Advise(report, ring, advisory.Advisory{Kind: advisory.Contrary, Scope: advisory.Related, Finding: advisory.Nature, Detail: "lab_grown"})
	b.Choose(listsField, "related.advisories", related)
	b.Shows("Verified record", "For other goods from the same parcel")

	forged, lists := w.Advise(report, ring, advisory.Advisory{Kind: advisory.Withdrawn, Scope: advisory.Own, Finding: advisory.Forged, Document: certificate})
	b.Choose(listsField, "forged.advisories", forged)
	b.Shows("Forged document", "a Kimberley certificate was withdrawn as forged.", "the trade association a.example.org", "may be an earlier supplier",
		"mined in Botswana, according to the seller")
	b.Choose(documentField, "kimberley.pdf", []byte("BW0017"))
	b.Shows("On record, but discredited")
	b.Hides("Verified")
	b.Inspect("check-withdrawn")

	emptied := lists[ring]
	emptied.Advisories = nil
	b.Choose(listsField, "emptied.advisories", must(advisory.Lists{ring: emptied}.Encode()))
	b.Shows("was left out")
	b.Hides("Verified record")
}

func testAdvisoryTexts(t *testing.T, b *browsertest.Browser) {
	var all []advisory.Advisory
	for _, a := range []advisory.Advisory{
		{Kind: advisory.Withdrawn, Finding: advisory.Forged}, {Kind: advisory.Withdrawn, Finding: advisory.Mistake},
		{Kind: advisory.Withdrawn, Finding: advisory.Retracted}, {Kind: advisory.Denied}, {Kind: advisory.IssuerRevoked},
		{Kind: advisory.Contrary, Finding: advisory.Origin, Detail: "RU TH"}, {Kind: advisory.Contrary, Finding: advisory.Origin, Detail: "by_product"},
		{Kind: advisory.Contrary, Finding: advisory.Nature, Detail: "lab_grown"}, {Kind: advisory.Contrary, Finding: advisory.Producer, Detail: "A_B"},
		{Kind: advisory.Recalled, Finding: advisory.Theft, Detail: "item"}, {Kind: advisory.Recalled, Finding: advisory.Forgery, Detail: "document"},
		{Kind: advisory.Recalled, Finding: advisory.Sanctions, Detail: "Example Mining"}, {Kind: advisory.StolenNumber, Detail: "GIA 1"},
		{Kind: advisory.Withdrawn, Finding: advisory.File}, {Kind: advisory.Denied, Finding: advisory.File}, {Kind: advisory.Denied, Finding: advisory.Number},
		{Kind: advisory.Reused, Finding: advisory.Quantity}, {Kind: advisory.Reused, Finding: advisory.File}, {Kind: advisory.Reused, Finding: advisory.Number},
	} {
		for a.Scope = advisory.Own; a.Scope <= advisory.BehindMelt; a.Scope++ {
			all = append(all, a)
		}
	}
	for i, got := range each[string](b, true, `a => concernText(concernOf({ advisory: { finding: '', detail: '', ...a } }))`, all) {
		if want := strings.TrimSuffix(telling.Names{InWords: true}.Advisory(all[i], nil), telling.AskAssociation); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// testWhoSaysSo follows one graded stone, and compares the page with what the other outputs print.
func testWhoSaysSo(t *testing.T, b *browsertest.Browser) {
	const grading = custodyv1.DocumentKind_DOCUMENT_KIND_GRADING_REPORT
	w := pt.NewVersion3(t)
	dealer, lab := w.Admit(custodyv1.Role_ROLE_DEALER, "BE"), w.Admit(custodyv1.Role_ROLE_LABORATORY, "US")
	w.Accredit(lab, "Other Laboratory", grading)
	goods := pt.Diamond(custodyv1.Nature_NATURE_NATURAL, pt.Mined(200_000, "CA"))
	goods.Description = &custodyv1.Description{Shape: "round", Colour: "K", Clarity: "I1"}
	stone := w.Make(dealer, goods)[0]
	shows := func(stone ledger.ItemID, texts ...string) {
		t.Helper()
		file, report := w.Bundle(stone)
		item := must(provenance.OfBundle(report)).Item(stone)
		b.Show(Offline(w.ID))
		b.Choose("Proof file", "stone.custody", file)
		b.Shows(append(texts, telling.Gradings(item)...)...)
		b.Shows(telling.Sentences(summary.Of(item).Concerns.Adverse())...)
	}
	sum := sha256.Sum256([]byte("777"))
	filed := w.Do(dealer, &custodyv1.Attest{
		Item: stone[:], Kind: grading, Issuer: "Example Institute", Number: "777", DocumentSha256: sum[:], IssuedMs: w.Now,
		Claims: []*custodyv1.ClaimMade{{Claim: custodyv1.Claim_CLAIM_IDENTITY, Level: custodyv1.Evidence_EVIDENCE_DOCUMENTED}},
	})
	shows(stone, "Verified as far as it goes", "not checked with Example Institute", "No accredited laboratory")

	w.Do(lab, &custodyv1.AttestReview{Item: stone[:], Attestation: filed[:], Outcome: custodyv1.ReviewOutcome_REVIEW_OUTCOME_CONFIRMED})
	shows(stone, "Grades according to the seller. Number confirmed by Other Laboratory", "not by Example Institute", "does not confirm its origin")

	w.Do(dealer, &custodyv1.Correct{
		Item: w.Ref(stone), Reason: 1, Description: &custodyv1.Description{Shape: "round", Colour: "D", Clarity: "IF"},
		Origin: []*custodyv1.OriginCorrection{{Component: 1, Countries: []string{"BW", "CA"}}},
	})
	shows(stone, "with a warning", "they are not a laboratory's", "color was K, now D; clarity was I1, now IF", "it was Canada, now",
		"round diamond 1.00 ct K I1")
	b.Inspect("check-corrected")

	w.Do(lab, &custodyv1.AttestReview{Item: stone[:], Attestation: filed[:], Outcome: custodyv1.ReviewOutcome_REVIEW_OUTCOME_DENIED})
	shows(stone, "Document questioned", "is not the issuer that the copy names")

	const originReport = custodyv1.DocumentKind_DOCUMENT_KIND_ORIGIN_REPORT
	finder := w.Admit(custodyv1.Role_ROLE_LABORATORY, "CH")
	w.Accredit(finder, "Example Lab", originReport)
	emerald := w.Make(dealer, pt.Emerald(pt.Mined(pt.Carat, "CO")))[0]
	finding := w.Do(finder, pt.OriginReport(emerald, "8", "ZM"))
	disputed := "isputed: an origin report says Zambia (confirmed by Example Lab, accredited by a.example.org and b.example.org), " +
		"but the record says mined in Colombia (according to the seller)"
	shows(emerald, disputed, telling.SellerLegend)
	b.Hides("also names")
	b.Inspect("check-disputed")
	if got := telling.OriginOf(summary.Of(w.Graph().Item(emerald))); !strings.HasSuffix(got, disputed+".") {
		t.Errorf("the certificate says %q", got)
	}

	w.Do(finder, &custodyv1.AttestWithdraw{Item: emerald[:], Attestation: finding[:], Reason: 1})
	shows(emerald, "What Example Lab signed or confirmed no longer counts")
	b.Hides("No accredited laboratory", disputed)
}
