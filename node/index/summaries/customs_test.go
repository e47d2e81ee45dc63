package summaries

import (
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// bar melts 10 g of gold in a country.
func (w *world) bar(country string) ledger.ItemID {
	gold := pt.Metal(custodyv1.Form_FORM_BULK, pt.Of(custodyv1.Metal_METAL_GOLD, pt.Mined(10*pt.Gram, "PE")))
	gold.ProcessedIn = "PE"
	melt := w.Change(custodyv1.Process_PROCESS_MELT, w.Make(w.seller, gold), pt.GoldOutput(custodyv1.Form_FORM_BULK, 10*pt.Gram))
	melt.Country = country
	return w.Make(w.seller, melt)[0]
}

func (w *world) exportedBar() ledger.ItemID {
	bar := w.bar("CH")
	w.Do(w.seller, &custodyv1.BorderCross{Item: w.Ref(bar), From: "CH", To: "BE", HsCode: "710812"})
	return bar
}

func TestCountryOfManufactureAndTariffCode(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	want := func(what string, subject signed.Subject, country, code string) {
		t.Helper()
		if s := w.summarize(subject).Body; s.MadeIn != country || s.HSCode != code {
			t.Errorf("%s: made in %q with code %q, want %q and %q", what, s.MadeIn, s.HSCode, country, code)
		}
	}
	merged := func(bars ...ledger.ItemID) signed.Subject {
		merge := w.Change(custodyv1.Process_PROCESS_MERGE, bars, pt.GoldOutput(custodyv1.Form_FORM_BULK, 20*pt.Gram))
		merge.Country = "BE"
		return w.now(w.Make(w.seller, merge)[0])
	}
	bar := w.exportedBar()
	offered, bought := w.sellPart(bar, w.buyer, pt.Gram)
	w.Do(w.seller, &custodyv1.BorderCross{Item: w.Ref(bar), From: "BE", To: "AE", HsCode: "710813"})
	want("the rest", w.now(bar), "CH", "710813")
	want("offered part", offered, "CH", "710812")
	want("bought part", w.now(bought), "CH", "710812")
	w.correct(w.buyer, bought, &custodyv1.Correct{CustomsOrigin: "IT", HsCode: "710811"})
	want("corrected", w.now(bought), "IT", "710811")
	want("no country", w.now(w.bar("")), "", "")
	want("merged of one country", merged(w.bar("CH"), w.bar("CH")), "CH", "")
	want("merged of two", merged(w.bar("CH"), w.bar("IT")), "", "")
}

func (w *world) cross(by *pt.Party, id ledger.ItemID) {
	w.Do(by, &custodyv1.BorderCross{Item: w.Ref(id), From: "BE", To: "US"})
}

func polishedLot() *custodyv1.ItemRegister {
	goods := pt.Rough(pt.Mined(50*pt.Carat, "BW"))
	goods.Stage = custodyv1.Stage_STAGE_POLISHED
	return goods
}

func TestAmendedRoughAtABorder(t *testing.T) {
	w := newWorld(t)
	slip := w.parcel("BW")
	w.Do(w.seller, w.Amendment(slip, polishedLot()))
	_, bought := w.sellPart(slip, w.buyer, pt.Carat)
	w.cross(w.buyer, bought)
	w.want(w.of(bought), "warning upgraded", "note amended")
	w.want(w.of(slip), "note amended")

	late := w.Make(w.seller, polishedLot())[0]
	w.cross(w.seller, late)
	w.Do(w.seller, w.Amendment(late, pt.Rough(pt.Mined(50*pt.Carat, "BW"))))
	w.want(w.of(late), "warning upgraded", "note amended")
}
