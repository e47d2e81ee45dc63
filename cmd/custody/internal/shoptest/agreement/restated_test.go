package agreement

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	checkpage "github.com/custodyledger/custodyledger/node/web/check"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const restatedMark = "Earlier owners may have had less, or other goods."

type shownShipment struct {
	ID    string
	Lines []struct{ Item, Received ledger.ItemID }
}

func TestMultipliedParcelHasTheMark(t *testing.T) {
	suitetest.NeedLong(t)
	for _, confidential := range []bool{true, false} {
		t.Run(fmt.Sprint("confidential=", confidential), func(t *testing.T) { checkMultipliedParcel(t, confidential) })
	}
}

func checkMultipliedParcel(t *testing.T, confidential bool) {
	w := newWorldOf(t, confidential)
	trader := w.admit("Example Trader", custodyv1.Role_ROLE_DEALER)
	w.equip(trader)
	p := newPlayer(t, map[string]*company{"owner": w.owner, "trader": trader, "buyer": w.holder})
	p.playAll("as buyer", "inbox")

	// The trader buys two parcels of 10 ct. It multiplies one, lowers the weight of the other, and offers half of each.
	for _, c := range []struct {
		stock, weight, count, half string
		isMarked                   bool
	}{{"GROWN", "1000ct", "20000", "500ct/10000", true}, {"HONEST", "9ct", "200", "4.5ct/100", false}} {
		p.playAll("as owner",
			"register --stock "+c.stock+" --carat 10 --pieces 200 --nature natural --origin CA --acquired bought-from-non-member --yes",
			"send "+c.stock+" --to {trader} --mode sale --price 900EUR --yes")
		parcel := p.expand("{"+c.stock+"}", "")
		p.play("as trader")
		p.types("receive", parcel, "--stock", c.stock, "--yes")
		p.types("correct", c.stock, "--set", "weight="+c.weight, "--set", "count="+c.count, "--yes")
		p.types("shipment", "send", c.stock+"=5000EUR", "--part", c.stock+"="+c.half, "--to", p.expand("{buyer}", ""), "--number", "I-"+c.stock, "--yes")

		demand := func(output, text string) {
			t.Helper()
			if strings.Contains(strings.Join(strings.Fields(text), " "), restatedMark) != c.isMarked {
				t.Errorf("%s, %s: want the mark %v:\n%s", c.stock, output, c.isMarked, text)
			}
		}
		read := func(lines ...string) {
			t.Helper()
			for _, line := range lines {
				try(t, line, func() { demand(line, p.output(line)) })
			}
		}
		p.play("as buyer")
		read("inbox", "inbox -o json", "shipment show I-"+c.stock, "shipment show I-"+c.stock+" -o json")
		offer := decode[shownShipment](p.json("shipment", "show", "I-"+c.stock))
		offered := offer.Lines[0].Item.String()
		read("receive "+offered+" --dry-run", "show "+offered, "page shipment/"+offer.ID, "api shipments/"+offer.ID)

		p.play("shipment accept I-" + c.stock + " --yes")
		accepted := decode[shownShipment](p.json("shipment", "show", "I-"+c.stock)).Lines[0]
		bought := cmp.Or(accepted.Received, accepted.Item).String()
		read("show "+bought, "show "+bought+" -o json", "page item/"+bought, "api items/"+bought,
			"paper certificate "+bought, "paper certificate "+bought+" --html {out}.html")
		read("report "+bought, "lineage "+bought, "epcis "+bought)

		folder := p.path("")
		p.types("declare", bought, "--out", folder)
		demand("declaration", string(must(os.ReadFile(filepath.Join(folder, "declaration.html")))))
		demand("verify", p.types("verify", folder))
		demand("verify in JSON", p.json("verify", folder))

		browser := browsertest.New(t)
		browser.Show(checkpage.Offline(w.net.LedgerID()))
		browser.Choose("Proof file", "proof.zip", must(os.ReadFile(filepath.Join(folder, "proof.zip"))))
		browser.Shows("Signed declaration")
		demand("check page", browser.Text())
	}
}
