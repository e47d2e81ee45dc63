package features

import (
	"fmt"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

func TestMeltKeepsEveryAnswer(t *testing.T) {
	suitetest.NeedLong(t)
	b := newBench(t)
	answer := func(supplier string, reply inquiry.Reply) { b.RecordAnswer(b.planAnswer(supplier, reply)) }
	melt := func(number, weight string, with workshop.Supplies) ledger.ItemID {
		b.do(b.Workshop.PlanMelting(t.Context(), workshop.Melting{Supplies: with, Mass: mass(weight), Label: business.Label{Stock: number}}))
		return b.item(number).Item
	}
	wantDeclared := func(item ledger.ItemID, want string) {
		t.Helper()
		var got []string
		for _, m := range Must(b.Fresh().Papers.Declare(t.Context(), papers.DeclareRequest{Items: []ledger.ItemID{item}})).Items[0].Materials {
			if !m.Alloying {
				got = append(got, fmt.Sprint(m.Text, " ", m.Mass.Micrograms))
			}
		}
		WantEqual(t, "declared", strings.Join(got, "; "), want)
	}
	for _, name := range []string{"Alpha", "Beta", "Gamma"} {
		b.buy(name, name+" Metals", "gold 18k 10g form=bulk")
	}
	answer("Alpha Metals", inquiry.Reply{Source: "recycled"})
	answer("Beta Metals", inquiry.Reply{Countries: "Peru"})

	bar := melt("BAR-1", "20g", b.pick("Alpha", "Beta"))
	WantText(t, telling.OriginOf(b.summaryOf(bar)), "partly recycled", "partly mined in Peru")
	wantDeclared(bar, "mined in Peru 7500000; recycled 7500000")
	WantEqual(t, "has a gap", b.summaryOf(bar).Parts[0].HasGap(), false)

	with := b.pick("BAR-1", "Gamma")
	with.Add = []string{"gold 18k 4g"}
	bar = melt("BAR-2", "34g", with)
	wantDeclared(bar, "mined in Peru 7500000; recycled 7500000; unknown 10500000")

	answer("Gamma Metals", inquiry.Reply{Source: "recycled"})
	wantDeclared(bar, "mined in Peru 7500000; recycled 15000000; unknown 3000000")
}
