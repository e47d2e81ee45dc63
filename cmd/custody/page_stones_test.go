package main

import (
	"html"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// This file follows a gem dealer's day in the shop app. All goods and names are made up.

func newGemDealer(t *testing.T) *pageDealer {
	suitetest.NeedLong(t)
	t.Parallel()
	shop := newPageDealer(t, pageLedger(t, 1), 0, "Corner Shop")
	shop.open("--passphrase-file=passphrase")
	return shop
}

var openQuestion = regexp.MustCompile(`action="(job/\w+)">\s*<input type="hidden" name="question" value="(\w+)"`)

// submits sends a form about the goods with a stock number, if one is given, and confirms its question.
func (d *pageDealer) submits(form, stock string, values ...string) string {
	fields := url.Values{}
	for _, pair := range values {
		name, value, _ := strings.Cut(pair, "=")
		fields.Set(name, value)
	}
	if stock != "" {
		fields.Set("item", d.id(stock))
	}
	_, page := d.post("do/"+form, fields.Encode())
	if asked := openQuestion.FindStringSubmatch(page); asked != nil {
		_, page = d.post(asked[1], "choice=yes&question="+asked[2])
	}
	return page
}

func (d *pageDealer) pageAt(address string) string {
	_, page := pageGet(d.Address + address)
	return html.UnescapeString(page)
}

func (d *pageDealer) buysRough(stock, carats, pieces string) {
	d.submits("add?kind=stone&acquired=bought-from-non-member", "", "carat="+carats, "pieces="+pieces, "nature=natural", "material=gem",
		"species=sapphire", "stage=rough", "stock="+stock, "supplier=Example Rough", "invoice=ER-7", "cost=3000 USD")
}

func TestCuttingOnThePage(t *testing.T) {
	shop := newGemDealer(t)
	shop.buysRough("RS-1", "32", "")
	rough := shop.id("RS-1")
	wantText(t, shop.pageAt("do/assemble?item="+rough), "do/cut?item=", "do/treat?item=")
	wantText(t, shop.submits("cut", "RS-1", "stones=4.1 oval\nplenty"), "Line 2")
	wantText(t, shop.submits("cut", "RS-1", "stones=30\n3"), "more than went in")
	wantText(t, shop.submits("cut", "RS-1", "stones=4.10 oval, blue\n\n2.5ct/20 round\n6 rough"),
		">Done<", "RS-1.1 (oval sapphire 4.10 ct", "RS-1.2 (20 round sapphire stones 2.50 ct", "RS-1.3 (rough sapphire 6.00 ct", "Lost: 19.4 ct")
	for _, stone := range []string{"RS-1.1", "RS-1.2", "RS-1.3"} {
		wantText(t, shop.pageAt("item/"+shop.id(stone)), `href="item/`+rough, "Example Rough", "ER-7", "for all of RS-1")
		wantText(t, shop.pageAt("item/"+rough), `href="item/`+shop.id(stone))
	}
	wantText(t, shop.pageAt("stock?q=RS-1.2"), "Example Rough")

	// The rest of a parcel leads to the stones that were cut from a part of it.
	shop.buysRough("RS-2", "40", "4")
	wantText(t, shop.submits("cut", "RS-2", "amount=12ct/1", "stones=3 oval\n2 pear", "stock=CS-09"), ">Done<", "CS-09", "CS-10")
	wantText(t, shop.pageAt("item/"+shop.id("RS-2")), `href="item/`+shop.id("CS-10"))
	wantText(t, shop.pageAt("item/"+shop.id("CS-10")), "Example Rough")
}

func TestHeatingOnThePage(t *testing.T) {
	shop := newGemDealer(t)
	shop.buysRough("RS-1", "100", "9")
	wantText(t, shop.submits("treat", "RS-1", "treatments=heated", "mass=90"), ">Done<", "heated", "10.0 %", "cutting")
	wantText(t, shop.says("list"), "RS-1", "9 rough sapphire stones 90.00 ct")
	wantText(t, shop.pageAt("item/"+shop.id("RS-1")), "Treatments: heated", "Example Rough")

	shop.buysRough("RS-2", "100", "10")
	wantText(t, shop.submits("treat", "RS-2", "amount=20ct/2", "treatments=heated", "mass=17"), ">Done<")
	wantText(t, shop.says("list"), "8 rough sapphire stones 80.00 ct", "2 rough sapphire stones 17.00 ct")
	wantText(t, shop.pageAt("item/"+shop.id("RS-2.1")), "Treatments: heated")
	if strings.Contains(shop.pageAt("item/"+shop.id("RS-2")), "Treatments: heated") {
		t.Error("the rest of the parcel is heated too")
	}
	wantText(t, shop.pageAt("item/"+shop.id("RS-2.1")), "600 USD, its share of 3000 USD")

	// A small loss makes no new record, and the result still shows the heated part.
	done := shop.submits("treat", "RS-2", "amount=10ct/1", "treatments=heated", "mass=9.9")
	if !strings.Contains(done, "9.90 ct") || strings.Contains(done, "Used up") {
		t.Errorf("the result does not show the heated stone: %s", done)
	}
}

func TestFormsOfLooseStones(t *testing.T) {
	shop := newGemDealer(t)
	shop.buysRough("RS-1", "32", "4")
	if strings.Contains(shop.pageAt("do/sell?item="+shop.id("RS-1")), `name="pieces"`) {
		t.Error("the form asks how many stones of a parcel are sold")
	}
}

func TestCuttingAndTreatingByCommand(t *testing.T) {
	shop := newGemDealer(t)
	shop.registers("J-1", "--carat 10 --material gem --species jadeite --nature natural")
	wantText(t, shop.says(`transform treat J-1 --treatments "type C" --yes`), "dyed")
	shop.registers("J-2", "--carat 10 --material gem --species jadeite --nature natural")
	wantText(t, shop.submits("treat", "J-2", "treatments=C"), "several meanings")
	shop.registers("P-1", "--carat 10 --material pearl --nature cultured")
	wantText(t, shop.submits("treat", "P-1", "treatments=bleached", "mass=9"), "at most 5 %")

	shop.buysRough("RS-1", "32", "")
	shop.says("transform treat RS-1 --treatments heated --mass 29ct --yes")
	shop.says("transform cut RS-1 --out mass=4ct --out mass=3ct --stock CS-1 --yes")
	wantText(t, shop.says("show CS-2"), "3.00 ct", "heated", "Example Rough")
}

func TestPieceWithSeveralKindsOfStone(t *testing.T) {
	shop := newGemDealer(t)
	add := func(values ...string) string {
		return shop.submits("add?kind=jewelry&acquired=stock-before-joining", "", append(values, "metal=gold 14k", "nature=natural")...)
	}
	for _, stones := range []string{"ruby sapphire", "diamond and sapphire", "rubies, emeralds", "amethyst/citrine"} {
		wantText(t, add("stones="+stones), "several kinds of stone")
	}
	wantText(t, shop.submits("add?kind=stone&acquired=produced", "", "carat=2", "pieces=2", "nature=natural", "material=gem", "species=ruby sapphire"),
		"several kinds of stone")
	wantText(t, add("stones=padparadscha sapphire"), ">Done<")
	wantText(t, add("stones=sapphire", "stones-2=diamond"), "or choose unknown")
	wantText(t, add("stock=H-1", "mass=4.3g", "stones=sapphire", "pieces=1", "carat=1",
		"stones-2=diamonds", "nature-2=laboratory-grown", "pieces-2=16", "carat-2=0.5", "cultivated-2=India"),
		">Done<", "sapphire 1.00 ct", "16 laboratory-grown diamonds 0.50 ct")
	wantText(t, shop.pageAt("item/"+shop.id("H-1")), "India", "4.00 g")
}

func TestItemPageHasWhatWasEntered(t *testing.T) {
	shop := newGemDealer(t)
	shop.buysRough("RS-1", "32", "")
	shop.buysRough("RS-2", "12", "")
	wantText(t, shop.pageAt("item/"+shop.id("RS-1")), "Example Rough", "ER-7", "3000 USD")

	const report = "A made-up report."
	path := filepath.Join(t.TempDir(), "report.txt")
	sure(0, os.WriteFile(path, []byte(report), 0o600))
	shop.types("attest", "RS-1", "--kind=origin-report", "--file="+path, "--issuer=Example Lab", "--number=GRS2027-011234",
		"--claims=origin", "--countries=LK", "--yes")
	link := regexp.MustCompile(`href="(file/\w+)"`).FindStringSubmatch(shop.pageAt("item/" + shop.id("RS-1")))
	if link == nil || shop.pageAt(link[1]) != report {
		t.Errorf("the report does not open from the item's page: %v", link)
	}
	for _, number := range []string{"GRS2027-011234", "GRS2027011234", "grs 2027 011234"} {
		page := shop.pageAt("stock?q=" + url.QueryEscape(number))
		if !strings.Contains(page, shop.id("RS-1")) || strings.Contains(page, shop.id("RS-2")) {
			t.Errorf("a search for %s does not find just RS-1", number)
		}
	}
}

func TestReportOfNoHeat(t *testing.T) {
	shop := newGemDealer(t)
	shop.buysRough("RS-1", "32", "")
	path := filepath.Join(t.TempDir(), "report.txt")
	sure(0, os.WriteFile(path, []byte("A made-up report."), 0o600))
	shop.says("label RS-1 --note drawer")
	shop.types("attest", "RS-1", "--kind=origin-report", "--file="+path, "--issuer=Example Lab", "--number=1001",
		"--claims=origin,treatment", "--countries=LK", "--treatments=no heat", "--yes")
	page := shop.pageAt("item/" + shop.id("RS-1"))
	wantText(t, page, "Report Example Lab 1001", "no heat", "drawer")
	if strings.Contains(page, "untreated") || strings.Contains(page, "not treated") {
		t.Error("no heat was recorded as no treatment")
	}
}

func TestAcceptedGoodsGetANumber(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	n := pageLedger(t, 1)
	shop, vendor := newPageDealer(t, n, 0, "Corner Shop"), newPageDealer(t, n, 0, "North Gems")
	vendor.says(`contact add "Corner Shop" %s`, shop.author.Party())
	var items []string
	for _, stock := range []string{"N-1", "N-2", "N-3"} {
		vendor.registers(stock, "--carat 0.9 --nature natural --origin BW")
		items = append(items, vendor.id(stock))
		vendor.says("send %s --mode sale --to Corner --yes", stock)
	}
	shop.open("--passphrase-file=passphrase")
	shop.says("inbox")
	wantText(t, shop.submits("receive", "", "item="+items[0]), ">Done<", "In your book: S-0001.")
	shop.says("receive %s %s --yes", items[1], items[2])
	for i, number := range []string{"S-0001", "S-0002", "S-0003"} {
		if got := shop.id(number); got != items[i] {
			t.Errorf("%s is %s, want %s", number, got, items[i])
		}
	}
}

func TestPagesStateNothingFalseOfStock(t *testing.T) {
	shop := newGemDealer(t)
	shop.registers("L-1", "--carat 1 --nature laboratory-grown")
	shop.submits("add?kind=jewelry&acquired=stock-before-joining", "", "metal=metal=platinum mass=5.9g", "stock=P-1")
	today := shop.pageAt("")
	wantText(t, today, "1 part of unknown weight or fineness")
	if strings.Contains(today, "laboratory-grown diamond whose origin is unknown") {
		t.Error("Today calls a stated origin unknown")
	}

	shop.registers("D-1", "--carat 1 --nature natural")
	shop.submits("assemble", "D-1", "add=gold 18k 4g", "stock=R-1")
	ring := shop.id("R-1")
	shop.submits("take-apart", "R-1")
	wantText(t, strings.ToLower(shop.pageAt("item/"+ring)), "taken apart")
	_, holders, _ := strings.Cut(shop.pageAt("item/"+shop.id("D-1")), "Who had it")
	holders, _, _ = strings.Cut(holders, "</section>")
	if lines := strings.Count(holders, "<dt>"); lines != 1 {
		t.Errorf("one shop had the stone, in %d lines: %s", lines, holders)
	}
}

func TestPagesStateNothingFalseOfTrade(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	n := pageLedger(t, 1)
	shop, vendor := newPageDealer(t, n, 0, "Corner Shop"), newPageDealer(t, n, 0, "North Gems")
	vendor.says(`contact add "Corner Shop" %s`, shop.author.Party())
	vendor.open("--passphrase-file=passphrase")

	// The sender's own number of a lot is not "their" number.
	vendor.registers("M-5", "--carat 4 --pieces 200 --nature natural")
	vendor.submits("send", "M-5", "to=Corner Shop", "price=100 USD", "part=0.2ct/10")
	link := regexp.MustCompile(`href="(shipment/[^"]+)"`).FindStringSubmatch(vendor.pageAt("shipments"))
	if link == nil || strings.Contains(vendor.pageAt(link[1]), "(their ") {
		t.Errorf("the sender's page %v calls its own number theirs, or is missing", link)
	}

	// A sale that came back has nothing to declare.
	vendor.registers("D-1", "--carat 1 --nature natural")
	vendor.says("sell D-1 --invoice 1014 --price 900USD --yes")
	wantText(t, vendor.pageAt("sales"), "Declare invoice")
	wantText(t, vendor.submits("take-back", "D-1", "identity=stated"), ">Done<")
	if strings.Contains(vendor.pageAt("sales"), "declare?sale=1014") {
		t.Error("a returned sale can be declared")
	}
}
