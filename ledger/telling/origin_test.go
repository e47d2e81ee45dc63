package telling

import (
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestOriginNamesTheAccreditedRefiner(t *testing.T) {
	const gold = custodyv1.Metal_METAL_GOLD
	m := rules.Matter{Material: custodyv1.Material_MATERIAL_METAL, Metal: gold, Mass: 1}
	scrap := summary.Origin{Source: rules.Source{Metal: gold, Kind: custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN}}
	refined := scrap
	refined.RefinedBy = []string{"Example Refinery"}
	for want, origins := range map[string][]summary.Origin{
		"(refined by Example Refinery":        {refined},
		"(partly refined by Example Refinery": {refined, scrap},
	} {
		if got := OriginOf(&summary.Summary{Matter: m, Parts: []summary.Part{{Matter: m, Origins: origins}}}); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q in it", got, want)
		}
	}
}
