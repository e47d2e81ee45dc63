package check

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// summarizing defines functions that trace a bundle, and that give an item in the form of the vectors.
const summarizing = `
	const traced = async (file, lists, edition) => {
		const bytes = unbase64(file), state = await verifyBundle(bytes, { ledger: hex(sha256(parseBundle(bytes).entries[0].content)) });
		if (lists) await verifyLists(unbase64(lists), state);
		traceGoods(state, edition);
		return state;
	};
	const source = ({ kind, countries, producer, refiner }) => ({ kind, countries: countries.join(' '), producer, refiner });
	const summary = item => partsOf(item.goods).map(part => ({
		item: part.item.id, line: part.line, unlisted: part.unlisted, nature: part.nature, micrograms: part.mass,
		components: part.origin.map(c => {
			const history = c.history(), r = c.reported;
			return {
				metal: c.metal, ...source(c), level: c.level ? levels[c.level] : '', basis: bases[c.basis],
				reported: r && { ...source(r), at_ms: r.paper.time, level: levels[r.level], basis: bases[r.basis] },
				issuers: c.issuers.map(({ name, associations }) => name + ': ' + associations.join(', ')).sort(),
				ever_countries: history.countries, ever_producers: history.producers, ever_refiners: history.refiners,
				warnings: history.warnings.map(({ code, event }) => code + ' ' + event.index),
				notices: history.notices.map(({ code, event }) => code + ' ' + event.index),
				unconfirmed: history.unconfirmed.map(paper => paper.index),
			};
		}),
	}));`

func demandSameParts(t *testing.T, name string, got, want []pt.Part) {
	t.Helper()
	if a, b := string(must(json.Marshal(got))), string(must(json.Marshal(want))); a != b {
		t.Errorf("%s:\n got %s\nwant %s", name, a, b)
	}
}

func testOriginVectors(t *testing.T, b *browsertest.Browser) {
	vectors := readJSON[[]pt.Vector]("../../../ledger/testdata/vectors/origin.json")
	got := each[[]pt.Part](b, true, `async ({ bundle, item, advisories }) => {`+summarizing+`
		return summary((await traced(bundle, advisories)).items.get(item));
	}`, vectors)
	for i, v := range vectors {
		demandSameParts(t, v.Name, got[i], v.Parts)
	}
	t.Logf("%d vectors", len(vectors))
}

// testRandomOrigins: the script gives every item of a random history the same name and origins as Go.
func testRandomOrigins(t *testing.T, b *browsertest.Browser) {
	type told struct {
		Name  string
		Said  []string
		Parts []pt.Part
	}
	for seed := range uint64(10) {
		h := pt.NewHistory(t, seed)
		h.Steps(200)
		file, report := h.Bundle(h.Items...)
		items := each[map[string]told](b, true, `async file => {`+summarizing+`
			const said = ({ goods }) => [...partsOf(goods).flatMap(part => part.origin).filter(c => c.basis).map(c => whoSays(wordOfOrigins([c]))), ...gradingLines(goods)];
			const { items } = await traced(file);
			return Object.fromEntries([...items].map(([id, item]) => [id, { Name: nameOf(item.goods), Said: said(item), Parts: summary(item) }]));
		}`, [][]byte{file})[0]
		for _, item := range must(provenance.OfBundle(report)).Items {
			got := items[fmt.Sprintf("%x", item.ID[:])]
			demandSameParts(t, fmt.Sprint("seed ", seed), got.Parts, pt.Summarize(item))
			var said []string
			for _, part := range provenance.Origins(item) {
				for _, o := range part.Origins {
					if o.Basis != provenance.BasisNone {
						said = append(said, telling.WhoSays(o.Word()))
					}
				}
			}
			if said = append(said, telling.Gradings(item)...); !slices.Equal(got.Said, said) {
				t.Errorf("seed %d: who says so is\n%q, want\n%q", seed, got.Said, said)
			}
			if want := telling.Name(item, ""); got.Name != want {
				t.Errorf("seed %d: the name is %q, want %q", seed, got.Name, want)
			}
		}
	}
}

func testVersion3(t *testing.T, b *browsertest.Browser) {
	w := pt.NewVersion3(t)
	show := func(item ledger.ItemID) {
		file, _ := w.Bundle(item)
		b.Show(Offline(w.ID))
		b.Choose("Proof file", "ring.custody", file)
	}
	ring, _ := w.MixedRing()
	planted := pt.Screening(ring, "S1", 1)
	planted.Own, planted.Issuer = false, "Planted Laboratory"
	planted.Claims[0].Level = custodyv1.Evidence_EVIDENCE_DOCUMENTED
	w.Do(w.Admit(custodyv1.Role_ROLE_DEALER, "US"), planted)
	show(ring)
	b.Shows("Verified", "1.02 ct natural diamond (GIA 2300000017): mined in Botswana, according to the seller", "1.20 ct laboratory-grown diamond: laboratory-grown",
		"The record of one part begins with a dealer in India", "18K gold (weight unknown)")
	b.Hides("partly", "0.00 g", "The record begins", "Planted Laboratory")
	b.Inspect("check-mixed-ring")

	shop := w.Admit(custodyv1.Role_ROLE_RETAILER, "BE")
	stone := w.Make(shop, pt.Diamond(custodyv1.Nature_NATURE_NATURAL, pt.Unknown(pt.Carat)))[0]
	slip := w.Do(shop, w.Declaration(stone, 0, "PE"))
	w.Do(shop, &custodyv1.AttestWithdraw{Item: stone[:], Attestation: slip[:], Reason: custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_MISTAKE})
	show(stone)
	b.Shows("withdrawn as a mistake")
	b.Hides("also names")

	ring, _ = w.EventfulRing()
	show(ring)
	b.Shows("Recalled", "mined in Peru, confirmed by Example Refinery", "refined by Example Refinery", "It does not count",
		"accredited by a.example.org and b.example.org", "the record also names Botswana", "of unknown nature", "Parts not listed",
		"an owner has disclosed what the record left out: laboratory-grown", "In for repair with a retailer in Belgium", "Back with its owner",
		"says that it has an earlier record", "Held by A private customer")
	b.Hides("Verified", "0.00 ct", "0.00 g", "undefined", "NaN")
	b.Inspect("check-eventful-ring")
}
