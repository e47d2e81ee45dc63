package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// ringsInTransit plays a made-up chain from the mines to 50 rings that a Thai maker has sent to a US importer.
func ringsInTransit(t *testing.T) (maker, importer *pageDealer) {
	n := pageLedger(t, 1)
	mine := newPageMember(t, n, 0, "Example Mine", "BW", custodyv1.Role_ROLE_MINER)
	cutter := newPageMember(t, n, 0, "Example Cutters", "IN", custodyv1.Role_ROLE_CUTTER)
	refiner := newPageMember(t, n, 0, "Example Refinery", "CH", custodyv1.Role_ROLE_REFINER)
	lab := newPageMember(t, n, 0, "Example Lab", "BE", custodyv1.Role_ROLE_LABORATORY)
	maker = newPageMember(t, n, 0, "Example Atelier", "TH", custodyv1.Role_ROLE_MANUFACTURER)
	importer = newPageMember(t, n, 0, "Example Imports", "US", custodyv1.Role_ROLE_DEALER)
	office := computerWithKey(t, n, 0, keyfile.Key{Private: n.Nodes()[0].Governance, Party: ledger.NewPartyID(n.Nodes()[0].Governance.Public().ID())})
	for name, issuer := range map[string]*pageDealer{"Example Refinery": refiner, "Example Lab": lab} {
		draft := filepath.Join(issuer.home, "accredit.draft")
		office.says("accredit %s --name %q --kinds source-match --draft %q --yes", issuer.author.Party(), name, draft)
		issuer.says("countersign %q --yes", draft)
	}
	sell := func(from, to *pageDealer, stock string) {
		id := from.id(stock)
		from.says("send %s --to %s --mode sale --yes", stock, to.author.Party())
		to.says("receive %s --stock %s --yes", id, stock)
	}

	mine.registers("ROUGH", `--is "material=diamond form=bulk nature=natural stage=rough mass=80ct origin=BW"`)
	certificate := mine.files("ROUGH", "made up", `--kind kimberley-certificate --issuer "Made-up Authority" --country BW --number BW0001234 `+
		"--issued 2026-01-05 --expires 2099-12-31 --countries BW --quantity 80ct --drawn 80ct --claims origin,mass")
	mine.says("border ROUGH --from BW --to IN --certificate %s --hs 710231", certificate)
	sell(mine, cutter, "ROUGH")
	cutter.says(`transform cut ROUGH --country IN --out "form=counted-parcel mass=35ct count=350" --stock MEL --yes`)
	melee := cutter.id("MEL")
	cutter.says("send MEL --to %s --mode service --until 5d --yes", lab.author.Party())
	lab.says("receive %s --yes", melee)
	lab.files(melee, "made-up report", "--kind source-match --own --number 871 --claims origin --countries BW")
	lab.says("send %s --mode return --yes", melee)
	cutter.says("receive %s --yes", melee)
	sell(cutter, maker, "MEL")

	refiner.says(`register --stock DORE --is "alloy=gold900 mass=200g origin=PE" --acquired bought-from-non-member --yes`)
	refiner.says(`register --stock SCRAP --is "gold 18k 160g origin=recycled" --acquired bought-from-non-member --yes`)
	refiner.says(`transform refine DORE SCRAP --country CH --out "alloy=gold1000 mass=300g" --stock FINE --yes`)
	sell(refiner, maker, "FINE")
	maker.says(`register --stock CU --is "alloy=copper1000 mass=100g origin=unknown" --acquired bought-from-non-member --yes`)
	maker.says(`transform melt FINE CU --country TH --out "alloy=gold750/copper250 mass=400g" --stock K18 --yes`)
	maker.says(`transform assemble MEL --take MEL=0.5ct/5 --take K18=4g --count 50 --stock LA-01 --name "five-stone ring" --country TH --yes`)
	list := "Stock number\n"
	for i := range 50 {
		list += fmt.Sprintf("LA-%02d\n", i+1)
	}
	maker.file("lines.csv", list)
	maker.says(`contact add "Example Imports" %s`, importer.author.Party())
	maker.says(`shipment send --list lines.csv --to "Example Imports" --number TH-50 --price "731.17USD each" --wait final --yes`)
	return maker, importer
}

