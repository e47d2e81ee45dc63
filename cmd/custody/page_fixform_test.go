package main

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// pennyweightShop is a US shop with made-up goods, in a browser that checks accessibility.
type pennyweightShop struct {
	*shopDay
	shop *pageDealer
}

func newPennyweightShop(t *testing.T) pennyweightShop {
	d := &shopDay{Browser: browsertest.New(t), t: t}
	d.Audit()
	d.net = pageLedger(t, 1)
	shop := newPageMember(t, d.net, 0, "Example Jewelers", "US", custodyv1.Role_ROLE_RETAILER)
	owner := book.Owner{Ledger: d.net.LedgerID(), Party: shop.author.Party()}
	private := sure(book.Open(shop.types("book", "path"), owner))
	sure(0, errors.Join(private.SetBusiness(book.Business{Name: "Example Jewelers", Country: "US"}), private.Close()))
	shop.file("list.csv", `SKU,Description,Metal,Gross Wt (dwt),Dia Wt,Dia Pcs,Supplier,Price
R-1,Solitaire ring,14KW,2.1,0.71,1,Example Imports,1995
B-1,6mm comfort fit sz 10,14KY,5.8,,,Example Findings,1295
B-2,3mm flat sz 7,14KY,2.9,,,Example Findings,850
M-1,Four prong mounting,14KY,1.9,,,Example Findings,400
N-1,Rope chain,14KY,4.4,,,Example Findings,990
N-2,Box chain,14KY,3.3,,,Example Findings,750
N-3,Cable chain,14KY,2.6,,,Example Findings,590
`)
	shop.says("import list.csv --nature natural --currency USD --acquired bought-from-non-member --confirm-materials --yes")
	shop.open("--passphrase-file=passphrase")
	return pennyweightShop{d, shop}
}

func (d pennyweightShop) opensFix(stock string) {
	d.Open(d.shop.Address + "do/fix?item=" + d.shop.id(stock))
}

func (d pennyweightShop) wantField(name, want string) {
	d.t.Helper()
	d.Text()
	if got := browsertest.Eval[string](d.Browser, `name => document.getElementsByName(name)[0].value`, name); got != want {
		d.t.Errorf("%s is %q, want %q", name, got, want)
	}
}

var manyDecimals = regexp.MustCompile(`\d\.\d{4,}`)

func TestFixFormSpeaksTheShopsLanguage(t *testing.T) {
	t.Parallel()
	d := newPennyweightShop(t)
	shop := d.shop

	// Enter continues, and removes no part. The rounded weights are no change.
	d.opensFix("R-1")
	d.wantField("weight", "2.1 dwt")
	d.wantField("1.material", "14K gold")
	d.wantField("1.weight", "2.01 dwt")
	d.Inspect("fix-solitaire")
	d.fill("Metal or stone (part 1)", "18K gold")
	browsertest.Eval[bool](d.Browser, `() => (found.focus(), document.body.ariaBusy = 'true', true)`)
	d.Type("\r")
	d.Shows("18K")
	d.Inspect("fix-preview")
	d.Click("Yes")
	wantText(t, shop.says("correct R-1 --values"), "1.material=gold 750", "1.weight=3.123865 g", "weight=3.265865 g", "2.weight=0.71 ct")
	d.Open(shop.Address + "item/" + shop.id("R-1"))
	d.Inspect("fix-item")

	d.opensFix("R-1")
	d.Click("Remove part 2", "Yes")
	wantNoText(t, shop.says("correct R-1 --values"), "diamond")

	// A piece that the shop made reads like any other, and links to its parts.
	shop.says("register --carat 0.72 --nature natural --acquired stock-before-joining --stock D-1")
	shop.says("inbox")
	shop.signs("assemble", "parts=M-1&stock=C-1&name=Custom+ring&item="+shop.id("D-1"))
	d.Click("Stock")
	d.Inspect("fix-stock")
	d.Shows("14K gold · diamond 0.72 ct · 1.99 dwt")
	d.Hides("piece of", "Piece of")
	drawings := `() => [...document.querySelectorAll('tbody .cut use')].map(use => use.getAttribute('href')).join(' ')`
	wantText(t, browsertest.Eval[string](d.Browser, drawings), "#cut-band #cut-band #cut-ring #cut-links #cut-links #cut-links #cut-band")
	d.Click("Custom ring", "Fix a mistake")
	d.Inspect("fix-made")
	d.Click("Fix D-1")
	d.wantField("weight", "0.72 ct")

	// A warning is ordinary text, on the item and on its forms.
	band := shop.id("B-2")
	shop.says(`sell B-2 --to "Customer A" --yes`)
	shop.says(`correct %s --set "1.material=platinum 950" --yes`, band)
	// The item's page comes first, because it checks the record. Until then, a form says "not checked".
	for _, page := range [][2]string{{"fix-warned-item", "item/"}, {"fix-warned-form", "do/fix?item="}} {
		name, path := page[0], page[1]
		d.Open(shop.Address + path + band)
		d.Inspect(name)
		weight := `() => getComputedStyle(document.querySelector('[data-rank=warning] > :last-child')).fontWeight`
		if got := browsertest.Eval[string](d.Browser, weight); got != "400" {
			t.Errorf("%s: the warning has the font weight %s", name, got)
		}
	}
	d.Click("Today")
	d.Inspect("fix-today")
}

func TestPapersOfAShipmentReadLikeTheApp(t *testing.T) {
	t.Parallel()
	d := newPennyweightShop(t)
	d.shop.says(`shipment send R-1=1995USD B-1=900CAD --to "Example Shop" --country CA --non-member --number I-1 --yes`)
	d.shop.says("shipment print I-1 --out invoice.html")
	d.Show(sure(os.ReadFile(filepath.Join(d.shop.home, "invoice.html"))))
	d.Shows("$1,995", "USD ($)", "900 CAD")
	d.Hides("1995 USD", "$900")
	d.Inspect("invoice-money")

	// The gold in this bar weighs 12478.24453 g, which only programs are told.
	refiner := newPageDealer(t, d.net, 0, "Example Refiner")
	refiner.says(`register --is "alloy=gold995 mass=12540.94928g form=bulk" --acquired stock-before-joining --stock BAR --yes`)
	wantText(t, refiner.says("origins"), "Metal: gold 995.")
	refiner.says("shipment send BAR=900000USD --to %s --yes", d.shop.author.Party())
	d.shop.says("inbox")
	shown := d.shop.says("shipment show INV-0001")
	if wantText(t, shown, "origin of gold"); manyDecimals.MatchString(shown) {
		t.Errorf("a weight is not rounded:\n%s", shown)
	}
	wantText(t, d.shop.says("shipment show INV-0001 -o json"), "12478.2445")
}
