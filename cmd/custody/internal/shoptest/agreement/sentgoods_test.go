package agreement

import (
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/suitetest"
)

// Both copies of a memo, and an invoice to a non-member, tell of a later fix exactly while that fix stands.
func TestShipmentsTellOfLaterFixes(t *testing.T) {
	suitetest.NeedLong(t)
	w := newWorldOn(t, ledger.RulesVersion5, true)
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