func TestDeclarationForCustoms(t *testing.T) {
	t.Parallel()
	b := browsertest.New(t)
	maker, importer := ringsInTransit(t)
	const entry = "--shipment TH-50 --hs 7113.19 --exported-from TH"
	check := func(by *pageDealer, folder string) {
		t.Helper()
		var result struct{ Advice []papers.Advice }
		sure(0, json.Unmarshal([]byte(by.says("declare --for US %s --out %s -o json", entry, folder)), &result))
		var d declaration.Declaration
		file := sure(os.ReadFile(filepath.Join(by.home, folder, declaration.JSONFile)))
		sure(0, json.Unmarshal(file, &d))
		onlyDraft := len(result.Advice) == 1 && result.Advice[0].Code == papers.StatementUnofficial
		if !onlyDraft || len(d.Concerns)+len(d.Warnings) > 0 || !d.Signed || d.Declarant.Shipment.Invoice != "TH-50" {
			t.Errorf("%s: advice %+v, overview %+v", folder, result.Advice, d.Overview)
		}
		l := d.Lines[0]
		if len(d.Lines) != 1 || l.Count != 50 || l.Mass.Micrograms != 205_000_000 || l.Items[0] != "LA-01" || l.Numbers[49] != 50 ||
			l.MadeIn.Recorded != "TH" || l.HSCode.Value() != "711319" {
			t.Errorf("%s: %d lines, the first %+v", folder, len(d.Lines), l)
		}
		if len(d.Statements) != 1 || d.Statements[0].Kind != "us-jewelry" || len(d.Statements[0].Warnings) > 0 {
			t.Errorf("%s: statements %+v", folder, d.Statements)
		}
		if len(d.Refiners) != 1 || d.Refiners[0].Name != "Example Refinery" || d.Refiners[0].Mass.Micrograms != 150_000_000 {
			t.Errorf("%s: refiners %+v", folder, d.Refiners)
		}
		if bytes.Contains(file, []byte("Example Cutters")) || bytes.Contains(file, []byte("731.17")) {
			t.Errorf("%s has a supplier or a price", folder)
		}
		by.says("verify %s", folder)
		b.Show(sure(os.ReadFile(filepath.Join(by.home, folder, declaration.DocumentFile))))
		b.Shows("TH-50", "LA-01 to LA-50", "Example Refinery", "Example Atelier", "Botswana", "7113.19")
		b.Print("customs-"+folder, 2)
	}
	check(maker, "seller")
	check(importer, "offered")
	b.Inspect("customs-declaration")
	importer.says("shipment accept TH-50 --yes --wait final")
	check(importer, "accepted")

	importer.open("--passphrase-file=passphrase")
	b.Open(importer.Address + "declare?shipment=TH-50&for=US")
	advice := func() []string {
		b.Text()
		return browsertest.Eval[[]string](b, `() => [...document.querySelectorAll('[data-advice]')].map(e => e.dataset.advice)`)
	}
	if got := advice(); !slices.Equal(got, []string{string(papers.StatementUnofficial), string(papers.ExportMissing), string(papers.TariffMissing)}) {
		t.Errorf("advice: %v", got)
	}
	b.Inspect("shop-declare-customs")
	wantMarks := func(missing []string, settled int) {
		t.Helper()
		gotMissing := browsertest.Eval[[]string](b, `() => [...document.querySelectorAll('label:has(.flag)')].map(label => label.control.name)`)
		gotSettled := browsertest.Eval[int](b, `() => document.querySelectorAll('.checklist .settled').length`)
		if !slices.Equal(gotMissing, missing) || gotSettled != settled {
			t.Errorf("the fields %v are marked as missing and %d points are checked off, want %v and %d", gotMissing, gotSettled, missing, settled)
		}
	}
	wantMarks([]string{"exported-from", "hs"}, 2)
	b.Fill("Tariff code", "7113.19")
	b.Fill("Country of export", "Nowhere")
	b.Click("Update the declaration")
	b.Fill("Country of export", "Thailand") // the form keeps the rest
	b.Click("Update the declaration")
	if got := advice(); !slices.Equal(got, []string{string(papers.StatementUnofficial)}) {
		t.Errorf("advice after the fixes: %v", got)
	}
	wantMarks(nil, 4)
	b.Click("Sign it")
}
