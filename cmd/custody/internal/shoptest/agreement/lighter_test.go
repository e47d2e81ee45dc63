package agreement

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	checkpage "github.com/custodyledger/custodyledger/node/web/check"
)

var accusation = regexp.MustCompile(`(?i)may raise the value|upgraded|lasting warning|record was corrected: |An owner restated`)

// A shop sells rings whose gold was calculated from their weight, and then makes their stones lighter.
func TestLighterStoneRaisesNoWarning(t *testing.T) {
	suitetest.NeedLong(t)
	w := newWorldOf(t, false)
	p := newPlayer(t, map[string]*company{"owner": w.owner})
	p.play("as owner")
	p.types("import", p.file(".csv", "SKU,Description,Metal,Weight (g),Stone,Carat,Qty\n"+
		"NEW,solitaire ring,14K yellow gold,2.8,natural diamond,0.41,1\n"+
		"LOT,solitaire ring,14K yellow gold,2.8,natural diamond,0.41,3\n"+
		"WASH,cocktail ring,14K yellow gold,12,natural citrine,50,1\n"), "--weight-is", "gross", "--answer", "quantity=each", "--yes")
	browser := browsertest.New(t)

	for _, stock := range []string{"NEW", "LOT", "WASH"} {
		isRealGain := stock == "WASH" // the gold grows from 2 g to nearly 12 g
		demand := func(output, text string) {
			t.Helper()
			if found := accusation.FindString(strings.Join(strings.Fields(text), " ")); (found != "") != isRealGain {
				t.Errorf("%s, %s: want a warning %v, got %q:\n%s", stock, output, isRealGain, found, text)
			}
		}
		id, sold := p.expand("{"+stock+"}", ""), "--invoice=SALE-"+stock
		if stock == "LOT" {
			p.types("sell", id, sold, "--part", "1", "--to", "Customer A", "--price", "699EUR", "--yes")
			id = decode[struct{ Item string }](p.json("show", stock)).Item
		} else {
			p.types("sell", id, sold, "--to", "Customer A", "--price", "699EUR", "--yes")
		}
		fix := "correct " + id + " --set 2.weight=0.31ct"
		demand("preview", p.output(fix+" --dry-run"))
		p.play(fix + " --yes")
		for _, line := range []string{
			"show " + id, "show " + id + " -o json", "page item/" + id, "api items/" + id, "report " + id,
			"paper certificate " + id, "paper certificate " + id + " --html {out}.html",
		} {
			demand(line, p.output(line))
		}
		link := decode[struct{ Link string }](p.json("share-link", id, p.siteFlag())).Link
		browser.Open(link)
		browser.Shows("on this summary")
		demand("customer's page", browser.Text())
		if stock == "NEW" {
			browser.Inspect("check-lighter")
		}
		if stock == "LOT" {
			continue
		}
		demand("transfer form", p.output("paper transfer "+id))

		folder := p.path("")
		demand("declare", p.types("declare", "--sale", "SALE-"+stock, "--out", folder))
		demand("declaration", string(must(os.ReadFile(filepath.Join(folder, "declaration.html")))))
		demand("verify", p.types("verify", folder))
		browser.Show(checkpage.Offline(w.net.LedgerID()))
		browser.Choose("Proof file", "proof.zip", must(os.ReadFile(filepath.Join(folder, "proof.zip"))))
		browser.Shows("Signed declaration")
		demand("check page", browser.Text())
	}
}
