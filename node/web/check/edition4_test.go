package check

import (
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func barSerial(maker string) []*custodyv1.OutsideId {
	return []*custodyv1.OutsideId{{Kind: custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_BAR_SERIAL, Issuer: maker, Number: "A1"}}
}

// meltedBars returns an alloy of a gold bar whose serial was corrected, and a palladium bar. Both makers of the gold
// and the maker of the palladium stay with the alloy, which has no serial.
func meltedBars(w *pt.World, refiner *pt.Party) ledger.ItemID {
	bar := func(metal custodyv1.Metal, micrograms uint64, maker string) ledger.ItemID {
		goods := pt.Metal(custodyv1.Form_FORM_SINGLE, pt.Of(metal, pt.Recycled(micrograms)))
		goods.OutsideIds = barSerial(maker)
		return w.Make(refiner, goods)[0]
	}
	gold := bar(custodyv1.Metal_METAL_GOLD, 75*pt.Gram, "EXAMPLEREFINERY")
	w.Do(refiner, &custodyv1.Correct{Item: w.Ref(gold), Reason: custodyv1.CorrectReason_CORRECT_REASON_INCORRECT_DATA, OutsideIds: barSerial("EXAMPLEMINT")})
	palladium := bar(custodyv1.Metal_METAL_PALLADIUM, 25*pt.Gram, "EXAMPLEWORKS")
	alloy := pt.GoldOutput(custodyv1.Form_FORM_BULK, 100*pt.Gram)
	alloy.Composition = slices.Concat(pt.GoldOutput(custodyv1.Form_FORM_BULK, 75*pt.Gram).Composition,
		[]*custodyv1.Constituent{{Metal: custodyv1.Metal_METAL_PALLADIUM, Micrograms: 25 * pt.Gram}})
	return w.Make(refiner, w.Change(custodyv1.Process_PROCESS_MELT, []ledger.ItemID{gold, palladium}, alloy))[0]
}

// testMakers checks that the makers of melted bars reach the reader of a bundle and of a summary, and that the reader
// of an older summary is told of their lack.
func testMakers(t *testing.T, b *browsertest.Browser) {
	const named, older = "named on its bars: EXAMPLEMINT, EXAMPLEREFINERY and EXAMPLEWORKS", "older version"
	w := pt.NewVersion5(t)
	alloy := meltedBars(w, w.Admit(custodyv1.Role_ROLE_REFINER, "CH"))
	file, report := w.Bundle(alloy)

	got := each[[][]string](b, true, `async file => {`+summarizing+`
		return (await traced(file)).subjects[0].goods.origin.map(c => c.history().makers);
	}`, [][]byte{file})[0]
	var want [][]string
	for _, o := range summary.Disclose(w.Graph().Item(alloy)).Parts[0].Origins {
		want = append(want, o.Makers)
	}
	if !slices.EqualFunc(got, want, slices.Equal) {
		t.Errorf("the page computes the makers %q, and Go %q", got, want)
	}

	b.Show(Offline(w.ID))
	b.Choose("Proof file", "alloy.custody", file)
	b.Shows("Verified", named)
	b.Choose("Proof file", "alloy.summary", summaryFile(w, alloy))
	b.Shows(calm, named)
	b.Hides(older, "It lacks")
	b.Inspect("check-makers")

	for version := uint8(1); version < 4; version++ {
		body := summary.Disclose(must(provenance.Edition(version).OfBundle(report, nil)).Item(alloy))
		b.Choose("Proof file", "alloy.summary", signedFile(w, alloy, body))
		b.Shows(fmt.Sprint(older, " ", version), "It lacks the makers of bars")
		text := b.Text()
		if strings.Contains(text, telling.LacksLateNews) != (version < 2) || strings.Contains(text, "laboratory reports") != (version < 3) {
			t.Errorf("the page is wrong about what version %d lacks:\n%s", version, text)
		}
	}
	b.Inspect("check-older-summary")
}

// testDismissedDocuments compares the page with Go in edition 4, and in edition 1, which a stored declaration may need.
func testDismissedDocuments(t *testing.T, b *browsertest.Browser) {
	w := pt.NewVersion5(t)
	owner, holder := w.Admit(custodyv1.Role_ROLE_DEALER, "BE"), w.Admit(custodyv1.Role_ROLE_RETAILER, "US")
	miner := w.Admit(custodyv1.Role_ROLE_MINER, "CA")
	w.Accredit(miner, "Example Mining", custodyv1.DocumentKind_DOCUMENT_KIND_PRODUCER_RECORD)
	withProducer := func(id ledger.ItemID, producer string) *custodyv1.Attest {
		record := w.ProducerRecord(id, 0, "BW")
		record.Producer = producer
		record.Claims = append(record.Claims[:1], &custodyv1.ClaimMade{Claim: custodyv1.Claim_CLAIM_PRODUCER, Level: custodyv1.Evidence_EVIDENCE_DOCUMENTED})
		return record
	}
	for _, c := range []struct {
		name      string
		isRemoved bool
		file      func(ledger.ItemID) ledger.EventID
	}{
		{"a holder's lie", true, func(id ledger.ItemID) ledger.EventID { return w.Do(holder, w.ProducerRecord(id, 0, "RU")) }},
		{"a holder's further country", true, func(id ledger.ItemID) ledger.EventID { return w.Do(holder, w.ProducerRecord(id, 0, "BW", "RU")) }},
		{"a holder's other spelling", true, func(id ledger.ItemID) ledger.EventID { return w.Do(holder, withProducer(id, "EXAMPLE MINING")) }},
		{"a holder's true copy", false, func(id ledger.ItemID) ledger.EventID { return w.Do(holder, withProducer(id, "Example Mining")) }},
		{"a holder's certificate", false, func(id ledger.ItemID) ledger.EventID { return w.Do(holder, w.Certificate(id, "BW1", pt.Carat, "BW")) }},
		{"an owner's copy", false, func(id ledger.ItemID) ledger.EventID { return w.Do(owner, w.ProducerRecord(id, 0, "RU")) }},
		{"an issuer's own record", false, func(id ledger.ItemID) ledger.EventID {
			record := w.ProducerRecord(id, 0, "RU")
			record.Own, record.Issuer = true, ""
			return w.Do(miner, record)
		}},
		{"an owner's copy on goods that have ended", true, func(id ledger.ItemID) ledger.EventID {
			w.Pass(id, holder, owner, custodyv1.Mode_MODE_RETURN)
			half := pt.RoughOutput(pt.Carat / 2)
			w.Do(owner, w.Change(custodyv1.Process_PROCESS_SPLIT, []ledger.ItemID{id}, half, half))
			return w.Do(owner, w.ProducerRecord(id, 0, "RU"))
		}},
	} {
		origin := pt.Mined(pt.Carat, "BW")
		origin.Producer = "Example Mining"
		id := w.Make(owner, pt.Rough(origin))[0]
		w.Pass(id, owner, holder, custodyv1.Mode_MODE_MEMO)
		w.Dismiss(id, c.file(id))
		file, report := w.Bundle(id)
		for _, edition := range []provenance.Edition{provenance.Edition1, provenance.Edition4} {
			got := each[[]pt.Part](b, true, `async ([file, id, edition]) => {`+summarizing+`
				return summary((await traced(file, undefined, edition)).items.get(id));
			}`, [][]any{{file, hex.EncodeToString(id[:]), edition}})[0]
			name := fmt.Sprintf("%s, edition %d", c.name, edition)
			demandSameParts(t, name, got, pt.Summarize(must(edition.OfBundle(report, nil)).Item(id)))
			if isRemoved := len(got[0].Components[0].Unconfirmed) > 0; isRemoved != (c.isRemoved && edition == provenance.Edition4) {
				t.Errorf("%s: the document is removed: %v", name, isRemoved)
			}
		}
	}
}
