package features

import (
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
)

func TestCompleteLotPart(t *testing.T) {
	type quantity = registry.Quantity
	lot := quantity{Form: "piece", Count: 4}
	WantEqual(t, "four pieces are a lot", lot.IsLot(), true)
	WantEqual(t, "one piece is a lot", quantity{Form: "piece", Count: 1}.IsLot(), false)
	WantEqual(t, "four stones are a lot", quantity{Count: 4}.IsLot(), false)
	for name, row := range map[string]struct {
		part, want       quantity
		isMetal, refused bool
	}{
		"bare metal":       {isMetal: true, want: quantity{Form: "part", Count: 4}},
		"counted stones":   {part: quantity{Count: 8}, want: quantity{Count: 8}},
		"uncounted stones": {part: quantity{Form: "bulk"}, want: quantity{Form: "bulk"}},
		"bare stone":       {refused: true},
		"single stone":     {part: quantity{Form: "single"}, refused: true},
		"one metal part":   {part: quantity{Count: 1}, isMetal: true, refused: true},
	} {
		got, err := registry.CompleteLotPart(lot, row.part, row.isMetal)
		WantEqual(t, name+" is refused", err != nil, row.refused)
		if err == nil {
			WantEqual(t, name, got, row.want)
		}
	}
}

func TestWeighMetal(t *testing.T) {
	const stone = "material=diamond nature=natural stage=polished"
	weigh := func(bill ...string) (string, error) { return registry.WeighMetal(bill, 4_000_000, "mass=4g") }
	WantEqual(t, "no stones", Must(weigh("gold 18k")), "gold 18k mass=4g")
	WantEqual(t, "weighed stone", Must(weigh("gold 18k", stone+" mass=1ct")), "gold 18k mass=3.800000g basis=calculated")
	WantEqual(t, "unweighed stone", Must(weigh("gold 18k", stone)), "gold 18k")
	WantEqual(t, "weighed metal", Must(weigh("gold 18k 3g")), "gold 18k 3g")
	_, err := weigh("gold 18k", stone+" mass=20ct")
	WantEqual(t, "stone as heavy as the piece", fault.CodeOf(err), fault.Invalid)
}
