package agreement

import (
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// Both copies of a memo, and an invoice to a non-member, tell of a later fix exactly while that fix stands.
func TestShipmentsTellOfLaterFixes(t *testing.T) {
	suitetest.NeedLong(t)
	w := newWorldOf(t, true)
	p := newPlayer(t, map[string]*company{"owner": w.owner, "holder": w.holder})
	for _, line := range []string{
		"as holder", "inbox", "as owner",
		`each R-1,R-2 register --stock % --name "18K ring" --is form=piece --bill "gold 18k 8g" --acquired produced --yes`,
		"shipment send R-1=900EUR --to {holder} --number M-1 --kind memo --until 14d --yes",
		`send R-2 --to "Example Gallery" --non-member --mode sale --price 900EUR --invoice O-1 --yes`,
		"as holder", "shipment accept M-1 --yes", "as owner",
	} {
		p.play(line)
	}
	check := func(isFixed bool) {
		t.Helper()
		for _, output := range []struct{ as, line, mark string }{
			{"holder", "inbox", "fixed the record"},
			{"holder", "shipment print M-1 --out {out}.html", "14K"},
			{"holder", "shipment show M-1", "14K"},
			{"owner", "shipment print M-1 --out {out}.html", "14K"},
			{"owner", "shipment print O-1 --out {out}.html", "14K"},
		} {
			p.play("as " + output.as)
			if got := p.output(output.line); strings.Contains(got, output.mark) != isFixed {
				t.Errorf("fixed: %t; %s: %s:\n%s", isFixed, output.as, output.line, got)
			}
		}
	}
	check(false)
	if got := p.play(`each R-1,R-2 correct % --set "1.material=gold 14k" --yes -o json`); !strings.Contains(got, string(registry.NameOutdated)) {
		t.Errorf("no warning about the name:\n%s", got)
	}
	check(true)
	p.play("each R-1,R-2 undo --fix % --yes")
	check(false)
}

// The invoice for a part of a lot has the seller's proposal, and nothing that befell only the seller's rest.
func TestInvoiceOfAPartAfterAFix(t *testing.T) {
	suitetest.NeedLong(t)
	for _, flag := range []string{"--split=true", "--split=false"} {
		t.Run(flag, func(t *testing.T) { checkInvoiceOfAPartAfterAFix(t, flag) })
	}
}

func checkInvoiceOfAPartAfterAFix(t *testing.T, splitFlag string) {
	w := newWorldOf(t, false)
	p := newPlayer(t, map[string]*company{"owner": w.owner, "buyer": w.holder})
	for _, line := range []string{
		"as buyer", "inbox", "as owner",
		"register --stock MEL --carat 4 --pieces 200 --nature natural --acquired stock-before-joining --yes",
		"shipment send MEL=900EUR --part MEL=1ct/50 --to {buyer} --number I-1 --yes " + splitFlag,
		"as buyer", "shipment accept I-1 --yes", "as owner",
		"correct MEL --set material=spinel --yes",
		"correct MEL --set material=sapphire --yes",
		"incident MEL stolen",
	} {
		p.play(line)
	}
	for _, side := range []string{"owner", "buyer"} {
		p.play("as " + side)
		line := decode[struct{ Lines []struct{ Proposed string } }](p.json("shipment", "show", "I-1")).Lines[0]
		invoice := p.output("shipment print I-1 --out {out}.html")
		if !strings.Contains(line.Proposed, "sapphire") || !strings.Contains(invoice, line.Proposed) || strings.Contains(invoice, "stolen") ||
			strings.Contains(invoice, "raise the value") {
			t.Errorf("the %s's copy:\n%s", side, invoice)
		}
	}
}
