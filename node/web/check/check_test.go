package check

import (
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestCheckPage(t *testing.T) {
	b := browsertest.New(t)
	for name, test := range map[string]func(*testing.T, *browsertest.Browser){
		"bundle vectors":    testBundleVectors,
		"signature vectors": testSignatureVectors,
		"random trade":      testRandomTrade,
		"members":           testMembers,
		"recovered":         testRecovered,
		"rule vectors":      testRuleVectors,
		"origin vectors":    testOriginVectors,
		"random origins":    testRandomOrigins,
		"concerns":          testConcerns,
		"dyed pearl":        testDyedPearl,
		"version 3":         testVersion3,
		"version 4":         testVersion4,
		"version 5":         testVersion5,
		"makers":            testMakers,
		"listed goods":      testListedGoods,
		"listed names":      testListedNames,
		"dismissals":        testDismissedDocuments,
		"calm links":        testCalmLinks,
		"parcel findings":   testParcelFindings,
		"advisories":        testAdvisories,
		"advisory texts":    testAdvisoryTexts,
		"who says so":       testWhoSaysSo,
		"files":             testFiles,
		"upheld disputes":   testUpheldDisputes,
		"summary vectors":   testSummaryVectors,
		"summary words":     testSummaryWords,
		"summary witness":   testSummaryNeedsItsOwnWitness,
		"summary files":     testSummaryFiles,
		"summary links":     testSummaryLinks,
		"declarations":      testDeclarations,
	} {
		t.Run(name, func(t *testing.T) {
			b.For(t).Show(Offline(ledger.LedgerID{}))
			test(t, b.For(t))
		})
	}
}

func testFiles(t *testing.T, b *browsertest.Browser) {
	w := provenancetest.New(t)
	ring, shop := w.Ring()
	file, _ := w.Bundle(ring)
	b.Inspect("check-empty")
	b.Choose("Proof file", "ring.custody", file)
	b.Shows("Refused", "not from the ledger that this page trusts")
	b.Hides("diamond")
	b.Inspect("check-refused")

	b.Show(Offline(w.ID))
	b.Choose("Proof file", "ring.custody", file)
	b.Shows("Verified as far as it goes", "add the advisory file", "oval diamond 0.72 ct F VS2", "Gold: not known", w.ID.Fingerprint(), telling.LacksLateNews,
		"mined in Botswana, according to a Kimberley certificate of Made-up Authority that the seller filed; not checked with Made-up Authority")

	// A thief drops the statements, so that the report of the theft can be left out.
	bare := must(bundle.Parse(file))
	bare.Statements = nil
	b.Choose("Proof file", "ring.custody", must(bare.Encode()))
	b.Shows("does not show whether more has happened")

	w.Do(shop, &custodyv1.Incident{Item: w.Ref(ring), Kind: custodyv1.IncidentKind_INCIDENT_KIND_STOLEN})
	file, _ = w.Bundle(ring)
	b.Choose("Proof file", "ring.custody", file)
	b.Shows("Reported stolen")
	b.Hides("Verified")
	b.Inspect("check-stolen")
}
