package check

import (
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/screen/builtin"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// testListedGoods checks that the page leads with what a certificate leads with, whatever kind of proof it gets.
func testListedGoods(t *testing.T, b *browsertest.Browser) {
	w := pt.NewVersion5(t)
	shop := w.Admit(custodyv1.Role_ROLE_REFINER, "CH")
	stone := w.Make(shop, pt.Diamond(custodyv1.Nature_NATURE_NATURAL, pt.Mined(3*pt.Carat/2, "RU")))[0]
	bar := pt.Metal(custodyv1.Form_FORM_SINGLE, pt.Of(custodyv1.Metal_METAL_GOLD, pt.Recycled(75*pt.Gram)))
	bar.OutsideIds = barSerial("URALELECTROMED")
	melt := w.Change(custodyv1.Process_PROCESS_MELT, w.Make(shop, bar), pt.GoldOutput(custodyv1.Form_FORM_BULK, 75*pt.Gram))
	grain := w.Make(shop, melt)[0]

	b.Show(Offline(w.ID))
	for item, warning := range map[ledger.ItemID]string{
		stone: "the record says that the diamond came from Russia",
		grain: "the record names URALELECTROMED as the maker of the gold",
	} {
		b.Choose("Proof file", "goods.summary", summaryFile(w, item))
		b.Shows("Where the materials came from")
		if first := browsertest.Eval[string](b, `() => document.querySelector('#result h2').textContent`); first != "Warning: "+warning {
			t.Errorf("the page leads with %q, want %q", first, warning)
		}
		b.Hides("No theft", calm)
		b.Inspect("check-listed-" + strings.Fields(warning)[2])

		bundle, _ := w.Bundle(item)
		b.Choose("Proof file", "goods.custody", bundle)
		b.Shows("Genuine record, with a warning", warning[1:])

		// A summary beside the bundle has the later news.
		files := map[string][]byte{"goods.summary": summaryFile(w, item, summary.Concern{Code: summary.Recalled, Rank: summary.Stop}), "goods.custody": bundle}
		dropFiles(b, files)
		b.Shows("Stop: recalled")
	}

	plain := w.Make(shop, pt.Rough(pt.Mined(pt.Carat, "BW")))[0]
	body := summary.Disclose(w.Graph().Item(plain))
	body.Parts[0].Origins[0].Disputed = true
	b.Choose("Proof file", "goods.summary", signedFile(w, plain, body))
	b.Shows("Warning: the origin is disputed")
	b.Hides("No theft")
}

// testListedNames compares the page with Go on spellings of the names that the rules list, and of others.
func testListedNames(t *testing.T, b *browsertest.Browser) {
	names := []string{"Example Refinery", "n/a", "various refiners", "Gold", "S.A.", "Уралэлектромедь", "北方", "İ"}
	for _, rule := range builtin.Policy("eu").Rules {
		for _, name := range rule.Producers[:min(len(rule.Producers), 12)] {
			stamp, letters := strings.ToUpper(strings.ReplaceAll(name, " ", "")), []rune(name)
			half := len(letters) / 2
			names = append(names, name, stamp, "JSC"+stamp, stamp+"LTD", name+" Trading S.A.", string(letters[:half]),
				string(letters[:half])+string(letters[half+1:]), string(letters[:half])+"xq"+string(letters[half:]))
		}
	}
	w := pt.NewVersion5(t)
	gold := w.Make(w.Admit(custodyv1.Role_ROLE_REFINER, "CH"), pt.Metal(custodyv1.Form_FORM_BULK, pt.Of(custodyv1.Metal_METAL_GOLD, pt.Mined(pt.Gram, "RU"))))[0]
	body := summary.Disclose(w.Graph().Item(gold))
	var payloads [][]byte
	var want []string
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		body.Parts[0].Origins[0].Refiner = name
		payloads = append(payloads, must(signed.Encode(signed.Head{Version: signed.VersionOf(body), Size: 1}, body)))
		want = append(want, builtin.Listings(body).String())
	}
	listed := 0
	for i, got := range each[string](b, true, `payload => listingsText(listingsOf(parseSummary(unbase64(payload))))`, payloads) {
		if got != want[i] {
			t.Errorf("the page says %q, and a certificate %q", got, want[i])
		}
		listed += strings.Count(got, "or a name like it")
	}
	if listed < 10 || listed > len(want)-10 {
		t.Errorf("%d of %d names are listed, so the comparison is one-sided", listed, len(want))
	}
}
