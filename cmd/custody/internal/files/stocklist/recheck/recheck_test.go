package recheck

import (
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestOriginColumnsHideNoMisreading(t *testing.T) {
	line := func(species string, countries ...string) *custodyv1.BillLine {
		return &custodyv1.BillLine{
			Material: terms.Gem, Description: &custodyv1.Description{Species: species},
			Origin: []*custodyv1.OriginComponent{{Kind: custodyv1.OriginKind_ORIGIN_KIND_MINED, Countries: countries}},
		}
	}
	bill := []*custodyv1.BillLine{line("ruby", "MZ"), line("sapphire", "IN", "LK")}
	goods := &custodyv1.ItemRegister{Form: terms.Finished, CustomsOrigin: "IN", Bill: bill}
	const name = "Ruby necklace, 18 in"
	var finder Finder
	var skipped, misread int
	for _, header := range []string{"Stone 2 Origin", "Origin", "Made in", "Supplier", "Notes"} {
		for _, cell := range []string{"India/Sri Lanka", "Sri Lanka", "India?", "n/a", "<b>India or Sri Lanka</b>"} {
			details := map[string]string{"Stone 1 Origin": "Mozambique", header: cell}
			want := new(Finder).findInText(goods, bill, name, details)
			if got := finder.Find(goods, name, details); !slices.Equal(got, want) {
				t.Errorf("%v: got %v, want %v", details, got, want)
			}
			if finder.columnsStateAll(bill, details) {
				skipped++
			}
			misread += len(want)
		}
	}
	if skipped == 0 || misread == 0 {
		t.Errorf("%d rows were skipped and %d misread, want some of each", skipped, misread)
	}
}
