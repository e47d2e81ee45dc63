package shop

import (
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/ledger"
)

func TestReadOnlyComputerIsOfferedNoChange(t *testing.T) {
	templatesFor(format.Locale("US"), offer{scopes: ledger.ScopeRead}) // panics if a page does not parse
	for name, want := range map[string]bool{"pay": false, "remove-payment": false, "cancel-sale": false, "report": true, "unlock": true} {
		if got := checkForm(ledger.ScopeRead, name) == nil; got != want || checkForm(ledger.ScopeReceive, name) != nil {
			t.Errorf("%s: a reader may %t, want %t; other keys must", name, got, want)
		}
	}
	link := regexp.MustCompile(`href="do/([a-z-]+)`)
	paths, _ := fs.Glob(assets, "assets/*.html")
	for _, path := range paths {
		if strings.Contains(path, "computers") { // it checks the key itself
			continue
		}
		page, _ := assets.ReadFile(path)
		for _, m := range link.FindAllStringSubmatch(string(page), -1) {
			if !forReaders(m[1]) && !strings.Contains(string(page), `may "`+m[1]+`"`) {
				t.Errorf("%s offers %s to every key", path, m[1])
			}
		}
	}
}

func TestSoldGoodsAreNotOfferedAgain(t *testing.T) {
	for _, state := range []stock.State{stock.Borrowed, stock.InStock} {
		got := actionsFor(&stock.Item{State: state, SaleWaits: true})
		if !slices.Equal(got, []*form{formNamed("pay"), formNamed("cancel-sale")}) {
			t.Errorf("%s: %d actions, the first is %s", state, len(got), got[0].Name)
		}
	}
}
